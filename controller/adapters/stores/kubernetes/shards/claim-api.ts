import { setTimeout as delay } from 'node:timers/promises';
import { commandLine } from '../../../../../reconcilers/facts/shell-word.ts';
import { agreedWall } from '../../../../../reconcilers/facts/time/wall-clock.ts';
import { worded } from '../../../../../reconcilers/facts/wording.ts';
import { Reason } from '../../../../../reconcilers/reasons.ts';
import { unconnectedStatus } from '../../../../../reconcilers/report/unconnected.ts';
import { type Leadership, writeMs } from '../../../leadership/leadership.ts';
import { retryOnConflict } from '../api-fault.ts';
import { groupPath, groupsPath, readGroupObject, toStored } from '../group-object.ts';
import { type KubeAccess, type KubeObject, PatchType } from '../kube-access.ts';
import { type Claim, claimedBy, claimOn, quietMs, released } from './claim.ts';
import type { Shard } from './shard.ts';

/** The shard that selects the group now writes a challenge on it, which usually conflicts with the first attempt. */
const releaseAttempts = 3;

/**
 * Reads and releases a shard's claims on groups (see claim.ts) at the API server, not the cache. Rejects with ApiFault.
 */
export class ClaimApi {
  readonly #access: Pick<KubeAccess, 'call'>;
  readonly #shard: Shard;
  readonly #namespace: string | undefined;

  constructor(access: Pick<KubeAccess, 'call'>, shard: Shard, namespace: string | undefined) {
    this.#access = access;
    this.#shard = shard;
    this.#namespace = namespace;
  }

  /** The claims on the groups that match the selector, by uid. */
  async matching(): Promise<ReadonlyMap<string, Claim>> {
    const objects = await this.#list(this.#namespace, { labelSelector: this.#shard.selector });
    return new Map(objects.map(claimOn).map((claim) => [claim.uid, claim]));
  }

  /** The keys of all groups that name this shard as their holder, whatever their labels. */
  async claimed(): Promise<string[]> {
    const claimedGroups = (await this.#list(this.#namespace, {})).filter(
      (one) => claimOn(one).holder === this.#shard.id,
    );
    return claimedGroups.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
  }

  /**
   * Releases a group that no longer matches the selector. The write is conditional on a resourceVersion that
   * did not match, so it cannot undo a later claim, however late it arrives. If no shard then takes the
   * group, its status says so.
   */
  async release(key: string, leadership: Leadership): Promise<void> {
    const [namespace, name] = key.split('/');
    const byName = { fieldSelector: `metadata.name=${name}` };
    const isReleased = await retryOnConflict(releaseAttempts, async () => {
      const [claim] = (await this.#list(namespace, byName)).map(claimOn);
      if (claim?.holder !== this.#shard.id) return false;
      const matching = await this.#list(namespace, { ...byName, labelSelector: this.#shard.selector });
      if (matching.length > 0 || leadership.leftMs() < writeMs) return false;
      const body = { metadata: { resourceVersion: claim.version, annotations: claimedBy(released) } };
      await this.#access.call({ method: 'PATCH', path: groupPath(key), body, patch: PatchType.Merge });
      return true;
    });
    if (!isReleased) return;
    await delay(quietMs);
    await reportUnselected(this.#access, key);
  }

  /** Lists the groups' metadata. Without a resourceVersion, that is a quorum read. */
  async #list(
    namespace: string | undefined,
    query: Readonly<Record<string, string>>,
  ): Promise<readonly KubeObject[]> {
    const { items } = await this.#access.call<{ readonly items: readonly KubeObject[] | null }>({
      method: 'GET',
      path: groupsPath(namespace),
      query,
      accept: 'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1',
    });
    return items ?? [];
  }
}

const reportAttempts = 3;

/** Clears `Ready` on a released group that no shard took. Never overwrites a new holder. Rejects with ApiFault. */
async function reportUnselected(access: Pick<KubeAccess, 'call'>, key: string): Promise<void> {
  const [namespace = '', name = ''] = key.split('/');
  const fact = 'No running shard selects this group, so there is no failover.';
  const step = `Check its labels: ${commandLine(['kubectl', '-n', namespace, 'get', 'failovergroup', name, '--show-labels'])}`;
  await retryOnConflict(reportAttempts, async () => {
    // The controller may list groups, but not get one.
    const { items } = await access.call<{ readonly items: readonly KubeObject[] }>({
      method: 'GET',
      path: groupsPath(namespace),
      query: { fieldSelector: `metadata.name=${name}` },
    });
    const [object] = items;
    if (object === undefined) return;
    const { claim, status, statusProblem, generation, lastValidSpec } = readGroupObject(object);
    // Writing back a status that was only partly understood would lose the rest.
    if (claim.holder !== released || statusProblem !== undefined) return;
    const updated = unconnectedStatus(status, worded({ reason: Reason.NoShard, fact, step }), {
      generation,
      now: Date.now(),
      wall: agreedWall,
    });
    const body = { ...object, status: toStored(updated, lastValidSpec) };
    await access.call({ method: 'PUT', path: `${groupPath(key)}/status`, body });
  });
}
