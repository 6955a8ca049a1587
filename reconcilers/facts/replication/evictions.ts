/**
 * Tells the evictions that are a fault from those that are not. A primary's evictions reach its replicas as deletions.
 * A replica with `replica-ignore-maxmemory no` evicts keys that its primary keeps. INFO's `evicted_keys` counts both.
 */
import type { Integrity } from '../../../crd/status/integrity-status.ts';
import type { ServerView } from '../observation.ts';

/** A replica's counter. Its evictions so far are harmless, and any further one is a fault. */
interface Accounted {
  readonly state: 'accounted';
  readonly count: number;
  readonly evictsAsReplica: boolean;
}

/** The node was a primary at the last probe, so its counter may have grown harmlessly since. */
interface AsPrimary {
  readonly state: 'asPrimary';
  readonly count: number;
  readonly evictsAsReplica: boolean;
}

/** The node has evicted keys as a replica. It stays in this state until a full resync. */
interface AsReplica {
  readonly state: 'asReplica';
  /** Unknown if the state was read from status. */
  readonly count: number | undefined;
}

export type Evictions = Accounted | AsPrimary | AsReplica;

/** Accepts the server's counter as the baseline for the next probe. Returns undefined if INFO has no counter. */
export function acceptEvictions(server: ServerView): Accounted | AsPrimary | undefined {
  if (server.evictedKeys === undefined) return undefined;
  return {
    state: server.role === 'primary' ? 'asPrimary' : 'accounted',
    count: server.evictedKeys,
    evictsAsReplica: server.evictsAsReplica === true,
  };
}

export const evictedAsReplica = (count: number | undefined): AsReplica => ({ state: 'asReplica', count });

/** Updates the counter of a node that answers as a primary, but is not the recorded one. Its fault is not forgiven. */
export function evictionsOfOtherPrimary(
  before: Evictions | undefined,
  primary: ServerView,
): Evictions | undefined {
  const accepted = acceptEvictions(primary);
  if (accepted === undefined || before?.state === 'asReplica') return before;
  return before?.evictsAsReplica === true ? { ...accepted, evictsAsReplica: true } : accepted;
}

/** Whether the replica has evicted keys since `before`, which must be of the same process. */
export function hasEvictedSince(before: Evictions | undefined, replica: ServerView): boolean {
  const { evictedKeys = 0, evictsAsReplica } = replica;
  if (evictedKeys === 0 || before?.state === 'asPrimary') return false;
  // Without an earlier count, only the setting says whether it can have evicted them as a replica.
  return before?.count === undefined ? evictsAsReplica === true : evictedKeys !== before.count;
}

type RecordedEvictions = Pick<Integrity, 'evictedKeys' | 'evictedAs'>;

/**
 * Returns the fields for status, from which a new controller tells old evictions from new ones. A primary or a faulty
 * replica may evict all the time, so status gets only its role, not a counter that keeps changing.
 */
export function evictionsOnRecord(evictions: Evictions | undefined): RecordedEvictions {
  if (evictions === undefined) return {};
  if (evictions.state === 'asReplica') return { evictedAs: 'replica' };
  if (!evictions.evictsAsReplica || evictions.count === 0) return {};
  return evictions.state === 'asPrimary' ? { evictedAs: 'primary' } : { evictedKeys: evictions.count };
}

export function evictionsFromRecord({ evictedKeys, evictedAs }: RecordedEvictions): Evictions | undefined {
  if (evictedAs === 'replica') return evictedAsReplica(evictedKeys);
  if (evictedAs === 'primary') return { state: 'asPrimary', count: evictedKeys ?? 0, evictsAsReplica: false };
  if (evictedKeys === undefined) return undefined;
  return { state: 'accounted', count: evictedKeys, evictsAsReplica: false };
}
