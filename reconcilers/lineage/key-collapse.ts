/** Detects a key collapse: the primary suddenly loses most of its keys, to FLUSHALL, mass deletion or eviction. */
import type { LastSeen } from '../../crd/status.ts';
import { type Counted, expiredHashes } from './expiry-estimate.ts';
import type { Server } from './history.ts';

/** Fewer keys than this come and go in normal use. */
const minKeys = 100;
/** Deleting or expiring a key puts at least its name into the replication stream: `$1\r\nk\r\n`. */
const bytesPerDeletion = 7;
const sampleMs = 60_000;
const maxSamples = 10;

/** Samples of how many keys without a TTL a primary has: one a minute, newest first. */
export interface KeyCounts {
  readonly replicationId: string;
  /** When (ms) the newest sample was taken. */
  readonly at: number;
  readonly counts: readonly number[];
  readonly newest: Required<Pick<Counted, 'expiringHashes' | 'expiredFields'>>;
}

export function keyCountsAfter(before: KeyCounts | undefined, primary: Server, now: number): KeyCounts {
  const { replicationId, keys, persistentKeys = keys, expiringHashes = 0, expiredFields = 0 } = primary;
  const sameIdCounts = before?.replicationId === replicationId ? before : undefined;
  if (sameIdCounts !== undefined && now - sameIdCounts.at < sampleMs) return sameIdCounts;
  const counts = [persistentKeys, ...(sameIdCounts?.counts ?? [])].slice(0, maxSamples);
  return { replicationId, at: now, counts, newest: { expiringHashes, expiredFields } };
}

/** Returns how many keys the primary had, if its clients have just removed most of them. */
export function keysBeforeCollapse(
  seen: LastSeen,
  counts: KeyCounts | undefined,
  primary: Server,
): number | undefined {
  // A restart, a failover and a restore begin a new replication ID, and report their own losses.
  if (seen.replicationId !== primary.replicationId || primary.offset < seen.offset) return undefined;
  if (wasFlushed(seen, primary)) return seen.keys;
  return counts?.replicationId === primary.replicationId ? steadyCountLost(counts, seen, primary) : undefined;
}

/**
 * True if the replication stream grew too little to name the keys that are gone, so FLUSHALL or FLUSHDB removed them.
 */
function wasFlushed(seen: LastSeen, primary: Server): boolean {
  const { keys = 0, offset } = seen;
  if (keys < minKeys || primary.hasNoBacklog === true || 2 * primary.keys >= keys) return false;
  return primary.offset - offset < (keys - primary.keys) * bytesPerDeletion;
}

/**
 * The earlier key count, if it was steady and has just halved. A queue also loses its keys, but is not steady before.
 */
function steadyCountLost({ counts, newest }: KeyCounts, seen: LastSeen, primary: Server): number | undefined {
  const minCount = Math.min(...counts);
  const expiredFields = Math.max(0, (primary.expiredFields ?? 0) - newest.expiredFields);
  const expected = minCount - expiredHashes(newest, { ...primary, expiredFields });
  const wasSteady =
    counts.length === maxSamples && expected >= minKeys && Math.max(...counts) <= 2 * minCount;
  const hasJustHalved = 2 * primary.keys < expected && 2 * (seen.keys ?? 0) >= expected;
  return wasSteady && hasJustHalved ? counts[0] : undefined;
}

export const hasRegained = (before: { readonly keys: number }, { keys }: Pick<Server, 'keys'>): boolean =>
  10 * keys >= 9 * before.keys;
