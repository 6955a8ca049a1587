/** Estimates how much data a Redis lost in a restart, from its AOF size, key count and offset before and after. */
import type { LineageEntry } from '../../crd/status/lineage-status.ts';
import { aofBytesWithoutExpiry } from './aof-size.ts';
import { withoutPings } from './estimate.ts';
import { type Counts, nonTtlKeys } from './expiry-estimate.ts';
import { type History, hasNoPosition, isRedis6, type Server } from './history.ts';

/** The data of a node at the last probe before a restart. */
export interface BeforeRestart extends History, Counts {
  readonly aofBytes?: number | undefined;
  /** The offset at which its writes had ended, if only PINGs followed. */
  readonly idleFrom?: number | undefined;
  /** The probe may be long before the restart, so the AOF may have been rewritten in between. */
  readonly isOld?: boolean;
  /** True if Redis had a replication backlog. Only then do its RDB files contain its replication ID. */
  readonly hadBacklog: boolean;
}

type DataSize = Counts & Pick<BeforeRestart, 'offset' | 'aofBytes'>;

export function hasLostMostKeys(before: Counts, after: DataSize): boolean {
  const { expected, left } = nonTtlKeys(before, after);
  return 2 * left < expected;
}

/** Estimates the size of all data. The offset alone may be too small: it begins at 0 after a start from an AOF. */
export const allBytesOf = ({ offset, aofBytes = 0 }: DataSize): number => Math.max(offset, aofBytes, 1);

/**
 * Builds the record of a restart, with the estimated loss, for a server whose replication IDs do not lead to `before`.
 */
export function restartOf(before: BeforeRestart, server: Server): NonNullable<LineageEntry['restart']> {
  const { replicationId } = before;
  const { keys } = server;
  const aofBytes = aofBytesWithoutExpiry(server);
  // If the AOF has grown since the last probe, Redis accepted more writes before it stopped. Add them to the offset.
  const offset = before.offset + Math.max(0, (aofBytes ?? 0) - (before.aofBytes ?? Number.POSITIVE_INFINITY));
  const file = aofBytes === undefined ? {} : { aofBytes };
  return { replicationId, offset, lostBytes: lostAtRestart(before, server), keys, ...file };
}

/**
 * Estimates the lost bytes from the AOF's size, the RDB's offset or the key count. Losing most keys is always a loss.
 */
function lostAtRestart(before: BeforeRestart, server: Server): number {
  if (before.keys === 0 && server.keys === 0) return 0;
  const byFile = lostFromFile(before, server);
  if (hasLostMostKeys(before, server)) return byFile || allBytesOf(before);
  if (byFile !== undefined) return byFile;
  // Redis has restarted from an RDB more than once, or from an older one. Offsets continue from the file.
  if (server.previousEndOffset !== undefined)
    return withoutPings(before, before.offset + 1 - server.previousEndOffset);
  // An AOF has no replication ID, nor has an RDB that was saved without a backlog. A missing ID then shows no loss.
  if (!before.hadBacklog || server.aofBytes !== undefined) return 0;
  // A replica with a position has loaded an RDB, perhaps of a later replication ID. Offsets continue, so compare those.
  if (server.role === 'replica' && !hasNoPosition(server))
    return Math.max(withoutPings(before, before.offset - server.offset), lostByKeys(before, server));
  // Redis 6.2 ignores the replication ID in an RDB when it starts as a primary. Any other server started
  // without a file.
  const mayHaveLoaded = server.role === 'primary' && isRedis6(server);
  return mayHaveLoaded ? lostByKeys(before, server) : before.offset;
}

/** The bytes by which the AOF shrank in the restart. At equal size the keys decide, as appends may have failed. */
function lostFromFile(before: BeforeRestart, server: Server): number | undefined {
  const aofBytes = aofBytesWithoutExpiry(server);
  if (before.aofBytes === undefined || aofBytes === undefined) return undefined;
  if (before.isOld === true) return 0;
  return before.aofBytes === aofBytes ? lostByKeys(before, server) : Math.max(0, before.aofBytes - aofBytes);
}

/** Estimates the lost bytes from the share by which the number of keys without a TTL has changed. */
function lostByKeys(before: BeforeRestart, server: Server): number {
  const { expected: keys, left } = nonTtlKeys(before, server);
  if (before.isOld === true || keys === left) return 0;
  return Math.ceil((allBytesOf(before) * Math.abs(keys - left)) / Math.max(keys, left));
}
