import type { Integrity } from '../../../crd/status.ts';
import type { ServerView } from '../observation.ts';

/**
 * A primary sends its evictions to its replicas as deletions. A replica that evicts by itself
 * (`replica-ignore-maxmemory no`) loses keys that its primary keeps. Redis counts both kinds in one counter.
 */
export type Evictions = Pick<Integrity, 'evictedKeys' | 'evictedAs'> & { readonly evictsAsReplica?: boolean };

/** Whether the replica has evicted keys since `before`. */
export function hasEvicted(before: Integrity | undefined, replica: ServerView): boolean {
  const { runId, evictedKeys = 0, evictsAsReplica } = replica;
  const known = before?.runId === runId ? before : undefined;
  if (evictedKeys === 0 || known?.evictedAs === 'primary') return false;
  // Without an earlier count, only the setting says whether it can have evicted them as a replica.
  return known?.evictedKeys === undefined ? evictsAsReplica === true : evictedKeys !== known.evictedKeys;
}

/** The counter, now that it is accounted for. */
export function evictionsOf({ role, evictedKeys, evictsAsReplica }: ServerView): Evictions {
  if (evictedKeys === undefined) return {};
  const setting = evictsAsReplica === true && { evictsAsReplica };
  return { evictedKeys, ...setting, ...(role === 'primary' && { evictedAs: role }) };
}

/**
 * What a new controller needs for `hasEvicted`. The counter of a primary or of a faulty replica may grow all the time, so
 * status does not follow it.
 */
export function evictionsOnRecord(known: Evictions): Omit<Evictions, 'evictsAsReplica'> {
  const { evictedKeys = 0, evictedAs, evictsAsReplica } = known;
  if (evictedAs === 'replica') return { evictedAs };
  if (evictsAsReplica !== true || evictedKeys === 0) return {};
  return evictedAs === undefined ? { evictedKeys } : { evictedAs };
}
