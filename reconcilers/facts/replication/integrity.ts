/**
 * Detects a replica that lacks data although its offset is current: it has rejected replicated writes, or lost keys.
 */
import type { Integrity, ServerRecord } from '../../../crd/status/integrity-status.ts';
import type { NodeStatus } from '../../../crd/status.ts';
import type { PrimaryView, ReplicaView, ServerView } from '../observation.ts';
import { mayDropWrites, serverOf } from './server-abilities.ts';

/**
 * A primary's evictions reach its replicas as deletions. A replica with `replica-ignore-maxmemory no`
 * (`evictsAsReplica`) evicts keys that its primary keeps. INFO's `evicted_keys` counts both kinds, so
 * `evictedAs` records the node's role.
 */
type Evictions = Pick<Integrity, 'evictedKeys' | 'evictedAs'> & { readonly evictsAsReplica?: boolean };

function hasEvicted(before: Integrity | undefined, replica: ServerView): boolean {
  const { runId, evictedKeys = 0, evictsAsReplica } = replica;
  const known = before?.runId === runId ? before : undefined;
  if (evictedKeys === 0 || known?.evictedAs === 'primary') return false;
  // Without an earlier count, only the setting says whether it can have evicted them as a replica.
  return known?.evictedKeys === undefined ? evictsAsReplica === true : evictedKeys !== known.evictedKeys;
}

/** The eviction counter to remember as the baseline for the next probe. */
function evictionsOf({ role, evictedKeys, evictsAsReplica }: ServerView): Evictions {
  if (evictedKeys === undefined) return {};
  const setting = evictsAsReplica === true && { evictsAsReplica };
  return { evictedKeys, ...setting, ...(role === 'primary' && { evictedAs: role }) };
}

/**
 * Returns the eviction fields for status, from which a new controller tells old evictions from new ones. A primary or a
 * faulty replica may evict all the time, so status gets only its role (`evictedAs`), not a counter that keeps changing.
 */
function evictionsOnRecord(known: Evictions): Omit<Evictions, 'evictsAsReplica'> {
  const { evictedKeys = 0, evictedAs, evictsAsReplica } = known;
  if (evictedAs === 'replica') return { evictedAs };
  if (evictsAsReplica !== true || evictedKeys === 0) return {};
  return evictedAs === undefined ? { evictedKeys } : { evictedAs };
}

/** `Integrity`, plus the values that status stores elsewhere or not at all. */
export type KnownIntegrity = Integrity &
  Evictions & {
    readonly server?: ServerRecord | undefined;
    /** The first offset in the faulty replica's backlog when it was last linked. A full resync starts a new backlog. */
    readonly backlogStart?: number | undefined;
    /**
     * The primary's replication ID, if the replica can get it only by a full resync. Having it later proves
     * that resync.
     */
    readonly resyncsTo?: string | undefined;
  };

interface Probe {
  readonly data: ServerView | undefined;
  /** The primary that the node replicates from, if it is reachable. */
  readonly source: PrimaryView | undefined;
  readonly isRecordedPrimary: boolean;
  /** The servers that it may have replicated from since it was last seen, reachable or not. */
  readonly upstream?: readonly ServerRecord[];
}

/**
 * Updates a node's fault and counters with one probe. Returns undefined while there is nothing to remember. A fault
 * outlasts a restart: that resets the counters, but a partial resync does not bring the dropped writes back.
 */
export function integrityAfter(before: KnownIntegrity | undefined, probe: Probe): KnownIntegrity | undefined {
  const { data } = probe;
  if (data === undefined) return before;
  const known = faultAfter(afterRestart(before, data, probe), data, probe);
  const server = serverOf(data);
  return server === undefined ? known : { runId: data.runId, errorReplies: 0, ...known, server };
}

/**
 * A restart loses the last counters unread. So a server that could have dropped its primary's writes is `Unverified`.
 */
function afterRestart(
  before: KnownIntegrity | undefined,
  { runId }: ServerView,
  { upstream = [] }: Probe,
): KnownIntegrity | undefined {
  if (before === undefined || (before.server ?? before).runId === runId) return before;
  const { resyncs: _count, resyncsTo: _id, ...rest } = before;
  const { server } = before;
  const isInDoubt = server !== undefined && upstream.some((primary) => mayDropWrites(server, primary));
  return isInDoubt && before.fault !== 'RejectedWrites' ? { ...rest, fault: 'Unverified' } : rest;
}

/**
 * Decides the fault: `RejectedWrites` if a replica's `unexpected_error_replies` has grown, or else what `keyFaultOf`
 * says. A full resync clears any fault, so a faulty replica's record also keeps the values that `wasResynced` compares.
 */
function faultAfter(
  before: KnownIntegrity | undefined,
  data: ServerView,
  { source, isRecordedPrimary }: Probe,
): KnownIntegrity | undefined {
  const { runId } = data;
  const knownErrors = before?.runId === runId ? before.errorReplies : 0;
  const errorReplies = data.errorReplies ?? knownErrors;
  const evictions = evictionsOf(data);
  const isTracked = before !== undefined || evictions.evictedKeys !== undefined;
  if (data.role === 'primary') {
    // The recorded primary is the reference, so it has no fault. Its counter also grows by errors sent to replicas.
    if (isRecordedPrimary && (isTracked || errorReplies > 0)) return { runId, errorReplies, ...evictions };
    return before?.runId === runId && before.evictedAs !== 'replica' ? { ...before, ...evictions } : before;
  }
  const isResynced = before?.fault !== undefined && wasResynced(before, data, source);
  const unresolved = isResynced ? undefined : before;
  const resyncs = (before?.resyncs ?? 0) + (isResynced && before.fault !== 'Unverified' ? 1 : 0);
  const counts = { ...evictions, ...(resyncs > 0 && { resyncs }) };
  const hasRejected = errorReplies > 0 && errorReplies !== knownErrors;
  const isEvicted = unresolved?.evictedAs === 'replica' || hasEvicted(before, data);
  const fault = hasRejected ? 'RejectedWrites' : keyFaultOf(unresolved?.fault, data, source, isEvicted);
  if (fault === undefined) return isTracked ? { runId, errorReplies, ...counts } : undefined;
  const rest = {
    ...(before && withoutEvictions(before)),
    ...counts,
    ...(isEvicted && { evictedAs: 'replica' as const }),
    resyncsTo: resyncTargetId(data, source) ?? unresolved?.resyncsTo,
  };
  const baseline = isComparable(data, source) ? baselineOf(data, source) : {};
  // safeguard: remember-fault
  return { ...rest, ...baseline, runId, errorReplies, fault };
}

function withoutEvictions(known: KnownIntegrity): KnownIntegrity {
  const { evictedKeys: _count, evictedAs: _role, evictsAsReplica: _setting, ...rest } = known;
  return rest;
}

/**
 * Sets or clears `MissingKeys`. Equal key counts do not clear an eviction: a write may have recreated part of a key.
 */
function keyFaultOf(
  known: Integrity['fault'],
  replica: ReplicaView,
  source: PrimaryView | undefined,
  isEvicted: boolean,
): Integrity['fault'] {
  if (known === 'RejectedWrites') return known;
  if (isEvicted) return 'MissingKeys';
  if (known === 'Unverified') return known;
  if (source?.replicationId !== replica.replicationId || source.offset !== replica.offset) return known;
  if (replica.link === 'syncing') return known;
  return lacksKeys(replica, source) ? 'MissingKeys' : undefined;
}

type KeyCount = Pick<ServerView, 'persistentKeys'>;

/**
 * Compares two servers at one offset. Keys with a TTL are left out, since a server drops expired ones when it loads.
 */
export const lacksKeys = ({ persistentKeys: own }: KeyCount, { persistentKeys: all }: KeyCount): boolean =>
  own !== undefined && all !== undefined && own < all;

const isComparable = (replica: ReplicaView, source: PrimaryView | undefined): source is PrimaryView =>
  replica.link === 'up' && replica.errorReplies !== undefined && source?.fullResyncs !== undefined;

const baselineOf = ({ runId, backlogStart }: ReplicaView, source: PrimaryView): Partial<KnownIntegrity> => ({
  backlogStart,
  link: { runId, primaryRunId: source.runId, fullResyncs: source.fullResyncs ?? 0 },
});

/** The primary's replication ID, if the replica is in a full resync or cannot avoid one. */
function resyncTargetId(replica: ReplicaView, source: PrimaryView | undefined): string | undefined {
  if (source === undefined || replica.link === 'up') return undefined;
  const mayContinue = [source.replicationId, source.previousReplicationId].includes(replica.replicationId);
  return replica.link === 'syncing' || !mayContinue ? source.replicationId : undefined;
}

/**
 * True if the replica has completed a full resync. Either it has reached `resyncsTo`, or the primary's `sync_full` has
 * grown and the replica has a new backlog. `sync_full` alone is no proof, as other replicas and backups raise it too.
 * The backlog counts as new if its start has moved before it is full. Once it is full, every write moves its start.
 */
function wasResynced(
  { link, backlogStart, resyncsTo }: KnownIntegrity,
  replica: ReplicaView,
  source: PrimaryView | undefined,
): boolean {
  if (replica.link === 'up' && replica.replicationId === resyncsTo) return true;
  if (!isComparable(replica, source) || link?.runId !== replica.runId) return false;
  if ((source.fullResyncs ?? 0) <= (link.primaryRunId === source.runId ? link.fullResyncs : 0)) return false;
  if (backlogStart === undefined || replica.backlogStart === undefined) return false;
  const backlogBytes = Number(replica.config['repl-backlog-size'] ?? Number.POSITIVE_INFINITY);
  return replica.backlogStart !== backlogStart && replica.offset - replica.backlogStart + 1 < backlogBytes;
}

type Recorded = Pick<NodeStatus, 'integrity' | 'server'>;

/** The part that status stores. The counter of a faulty replica may grow with every write, so it is not updated. */
export function integrityOnRecord(
  known: KnownIntegrity | undefined,
  recorded: Integrity | undefined,
): Recorded {
  if (known === undefined) return {};
  const { backlogStart: _start, resyncsTo: _id, server, ...rest } = withoutEvictions(known);
  const integrity = { ...rest, ...evictionsOnRecord(known) };
  const { runId: _runId, errorReplies, ...notable } = integrity;
  if (errorReplies === 0 && Object.keys(notable).length === 0) return { ...(server && { server }) };
  const isStillFaulty =
    known.fault !== undefined && recorded?.fault === known.fault && recorded.runId === known.runId;
  return {
    ...(server && { server }),
    integrity: isStillFaulty ? { ...integrity, errorReplies: recorded.errorReplies } : integrity,
  };
}

export const integrityFromRecord = ({ integrity, server }: Recorded = {}): KnownIntegrity | undefined =>
  server === undefined ? integrity : { runId: server.runId, errorReplies: 0, ...integrity, server };
