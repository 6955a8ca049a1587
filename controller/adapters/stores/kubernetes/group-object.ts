import { apiGroup, type FailoverGroup } from '../../../../crd/failover-group.ts';
import { validateFailoverGroup } from '../../../../crd/parse.ts';
import { leftOutWarning, readStatus } from '../../../../crd/read-status.ts';
import type { Condition, Status } from '../../../../crd/status.ts';
import { conditionOf, isTrue } from '../../../../reconcilers/facts/condition-of.ts';
import { isSame } from '../../../../reconcilers/facts/is-same.ts';
import { isoTime } from '../../../../reconcilers/facts/iso-time.ts';
import { agreedWall } from '../../../../reconcilers/facts/time/wall-clock.ts';
import { recordedFindings } from '../../../../reconcilers/findings/current.ts';
import { headlineOf } from '../../../../reconcilers/notices/headline.ts';
import { switchoverWaits } from '../../../../reconcilers/primary/guards.ts';
import { hasMoved, Reason, traitsOf } from '../../../../reconcilers/reasons.ts';
import { attempt } from '../../../ports/error-code.ts';
import type { KubeObject } from './kube-access.ts';
import { type Claim, claimOn } from './shards/claim.ts';

/** Keeps a deleted object until the leases are removed from its nodes. */
export const finalizer = `${apiGroup}/leases`;

/** The collection of the groups in a namespace, or in the whole cluster. */
export const groupsPath = (namespace: string | undefined): string =>
  `/apis/${apiGroup}/v1alpha1${namespace === undefined ? '' : `/namespaces/${namespace}`}/failovergroups`;

/** The path of the group with this `namespace/name`. */
export function groupPath(key: string): string {
  const [namespace, name] = key.split('/');
  return `${groupsPath(namespace)}/${name}`;
}

export interface GroupObject {
  readonly uid: string;
  readonly generation: number;
  readonly version: string;
  readonly status: Status;
  /** `status.lastValidSpec`, as JSON. */
  readonly lastValidSpec: string | undefined;
  /** `status.lastCheckTime`, in ms. */
  readonly lastCheck: number | undefined;
  readonly finalizers: readonly string[];
  readonly deleting: boolean;
  readonly claim: Claim;
  readonly document:
    | { readonly ok: true; readonly group: FailoverGroup }
    | { readonly ok: false; readonly problem: string };
  /** Set when the status is not as this version writes it: another version wrote it, or somebody edited it. */
  readonly statusProblem: string | undefined;
}

/** The metadata that belongs to the group. The rest is the server's, and changes with its version. */
const groupMetadataKeys = ['name', 'namespace', 'labels', 'annotations', 'generation', 'uid'] as const;

/** Parses and validates a FailoverGroup object from the API server. Never throws. */
export function readGroupObject(object: KubeObject): GroupObject {
  const { metadata, apiVersion, kind, spec } = object;
  const { status, lastValidSpec, lastCheck } = fromStored(object.status);
  const groupMetadata = Object.fromEntries(
    groupMetadataKeys.flatMap((name) => (metadata[name] === undefined ? [] : [[name, metadata[name]]])),
  );
  const parsed = validateFailoverGroup({ apiVersion, kind, spec, metadata: groupMetadata });
  const finalizers = Array.isArray(metadata.finalizers) ? metadata.finalizers.map(String) : [];
  const read = readStatus(status);
  return {
    uid: String(metadata.uid ?? ''),
    generation: typeof metadata.generation === 'number' ? metadata.generation : 0,
    version: metadata.resourceVersion ?? '',
    status: read?.status ?? {},
    lastValidSpec,
    lastCheck,
    finalizers,
    deleting: typeof metadata.deletionTimestamp === 'string',
    claim: claimOn(object),
    document: parsed.ok
      ? parsed
      : {
          ok: false,
          problem: parsed.problems.map(({ path, message }) => `${path} ${message}`).join('\n'),
        },
    statusProblem: read === undefined ? unreadableStatus : leftOutWarning(read),
  };
}

/** The object with an earlier spec (JSON), if that is valid. Its annotations are current, so requests still work. */
export function withSpec(object: KubeObject, spec: string | undefined): FailoverGroup | undefined {
  const read = attempt(() => readGroupObject({ ...object, spec: JSON.parse(spec ?? ''), status: undefined }));
  return read?.document.ok ? read.document.group : undefined;
}

const unreadableStatus =
  'status cannot be understood. The controller reads the epoch and the primary from the nodes again.';

/** Flux and other kstatus clients report an object with this condition as failed, with its message. */
const stalledType = 'Stalled';

/** Why waiting will not make this generation ready. undefined: it is ready, or may yet be. */
function whyStalled(status: Status): Condition | undefined {
  const ready = conditionOf(status, 'Ready');
  // A Secret often arrives after its group. It gets until the deadline, and in a first installation as long
  // as it takes.
  const lacksSecret =
    ready?.reason === Reason.Unconnected &&
    status.settling?.state === 'Stuck' &&
    status.currentPrimary !== undefined;
  const needsPerson = ready?.status === 'False' && traitsOf(ready.reason).waitsFor === 'person';
  return lacksSecret || needsPerson ? ready : failedRequest(status);
}

/** Why a requested switchover was refused or rolled back. deploy/gitops/argo-cd/health.yaml reports that too. */
function failedRequest(status: Status): Condition | undefined {
  const requested = conditionOf(status, 'PrimaryAsRequested');
  if (requested?.status !== 'False' || status.transition !== undefined) return undefined;
  if (isTrue(status, 'Paused') || !isTrue(status, 'PrimaryAvailable')) return undefined;
  // The target may still be starting or syncing. `switchoverWaits` may outlast that deadline.
  if (status.settling?.state === 'Waiting' || switchoverWaits.includes(requested.reason)) return undefined;
  return hasMoved(requested.reason) || requested.reason.endsWith('InProgress') ? undefined : requested;
}

/** Converts status for the API server, and adds what the reconciler never sees. */
export function toStored(status: Status, lastValidSpec: string | undefined): object {
  const failed = whyStalled(status);
  return {
    ...status,
    ...(failed && {
      conditions: [...(status.conditions ?? []), { ...failed, type: stalledType, status: 'True' }],
    }),
    ...(lastValidSpec === undefined ? {} : { lastValidSpec }),
    ...checkedAt(status, Date.now()),
  };
}

function checkedAt(status: Status, time: number): Status {
  const headline = headlineOf({ ...status, findings: recordedFindings(status, time, agreedWall) });
  return {
    lastCheckTime: isoTime(time),
    headline: headline?.short ?? (isTrue(status, 'Ready') ? 'Healthy' : 'Unknown'),
  };
}

/** Renews the time. The stored headline stays, unless it may name a finding that expires without a write. */
export function withCheckTime(object: KubeObject, status: Status, time: number): KubeObject {
  const stored: Status = object.status ?? {};
  const isCurrent = stored.headline !== undefined && !status.findings?.some(({ until }) => until);
  const renewed = isCurrent ? { lastCheckTime: isoTime(time) } : checkedAt(status, time);
  return { ...object, status: { ...stored, ...renewed } };
}

export function isCheckTimeUpdate(before: KubeObject, after: KubeObject): boolean {
  const content = (object: KubeObject): object => {
    const { resourceVersion: _version, managedFields: _managers, ...metadata } = object.metadata;
    const { lastCheckTime: _time, headline: _headline, ...status }: Status = object.status ?? {};
    return { metadata, spec: object.spec, status };
  };
  const timeOf = ({ status }: KubeObject) => (status as Status | undefined)?.lastCheckTime;
  return timeOf(before) !== timeOf(after) && isSame(content(before), content(after));
}

function fromStored(stored: unknown): { status: unknown } & Pick<GroupObject, 'lastValidSpec' | 'lastCheck'> {
  if (typeof stored !== 'object' || stored === null || Array.isArray(stored))
    return { status: stored, lastValidSpec: undefined, lastCheck: undefined };
  const { lastValidSpec, lastCheckTime, headline: _headline, ...status } = stored as Record<string, unknown>;
  // 0 is only the CRD's default.
  if (status.observedGeneration === 0) delete status.observedGeneration;
  if (Array.isArray(status.conditions))
    status.conditions = status.conditions.filter((condition) => condition?.type !== stalledType);
  return {
    status,
    lastValidSpec: typeof lastValidSpec === 'string' ? lastValidSpec : undefined,
    lastCheck: typeof lastCheckTime === 'string' ? Date.parse(lastCheckTime) : undefined,
  };
}
