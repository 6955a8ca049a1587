import { setTimeout as delay } from 'node:timers/promises';
import type { FailoverGroup, SecretSource } from '../../../../crd/failover-group.ts';
import { validateFailoverGroup } from '../../../../crd/parse.ts';
import { optionsOf } from '../../../../reconcilers/facts/shell-word.ts';
import type { SeenLease } from '../../../adapters/leadership/lease-port.ts';
import { ApiFault, retryOnConflict } from '../../../adapters/stores/kubernetes/api-fault.ts';
import { groupsPath, readGroupObject, withSpec } from '../../../adapters/stores/kubernetes/group-object.ts';
import {
  type ApiCall,
  KubeAccess,
  type KubeObject,
  PatchType,
} from '../../../adapters/stores/kubernetes/kube-access.ts';
import { secretReader } from '../../../adapters/stores/kubernetes/kubernetes-secrets.ts';
import { parseLease } from '../../../adapters/stores/kubernetes/leader-election.ts';
import { claimOn } from '../../../adapters/stores/kubernetes/shards/claim.ts';
import { leaseName } from '../../../adapters/stores/kubernetes/shards/shard.ts';
import type {
  GroupAccess,
  GroupChoice,
  KubeChoice,
  ListedDocument,
  OpenListing,
  SpecEdit,
  WritableSecret,
} from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { clusterAdvice } from '../../../serve/render/controller-advice.ts';
import { repeat } from '../repeat.ts';
import { revertingTool, secretOwner } from './gitops-tools.ts';

type ClusterChoice = Omit<GroupChoice, 'file'> & { readonly namespace: string };
type Patch = (path: string, body: object) => Promise<void>;

/** Delay (ms) before a watch is reopened. For a user who may not watch, this is the polling interval. */
const rewatchMs = 500;

/** Each command has its own `inform`, and one choice of cluster. */
const clientsOfCommands = new WeakMap<NonNullable<KubeChoice['inform']>, KubeAccess>();

/** A command keeps its client, so that the user logs in once, and an edit of the kubeconfig does not redirect it. */
export function apiFor({ kubeconfig, context, inform }: KubeChoice): KubeAccess {
  const connect = (): KubeAccess => KubeAccess.from(kubeconfig, { context, showLogin: inform });
  return inform === undefined ? connect() : clientsOfCommands.getOrInsertComputed(inform, connect);
}

/** Opens a group in Kubernetes for a CLI command, with the rights of the kubeconfig. Throws UnderstudyError. */
export async function openClusterGroup(choice: ClusterChoice): Promise<GroupAccess> {
  const api = apiFor(choice);
  return accessTo(api, choice, onlyOne(await fetchGroups(api, choice), choice.namespace));
}

function accessTo(api: KubeAccess, choice: ClusterChoice, found: KubeObject): GroupAccess {
  const { namespace } = choice;
  const collection = collectionOf(namespace);
  const { name } = found.metadata;
  const path = `${collection}/${name}`;
  const get = (): Promise<KubeObject> => callApi(api, { method: 'GET', path });
  let isAnnounced = false;
  const announceChange = (): void => {
    if (!isAnnounced) choice.inform?.(`Changing ${namespace}/${name} in ${api.description}.\n`);
    isAnnounced = true;
  };
  const patch: Patch = async (target, body) => {
    announceChange();
    await callApi(api, { method: 'PATCH', path: target, body, patch: PatchType.Merge });
  };
  return {
    ...baseAccess(api, choice, found),
    ...effectiveGroup(found),
    isRemote: true,
    secrets: secretReader(api, choice.masker),
    read: async () => groupOf(await get()),
    watch: (onChange) =>
      repeat(rewatchMs, (signal) => {
        const onEvent = (): void => (signal.aborted ? undefined : onChange());
        return api
          .watch(collection, { fieldSelector: `metadata.name=${name}` }, { onEvent, signal })
          .catch(onEvent);
      }),
    announceChange,
    editSpec: async (edit) => {
      const object = await get();
      const { primary, paused = false } = object.spec as SpecEdit;
      if ((edit.primary ?? primary) === primary && (edit.paused ?? paused) === paused) return false;
      // Servers without CEL rules would accept an invalid spec.
      const { document } = readGroupObject({ ...object, spec: { ...(object.spec as SpecEdit), ...edit } });
      if (!document.ok)
        throw new UnderstudyError('EditFailed', `${namespace}/${name} was not changed: ${document.problem}`);
      await patch(path, { spec: edit });
      return true;
    },
    request: (annotation, edit) =>
      retryOnConflict(Number.POSITIVE_INFINITY, async () => {
        const { annotations, resourceVersion } = (await get()).metadata;
        const before = (annotations as Readonly<Record<string, string>> | undefined)?.[annotation] ?? '';
        const after = edit(before);
        if (after === before) return;
        const changed = { [annotation]: after === '' ? null : after };
        await patch(path, { metadata: { resourceVersion, annotations: changed } });
      }),
    writableSecret: async (source) => writableKey(api, patch, namespace, source),
    revertedBy: async (edit) => revertingTool(await get(), edit),
    close: () => undefined,
  };
}

export async function listCluster(choice: ClusterChoice): Promise<OpenListing> {
  const { namespace } = choice;
  const api = apiFor(choice);
  const objects = new Map((await fetchGroups(api, choice)).map((object) => [object.metadata.name, object]));
  const documents = [...objects.values()].map((object): ListedDocument => {
    const { apiVersion, kind, spec } = object;
    const { name } = object.metadata;
    const document = baseAccess(api, { ...choice, group: name }, object);
    const parsed = validateFailoverGroup({ apiVersion, kind, spec, metadata: { name, namespace } });
    if (parsed.ok) return { ...document, parsed };
    const problems = parsed.problems.map((problem) => ({ ...problem, file: document.location }));
    return { ...document, parsed: { ok: false, problems } };
  });
  return {
    location: `namespace ${namespace}`,
    documents,
    whenEmpty: noGroup(namespace),
    open: async (group) => {
      const found = objects.get(group);
      return found === undefined
        ? openClusterGroup({ ...choice, group })
        : accessTo(api, { ...choice, group }, found);
    },
    close: () => undefined,
  };
}

/** Lists the groups of all namespaces. Their status is read once, and never refreshed. */
export async function listWholeCluster(choice: GroupChoice): Promise<Omit<ListedDocument, 'parsed'>[]> {
  const api = apiFor(choice);
  const { items } = await callApi<{ items: readonly KubeObject[] }>(api, {
    method: 'GET',
    path: groupsPath(undefined),
  });
  const matching = items.filter(({ metadata: { name } }) => name === (choice.group ?? name));
  if (matching.length === 0)
    throw new UnderstudyError(
      'GroupInvalid',
      `The cluster has no failovergroup${choice.group === undefined ? '' : ` ${choice.group}`}.`,
    );
  const hasLeaderByShard = new Map<string, Promise<boolean>>();
  return matching.map((object) => {
    const [{ namespace = '', name: group }, { holder, challenge }] = [object.metadata, claimOn(object)];
    const shard = `${holder} ${challenge}`;
    const hasLeader = hasLeaderByShard.get(shard) ?? mayHaveLeader(api, object);
    hasLeaderByShard.set(shard, hasLeader);
    return {
      ...baseAccess(api, { ...choice, namespace, group }, object),
      record: async () => readGroupObject(object),
      isControllerRunning: () => hasLeader,
    };
  });
}

const collectionOf = (namespace: string): string => groupsPath(encodeURIComponent(namespace));

const noGroup = (namespace: string): string => `The namespace ${namespace} has no failovergroup.`;

/** Builds the part of `GroupAccess` that needs no valid spec. */
function baseAccess(
  api: KubeAccess,
  { namespace, group, kubeconfig, context }: ClusterChoice,
  found: KubeObject,
): Omit<ListedDocument, 'parsed'> {
  const { name } = found.metadata;
  let latest = found;
  const path = `${collectionOf(namespace)}/${name}`;
  return {
    location: `${namespace}/${name}`,
    commandOptions: optionsOf({ namespace, group, kubeconfig, context }),
    controllerAdvice: clusterAdvice({ kubeconfig, context }),
    record: async () => {
      latest = await callApi(api, { method: 'GET', path });
      const { generation, status } = readGroupObject(latest);
      return { generation, status };
    },
    isControllerRunning: () => mayHaveLeader(api, latest),
  };
}

async function fetchGroups(
  api: KubeAccess,
  { namespace, group }: ClusterChoice,
): Promise<readonly KubeObject[]> {
  // An unset shell variable must not select the whole collection.
  if (namespace === '' || group === '')
    throw new UnderstudyError('BadUsage', '--namespace and --group must not be empty.');
  const path = collectionOf(namespace);
  if (group !== undefined)
    return [await callApi(api, { method: 'GET', path: `${path}/${encodeURIComponent(group)}` })];
  return (await callApi<{ items: readonly KubeObject[] }>(api, { method: 'GET', path })).items;
}

function onlyOne(items: readonly KubeObject[], namespace: string): KubeObject {
  const [only, ...others] = items;
  if (only !== undefined && others.length === 0) return only;
  const names = items.map(({ metadata }) => metadata.name).join(', ');
  const message =
    only === undefined
      ? noGroup(namespace)
      : `The namespace ${namespace} has several groups. Choose one with --group: ${names}.`;
  throw new UnderstudyError('GroupInvalid', message);
}

function groupOf(object: KubeObject): FailoverGroup {
  const { document } = readGroupObject(object);
  if (!document.ok) throw new UnderstudyError('GroupInvalid', document.problem);
  return document.group;
}

/** Returns the group, with its last valid spec if need be: a typo must not block `confirm-off` or `hold`. */
function effectiveGroup(object: KubeObject): Pick<GroupAccess, 'group' | 'specProblem'> {
  const { document, lastValidSpec } = readGroupObject(object);
  if (document.ok) return { group: document.group };
  return { group: withSpec(object, lastValidSpec) ?? groupOf(object), specProblem: document.problem };
}

function writableKey(
  api: KubeAccess,
  patch: Patch,
  namespace: string,
  { secret }: SecretSource,
): WritableSecret {
  if (secret === undefined)
    throw new UnderstudyError('NotSupported', 'In a cluster, secrets must come from {secret: {name, key}}.');
  const path = `/api/v1/namespaces/${namespace}/secrets/${secret.name}`;
  const location = `the key "${secret.key}" of the Secret ${namespace}/${secret.name}`;
  return {
    location,
    check: async () => {
      // A dry run returns the Secret, and needs only the right that the write needs.
      const object = await callApi(api, {
        method: 'PATCH',
        path,
        query: { dryRun: 'All' },
        body: {},
        patch: PatchType.Merge,
      });
      const found = secretOwner(object);
      if (found !== undefined)
        throw new UnderstudyError(
          'EditFailed',
          `${found.owner} manages ${location}, and would bring the old password back, so nothing was changed. Change the password ${found.place}: the controller then rotates it on the nodes.`,
        );
    },
    write: (value) => patch(path, { data: { [secret.key]: Buffer.from(value).toString('base64') } }),
  };
}

/** An API call on behalf of an operator. Rejects with UnderstudyError, whose cause is the ApiFault. */
async function callApi<T = KubeObject>(api: KubeAccess, call: ApiCall): Promise<T> {
  try {
    return await api.call<T>(call);
  } catch (cause) {
    if (cause instanceof ApiFault) throw new UnderstudyError('EditFailed', `${cause.message}.`, { cause });
    throw cause;
  }
}

/** Longer than the interval (ms) at which a leader renews its Lease and a standby tries to take it. */
const renewalMs = 3_000;

/** Whether a controller pod holds a Lease under which it may manage the group. True also if Leases cannot be listed. */
export async function mayHaveLeader(api: Pick<KubeAccess, 'call'>, group: KubeObject): Promise<boolean> {
  const { holder, challenge } = claimOn(group);
  // Each shard (the controllers with one label selector) has a Lease. Both values begin with NAMESPACE/LEASE-NAME.
  // Always include the unsharded Lease: a controller without a selector ignores the annotations that a shard has left.
  const names = [leaseName, ...[holder, challenge].flatMap((shard) => shard?.split(/[/ ]/)[1] ?? [])];
  const leases = async (): Promise<readonly SeenLease[]> =>
    (await Promise.all(names.map((name) => leasesNamed(api, name)))).flat();
  try {
    const before = await leases();
    if (before.length === 0) return false;
    if (before.some(hasHolder)) return true;
    // No Lease looks held, but our clock may be wrong, or another controller may soon take over. Wait for a renewal.
    await delay(renewalMs);
    return (await leases()).some(({ version }) => before.every((lease) => lease.version !== version));
  } catch (cause) {
    if (cause instanceof ApiFault) return true;
    throw cause;
  }
}

/** Searches all namespaces, since a command does not know the controller's. */
async function leasesNamed(api: Pick<KubeAccess, 'call'>, name: string): Promise<readonly SeenLease[]> {
  const { items } = await api.call<{ items: readonly KubeObject[] }>({
    method: 'GET',
    path: '/apis/coordination.k8s.io/v1/leases',
    query: { fieldSelector: `metadata.name=${name}` },
  });
  return items.map(parseLease);
}

const hasHolder = ({ record }: SeenLease): boolean =>
  record.holderIdentity !== '' &&
  Math.abs(Date.now() - Date.parse(record.renewTime)) < record.leaseDurationSeconds * 1000;
