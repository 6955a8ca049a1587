import type { LineageEntry } from '../../crd/status/lineage-status.ts';
import { type Counts, nonTtlKeys } from './expiry-estimate.ts';
import { type History, hasNoPosition, isRedis6, type Server } from './history.ts';

/** The data of a node at the last probe before a restart. */
export interface BeforeRestart extends History, Counts {
  readonly aofBytes?: number | undefined;
  /** The probe may be long before the restart, so the AOF may have been rewritten in between. */
  readonly isOld?: boolean;
  /** It had a backlog, so its RDB files name its replication ID. */
  readonly hadBacklog: boolean;
}

type Sized = Counts & Pick<BeforeRestart, 'offset' | 'aofBytes'>;

export function hasLostMostKeys(before: Counts, after: Sized): boolean {
  const { expected, left } = nonTtlKeys(before, after);
  return 2 * left < expected;
}

/** The size of all its data. The offset of a server that started from an AOF began with 0 then. */
export const allBytesOf = ({ offset, aofBytes = 0 }: Sized): number => Math.max(offset, aofBytes, 1);

/** Estimates what a restart has cost a server that does not name its previous replication ID. */
export function restartOf(before: BeforeRestart, server: Server): NonNullable<LineageEntry['restart']> {
  const { replicationId } = before;
  const { aofBytes, keys } = server;
  // Writes after the last probe show in the file.
  const offset = before.offset + Math.max(0, (aofBytes ?? 0) - (before.aofBytes ?? Number.POSITIVE_INFINITY));
  const file = aofBytes === undefined ? {} : { aofBytes };
  return { replicationId, offset, lostBytes: lostAtRestart(before, server), keys, ...file };
}

function lostAtRestart(before: BeforeRestart, server: Server): number {
  if (before.keys === 0 && server.keys === 0) return 0;
  const byFile = lostFromFile(before, server);
  if (hasLostMostKeys(before, server)) return byFile || allBytesOf(before);
  if (byFile !== undefined) return byFile;
  // It has restarted from an RDB more than once, or from an older one. Offsets continue from the file.
  if (server.previousEndOffset !== undefined)
    return Math.max(0, before.offset + 1 - server.previousEndOffset);
  if (!before.hadBacklog || before.aofBytes !== undefined || server.aofBytes !== undefined) return 0;
  // Its RDB may be of a replication ID that began after that probe.
  if (before.isOld === true && server.role === 'replica' && !hasNoPosition(server))
    return Math.max(0, before.offset - server.offset);
  // Redis 6.2 ignores the replication ID in an RDB when it starts as a primary. Any other server started without a file.
  const mayHaveLoaded = server.role === 'primary' && isRedis6(server);
  return mayHaveLoaded ? lostByKeys(before, server) : before.offset;
}

/** Bytes lost, by AOF size: it only grows between rewrites. At equal size the keys decide, as appends may have failed. */
function lostFromFile(before: BeforeRestart, server: Server): number | undefined {
  if (before.aofBytes === undefined || server.aofBytes === undefined) return undefined;
  if (before.isOld === true) return 0;
  return before.aofBytes === server.aofBytes
    ? lostByKeys(before, server)
    : Math.max(0, before.aofBytes - server.aofBytes);
}

function lostByKeys(before: BeforeRestart, server: Server): number {
  const { expected: keys, left } = nonTtlKeys(before, server);
  if (before.isOld === true || keys === left) return 0;
  return Math.ceil((allBytesOf(before) * Math.abs(keys - left)) / Math.max(keys, left));
}
