import type { Integrity } from '../../../crd/status/integrity-status.ts';
import type { PrimaryView, ReplicaView, ServerView } from '../observation.ts';

/**
 * A primary sends its evictions to its replicas as deletions. A replica that evicts by itself
 * (`replica-ignore-maxmemory no`) loses keys that its primary keeps. Redis counts both kinds in one counter.
 */
type Evictions = Pick<Integrity, 'evictedKeys' | 'evictedAs'> & { readonly evictsAsReplica?: boolean };

/** Whether the replica has evicted keys since `before`. */
function hasEvicted(before: Integrity | undefined, replica: ServerView): boolean {
  const { runId, evictedKeys = 0, evictsAsReplica } = replica;
  const known = before?.runId === runId ? before : undefined;
  if (evictedKeys === 0 || known?.evictedAs === 'primary') return false;
  // Without an earlier count, only the setting says whether it can have evicted them as a replica.
  return known?.evictedKeys === undefined ? evictsAsReplica === true : evictedKeys !== known.evictedKeys;
}

/** The counter, now that it is accounted for. */
function evictionsOf({ role, evictedKeys, evictsAsReplica }: ServerView): Evictions {
  if (evictedKeys === undefined) return {};
  const setting = evictsAsReplica === true && { evictsAsReplica };
  return { evictedKeys, ...setting, ...(role === 'primary' && { evictedAs: role }) };
}

/**
 * What a new controller needs for `hasEvicted`. The counter of a primary or of a faulty replica may grow all the time, so
 * status does not follow it.
 */
function evictionsOnRecord(known: Evictions): Omit<Evictions, 'evictsAsReplica'> {
  const { evictedKeys = 0, evictedAs, evictsAsReplica } = known;
  if (evictedAs === 'replica') return { evictedAs };
  if (evictsAsReplica !== true || evictedKeys === 0) return {};
  return evictedAs === undefined ? { evictedKeys } : { evictedAs };
}

/** With the values that status does not store. */
export type KnownIntegrity = Integrity &
  Evictions & {
    /** The replica's offset at the last comparison. */
    readonly offset?: number | undefined;
  };

interface Probe {
  readonly data: ServerView | undefined;
  /** The primary that the node replicates from, if it is reachable. */
  readonly source: PrimaryView | undefined;
  readonly isRecordedPrimary: boolean;
}

/**
 * Whether a replica holds the data that its offset claims; undefined while there is nothing to remember. A fault
 * outlasts a restart: that resets the counters, but a partial resync does not bring the dropped writes back.
 */
export function integrityAfter(before: KnownIntegrity | undefined, probe: Probe): KnownIntegrity | undefined {
  const { data, source, isRecordedPrimary } = probe;
  if (data === undefined) return before;
  const { runId } = data;
  const counted = before?.runId === runId ? before.errorReplies : 0;
  const errorReplies = data.errorReplies ?? counted;
  const evictions = evictionsOf(data);
  const isTracked = before !== undefined || evictions.evictedKeys !== undefined;
  if (data.role === 'primary') {
    // The recorded primary defines the data. Its counter also grows by errors that it sends to replicas.
    if (isRecordedPrimary && (isTracked || errorReplies > 0)) return { runId, errorReplies, ...evictions };
    return before?.runId === runId && before.evictedAs !== 'replica' ? { ...before, ...evictions } : before;
  }
  const lasting = before === undefined || wasResynced(before, data, source) ? undefined : before;
  const hasRejected = errorReplies > 0 && errorReplies !== counted;
  const isEvicted = lasting?.evictedAs === 'replica' || hasEvicted(before, data);
  const fault =
    hasRejected || lasting?.fault === 'RejectedWrites'
      ? 'RejectedWrites'
      : missingKeys(lasting?.fault, { isEvicted, replica: data, source });
  if (fault === undefined) return isTracked ? { runId, errorReplies, ...evictions } : undefined;
  const rest = {
    ...(before && withoutEvictions(before)),
    ...evictions,
    ...(isEvicted && { evictedAs: 'replica' as const }),
  };
  const baseline = isComparable(data, source) ? baselineOf(data, source) : {};
  // safeguard: remember-fault
  return { ...rest, ...baseline, runId, errorReplies, fault };
}

function withoutEvictions(known: KnownIntegrity): KnownIntegrity {
  const { evictedKeys: _count, evictedAs: _role, evictsAsReplica: _setting, ...rest } = known;
  return rest;
}

interface Comparison {
  readonly isEvicted: boolean;
  readonly replica: ReplicaView;
  readonly source: PrimaryView | undefined;
}

/** Equal key counts do not clear an eviction: a later write may have created the key again, with part of its value. */
function missingKeys(
  known: Integrity['fault'],
  { isEvicted, replica, source }: Comparison,
): Integrity['fault'] {
  if (isEvicted) return 'MissingKeys';
  if (source?.replicationId !== replica.replicationId || source.offset !== replica.offset) return known;
  if (replica.link === 'syncing') return known;
  return lacksKeys(replica, source) ? 'MissingKeys' : undefined;
}

type Counted = Pick<ServerView, 'persistentKeys'>;

/** Compares two servers at one offset. Keys with a TTL are left out, since a server drops expired ones when it loads. */
export const lacksKeys = ({ persistentKeys: own }: Counted, { persistentKeys: all }: Counted): boolean =>
  own !== undefined && all !== undefined && own < all;

const isComparable = (replica: ReplicaView, source: PrimaryView | undefined): source is PrimaryView =>
  replica.link === 'up' && replica.errorReplies !== undefined && source?.fullResyncs !== undefined;

const baselineOf = ({ runId, offset }: ReplicaView, source: PrimaryView): Partial<KnownIntegrity> => ({
  offset,
  link: { runId, primaryRunId: source.runId, fullResyncs: source.fullResyncs ?? 0 },
});

/** Redis counts full resyncs on the primary only, for all replicas together. A new backlog shows whose it was. */
function wasResynced(
  { link, offset }: KnownIntegrity,
  replica: ReplicaView,
  source: PrimaryView | undefined,
): boolean {
  if (!isComparable(replica, source) || link === undefined) return false;
  const isSamePrimary = link.primaryRunId === source.runId;
  if ((source.fullResyncs ?? 0) <= (isSamePrimary ? link.fullResyncs : 0)) return false;
  if (link.runId !== replica.runId) return true;
  return offset !== undefined && ((replica.backlogStart ?? 0) > offset || replica.offset < offset);
}

/** The part that status stores. The counter of a faulty replica may grow with every write, so it is not updated. */
export function integrityOnRecord(
  known: KnownIntegrity | undefined,
  recorded: Integrity | undefined,
): { integrity?: Integrity } {
  if (known === undefined) return {};
  const { offset: _, ...rest } = withoutEvictions(known);
  const evictions = evictionsOnRecord(known);
  if (known.fault === undefined && known.errorReplies === 0 && Object.keys(evictions).length === 0) return {};
  const integrity = { ...rest, ...evictions };
  const isStillFaulty =
    known.fault !== undefined && recorded?.fault === known.fault && recorded.runId === known.runId;
  return { integrity: isStillFaulty ? { ...integrity, errorReplies: recorded.errorReplies } : integrity };
}

/** The modules of `reference` that the server has not loaded. */
export function missingModules({ modules = [] }: ServerView, reference: ServerView | undefined): string[] {
  return (reference?.modules ?? []).filter((name) => !modules.includes(name));
}
