import { setTimeout as delay } from 'node:timers/promises';
import PQueue from 'p-queue';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import type { Status } from '../../../../crd/status.ts';
import type { Outcome } from '../../../../reconcilers/action.ts';
import { optionsOf } from '../../../../reconcilers/facts/shell-word.ts';
import { awaitsLift } from '../../../../reconcilers/fencing/isolated-writes.ts';
import type { RejectedGroup, StoredGroup, StorePort } from '../../../ports/store.ts';
import { groupsInForce } from '../groups-in-force.ts';
import { ApiFault, apiOverloaded, noSuchGroup, outcomeOf } from './api-fault.ts';
import {
  finalizer,
  type GroupObject,
  groupPath,
  groupsPath,
  isCheckTimeUpdate,
  readGroupObject,
  toStored,
  withCheckTime,
  withSpec,
} from './group-object.ts';
import { type KubeAccess, type KubeObject, PatchType } from './kube-access.ts';
import { PrunedStatuses } from './pruned-statuses.ts';
import { Reflector, type ReflectorOptions } from './reflector.ts';
import type { Annotations, Claim } from './shards/claim.ts';

/** Each request in progress uses its own TLS connection: a thousand groups at once would exhaust both sides. */
const maxConcurrentWrites = 16;
/** A write that has waited longer than this (ms) for its turn is dropped: it was decided on old facts. */
const maxWaitMs = 5_000;
/** How often (ms) to try again to save `status.lastValidSpec`, which an outdated CRD drops. */
const saveSpecMs = 60_000;
/** How long (ms) a refused write waits to learn whether it conflicted with our own `refreshCheck`. */
const refreshWaitMs = 100;

interface CachedGroup {
  readonly raw: KubeObject;
  readonly object: GroupObject;
  /**
   * The resourceVersion shown to the loop. It ignores changes of `lastCheckTime` alone, so they invalidate no decision.
   */
  readonly version: string;
  /** The last valid document of this object; not of an earlier object with the same name. */
  readonly good: FailoverGroup | undefined;
  /** The spec of `good`, as JSON. */
  readonly spec: string | undefined;
  /** The cached result of `get`, which each pass calls several times. */
  stored?: StoredGroup;
}

/** The versions of an object that the watch reported while a write of ours was in progress. */
interface PendingWrite {
  readonly seen: Set<string | undefined>;
  listed: boolean;
}

/**
 * The store for FailoverGroups in Kubernetes. It reads from a watch cache (the mirror), by `namespace/name`, and never
 * writes a spec. A status write is conditional on the resourceVersion that its decision was based on.
 */
export class KubernetesStore implements StorePort {
  readonly #inForce = groupsInForce(this);
  readonly #access: KubeAccess;
  readonly #reflector: Reflector;
  readonly #groups = new Map<string, CachedGroup>();
  /** The version of our last write, by key, until the watch reports it. Events that arrive before that are older. */
  readonly #awaitedVersions = new Map<string, string>();
  /** The writes in progress, with their keys. A group can have two, since a shard may annotate it during a pass. */
  readonly #pendingWrites = new Map<PendingWrite, string>();
  readonly #writtenAt = new Map<string, number>();
  readonly #refreshes = new Map<string, Promise<Outcome>>();
  #crdDropsSpec = false;
  readonly #pruned = new PrunedStatuses();
  readonly #queue = new PQueue({ concurrency: maxConcurrentWrites });
  #onChange: (key: string) => void = () => undefined;
  #onSeen: (key: string) => void = () => undefined;
  #started: Promise<void> | undefined;
  #listenerId = 0;

  /** Without `namespace`, the store has the groups of the whole cluster. `selector` limits them by label. */
  constructor(
    access: KubeAccess,
    namespace?: string,
    onFault?: NonNullable<ReflectorOptions['onFault']>,
    selector?: string,
  ) {
    this.#access = access;
    this.#reflector = new Reflector(access, {
      path: groupsPath(namespace),
      ...(selector === undefined ? {} : { query: { labelSelector: selector } }),
      onChange: (key, object) => this.#onObjectChange(key, object),
      ...(onFault === undefined ? {} : { onFault }),
    });
  }

  /** Fills the mirror without reporting changes yet: a standby keeps it warm. Resolves with the first list. */
  mirror(): Promise<void> {
    this.#started ??= this.#reflector.start();
    return this.#started;
  }

  /** Lists the groups afresh, so that a new leader never acts on an old view, and then reports changes. */
  async start(onChange: (key: string) => void): Promise<void> {
    this.#listenerId += 1;
    const listenerId = this.#listenerId;
    if (this.#started === undefined) await this.mirror();
    else await this.#reflector.relist();
    // The store may have been stopped meanwhile, or even started again with another listener.
    if (listenerId === this.#listenerId) this.#onChange = onChange;
  }

  /** Sets a read-only listener for every change from the cluster. It is still called after `stop`. */
  onSeen(listener: (key: string) => void): void {
    this.#onSeen = listener;
  }

  async stop(): Promise<void> {
    this.#listenerId += 1;
    this.#onChange = () => undefined;
  }

  /** Stops reporting changes and, unlike `stop`, also ends the watch that fills the mirror. */
  async close(): Promise<void> {
    await this.stop();
    await this.#reflector.stop();
  }

  get staleMs(): number | undefined {
    return this.#reflector.staleMs;
  }

  get restarts(): number {
    return this.#reflector.restarts;
  }

  keys(): readonly string[] {
    return [...this.#groups.keys()];
  }

  get(key: string): StoredGroup | undefined {
    const cached = this.#groups.get(key);
    if (cached?.good === undefined) return undefined;
    const { object, good, version } = cached;
    const status = this.#pruned.unpruned(key, object.status);
    const unknownToCrd = this.#pruned.field(key) ?? (this.#crdDropsSpec ? 'status.lastValidSpec' : undefined);
    if (cached.stored?.status === status && cached.stored.unknownToCrd === unknownToCrd) return cached.stored;
    const problem = problemOf(object);
    const [namespace, name] = key.split('/');
    cached.stored = this.#inForce({
      key,
      creationTime: String(cached.raw.metadata.creationTimestamp),
      commandOptions: optionsOf({ namespace, group: name }),
      group: { ...good, metadata: { ...good.metadata, generation: object.generation } },
      status,
      version,
      ...(problem === undefined ? {} : { problem }),
      ...(unknownToCrd === undefined ? {} : { unknownToCrd }),
      ...(object.deleting ? { retiring: true } : {}),
    });
    return cached.stored;
  }

  rejected(key: string): RejectedGroup | undefined {
    const cached = this.#groups.get(key);
    if (cached === undefined || cached.good !== undefined) return undefined;
    const { version } = cached;
    const { status, generation } = cached.object;
    const problem = problemOf(cached.object) ?? '';
    const retiring = cached.object.deleting ? { retiring: true } : {};
    return { key, generation, status, version, problem, ...retiring };
  }

  /** The object's uid, also when its document is invalid. Events and owned objects refer to the group by it. */
  uid(key: string): string | undefined {
    return this.#groups.get(key)?.object.uid;
  }

  /** `status.lastCheckTime` (ms). */
  lastCheckOf(key: string): number | undefined {
    return this.#groups.get(key)?.object.lastCheck;
  }

  /** Writes only `status.lastCheckTime` and `status.headline`. This triggers no reconcile pass. */
  async refreshCheck(key: string, time: number): Promise<Outcome> {
    const cached = this.#groups.get(key);
    if (cached === undefined) return noSuchGroup(key);
    if (this.#queue.size > 0 || [...this.#pendingWrites.values()].includes(key)) return apiOverloaded;
    const body = withCheckTime(cached.raw, cached.object.status, time);
    const refresh = this.#send(key, () => this.#access.call({ method: 'PUT', path: statusPath(key), body }));
    this.#refreshes.set(key, refresh);
    return refresh.finally(() => this.#refreshes.delete(key));
  }

  /** Writes status without waiting for a running `refreshCheck`, and retries once if the two conflict. */
  async writeStatus(key: string, status: Status, version: string): Promise<Outcome> {
    const refresh = this.#refreshes.get(key);
    const sent = this.#resourceVersion(key, version);
    const outcome = await this.#putStatus(key, status, sent);
    if (refresh === undefined || outcome.kind !== 'refused' || outcome.reason !== 'Conflict') return outcome;
    await Promise.race([refresh, delay(refreshWaitMs)]);
    const refreshed = this.#resourceVersion(key, version);
    return refreshed === sent || refreshed === version ? outcome : this.#putStatus(key, status, refreshed);
  }

  /** Translates the loop's `version` into the server's, which differs if only `lastCheckTime` has changed since. */
  #resourceVersion(key: string, version: string): string {
    const cached = this.#groups.get(key);
    return cached?.version === version ? cached.object.version : version;
  }

  async #putStatus(key: string, status: Status, version: string): Promise<Outcome> {
    const [namespace, name] = key.split('/');
    const path = statusPath(key);
    const metadata = { name, namespace, resourceVersion: version };
    const object = this.#reflector.get(key);
    if (object === undefined || version === '') return noSuchGroup(key);
    const { apiVersion, kind, spec } = object;
    const validSpec = this.#groups.get(key)?.spec;
    const body = { apiVersion, kind, metadata, spec, status: toStored(status, validSpec) };
    this.#writtenAt.set(key, performance.now());
    // These writes go first, because clients wait until a change of primary has finished or a write fence is lifted.
    const isUrgent = status.transition !== undefined || awaitsLift(status);
    const send = async (): Promise<KubeObject> => {
      const answer = await this.#access.call({ method: 'PUT', path, body });
      const saved = readGroupObject(answer);
      this.#pruned.note(key, status, saved.status);
      if (validSpec !== undefined) this.#crdDropsSpec = saved.lastValidSpec === undefined;
      return answer;
    };
    return this.#write(key, send, isUrgent);
  }

  /**
   * Whether `lastValidSpec` is due to be saved. After an upgrade, a steady group has no other reason to write status.
   */
  #needsSpecSaved(key: string): boolean {
    const { object, spec } = this.#groups.get(key) ?? {};
    if (object?.lastValidSpec === spec || object?.status.observedGeneration !== object?.generation)
      return false;
    return performance.now() - (this.#writtenAt.get(key) ?? Number.NEGATIVE_INFINITY) > saveSpecMs;
  }

  /**
   * Adds our finalizer to the group, and saves `lastValidSpec` if that is due. It is unrelated to a shard's `Claim`.
   */
  async claim(key: string): Promise<Outcome> {
    const stored = this.#needsSpecSaved(key) ? this.get(key) : undefined;
    if (stored !== undefined) await this.writeStatus(key, stored.status, stored.version);
    return this.#setFinalizer(key, true);
  }

  letGo(key: string): Promise<Outcome> {
    return this.#setFinalizer(key, false);
  }

  /** A merge patch of metadata alone. The server refuses it (409) when somebody else changed the object in between. */
  async #setFinalizer(key: string, isWanted: boolean): Promise<Outcome> {
    const object = this.#groups.get(key)?.object;
    if (object === undefined || object.finalizers.includes(finalizer) === isWanted) return { kind: 'done' };
    // The server accepts no new finalizers on an object that is being deleted.
    if (isWanted && object.deleting) return { kind: 'done' };
    const others = object.finalizers.filter((one) => one !== finalizer);
    const finalizers = isWanted ? [...others, finalizer] : others;
    return this.#patchMetadata(key, { resourceVersion: object.version, finalizers });
  }

  claimOn(key: string): Claim | undefined {
    return this.#groups.get(key)?.object.claim;
  }

  /** Refused with Conflict unless the object still has that version. */
  annotate(key: string, annotations: Annotations, version: string): Promise<Outcome> {
    return this.#patchMetadata(key, { resourceVersion: version, annotations });
  }

  #patchMetadata(key: string, metadata: object): Promise<Outcome> {
    const [path, body] = [groupPath(key), { metadata }];
    return this.#write(key, () => this.#access.call({ method: 'PATCH', path, body, patch: PatchType.Merge }));
  }

  /** Queues a write. The response goes into the mirror at once, so that the next pass sees what this one wrote. */
  async #write(key: string, send: () => Promise<KubeObject>, isUrgent = false): Promise<Outcome> {
    const queuedAt = performance.now();
    const sendInTime = async (): Promise<Outcome> =>
      performance.now() - queuedAt > maxWaitMs ? apiOverloaded : this.#send(key, send);
    return this.#queue.add(sendInTime, { priority: isUrgent ? 1 : 0 });
  }

  async #send(key: string, send: () => Promise<KubeObject>): Promise<Outcome> {
    const flight: PendingWrite = { seen: new Set(), listed: false };
    this.#pendingWrites.set(flight, key);
    try {
      this.#cacheResponse(key, await send(), flight);
      return { kind: 'done' };
    } catch (cause) {
      if (cause instanceof ApiFault) return outcomeOf(cause, key);
      throw cause;
    } finally {
      this.#pendingWrites.delete(flight);
    }
  }

  /**
   * Caches the response to a write, unless the watch is already ahead of it. resourceVersions cannot be ordered, so
   * this goes by the versions `seen` during the write, and by whether a list changed the object meanwhile (`listed`).
   */
  #cacheResponse(key: string, answer: KubeObject, { seen, listed }: PendingWrite): void {
    const version = answer.metadata.resourceVersion;
    if (listed && !seen.has(version)) {
      // That list may be older or newer than the answer. A new list settles it.
      this.#reflector.relist().catch(() => undefined);
      return;
    }
    const before = this.#groups.get(key)?.object.version;
    // Skip if the watch has reported this version or a deletion (undefined), or if nothing changed, so no
    // event will come.
    if (seen.has(version) || seen.has(undefined) || version === undefined || version === before) return;
    // Removing the last finalizer deletes the object, and the watch then reports the deletion without this version.
    if (answer.metadata.deletionTimestamp !== undefined && !hasFinalizers(answer)) return;
    this.#cache(key, answer);
    this.#awaitedVersions.set(key, version);
  }

  #onObjectChange(key: string, object: KubeObject | undefined): void {
    const version = object?.metadata.resourceVersion;
    const flights = [...this.#pendingWrites].flatMap(([flight, of]) => (of === key ? [flight] : []));
    for (const { seen } of flights) seen.add(version);
    const awaited = this.#awaitedVersions.get(key);
    if (this.#reflector.isListing) {
      // Set `listed` only if the object changed. Otherwise each relist could overlap a write, and so cause another.
      for (const flight of flights) flight.listed ||= version !== this.#groups.get(key)?.object.version;
    } else if (awaited !== undefined && object !== undefined) {
      if (awaited === version) this.#awaitedVersions.delete(key);
      return;
    }
    this.#awaitedVersions.delete(key);
    if (object === undefined) {
      this.#groups.delete(key);
      this.#pruned.forget(key);
      this.#writtenAt.delete(key);
    } else if (this.#cache(key, object) === 'checked') return;
    this.#onSeen(key);
    this.#onChange(key);
  }

  #cache(key: string, object: KubeObject): 'checked' | 'changed' {
    const read = readGroupObject(object);
    const before = this.#groups.get(key);
    if (before !== undefined && isCheckTimeUpdate(before.raw, object)) {
      this.#groups.set(key, { ...before, raw: object, object: read });
      return 'checked';
    }
    // An object that was deleted and created again does not inherit the old one's document.
    const previousSpec = (before?.object.uid === read.uid ? before.spec : undefined) ?? read.lastValidSpec;
    const spec = read.document.ok ? JSON.stringify(object.spec) : previousSpec;
    const good = read.document.ok ? read.document.group : withSpec(object, spec);
    this.#groups.set(key, { raw: object, object: read, version: read.version, good, spec });
    return 'changed';
  }
}

const statusPath = (key: string): string => `${groupPath(key)}/status`;

const hasFinalizers = ({ metadata }: KubeObject): boolean =>
  Array.isArray(metadata.finalizers) && metadata.finalizers.length > 0;

function problemOf({ document, statusProblem }: GroupObject): string | undefined {
  if (document.ok) return statusProblem;
  return statusProblem === undefined ? document.problem : `${document.problem}\n${statusProblem}`;
}
