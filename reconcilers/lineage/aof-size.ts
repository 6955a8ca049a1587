/**
 * Estimates from the sizes of AOFs how far each node's data reaches
 * (docs/design/lineage.md#estimates-across-a-restart). The AOFs of a primary and its replica grow by the same writes.
 * So one probe of both relates their sizes, until either file is rewritten.
 */
import type { LastSeen } from '../../crd/status.ts';
import { isRedis6, mayBeOverhead, type Server } from './history.ts';

/** The size of an AOF at an offset of the replication stream. */
export interface AofMark {
  readonly offset: number;
  readonly aofBytes?: number | undefined;
}

/** What a server shows of its AOF, and of the expiry that it has appended there. */
export type AofView = Pick<AofMark, 'aofBytes'> &
  Pick<Server, 'loadedAofBytes' | 'aofBaseBytes' | 'aofRewrites' | 'expiredKeys' | 'version'>;

/** Upper limit for the size of an AOF base file that holds only its header. */
export const emptyBaseBytes = 100;

/** The `SELECT 0` with which a new process or a new file begins to append. */
const selectBytes = 23;

/** The size of the command that deletes an expired key. Valkey sends UNLINK by default, which is 3 bytes longer. */
function deletionBytes({ version = '' }: AofView, nameBytes: number | undefined): number {
  if (nameBytes === undefined) return '*2\r\n$3\r\nDEL\r\n$1\r\nk\r\n'.length;
  const command = version.startsWith('Valkey') ? 'UNLINK' : 'DEL';
  return `*2\r\n$${command.length}\r\n${command}\r\n$${Math.round(nameBytes)}\r\n\r\n`.length + nameBytes;
}

/** A server that has loaded an AOF counts an empty base file, which `aofBytes` leaves out. */
export function withoutEmptyBase(fileBytes: number, server: AofView): number {
  const { aofBaseBytes = 0 } = server;
  return aofBaseBytes <= emptyBaseBytes && !isRedis6(server)
    ? Math.max(0, fileBytes - aofBaseBytes)
    : fileBytes;
}

/**
 * Returns the size of a restarted server's AOF without the deletions of the keys that have expired since, which could
 * hide a lost tail. `nameBytes`: the mean length of their names. Without it, the result is an upper bound.
 */
export function aofBytesWithoutExpiry(server: AofView, nameBytes?: number): number | undefined {
  const { loadedAofBytes, aofBytes, aofRewrites = 0, expiredKeys = 0 } = server;
  if (loadedAofBytes !== undefined) return loadedAofBytes;
  if (aofBytes === undefined || expiredKeys === 0 || aofRewrites > 0) return aofBytes;
  return Math.max(0, aofBytes - selectBytes - Math.round(expiredKeys * deletionBytes(server, nameBytes)));
}

/** Estimates the offset that a restarted server's AOF reaches. undefined: the file is not the one of the `mark`. */
export function offsetByAof(mark: AofMark, server: AofView, nameBytes?: number): number | undefined {
  const { loadedAofBytes, aofBaseBytes = 0, aofRewrites = 0 } = server;
  const bytes = aofBytesWithoutExpiry(server, nameBytes);
  if (mark.aofBytes === undefined || bytes === undefined || 2 * bytes < mark.aofBytes) return undefined;
  // Redis 6.2 reports all that it has loaded as the base.
  const hasNewerBase = !isRedis6(server) && aofBaseBytes > mark.aofBytes + emptyBaseBytes;
  if (aofRewrites > 0 ? loadedAofBytes === undefined : hasNewerBase) return undefined;
  return mark.offset + bytes - mark.aofBytes;
}

/** By how many bytes two marks may be off: the stream between their offsets has commands that no AOF has. */
const errorOf = (one: AofMark, other: AofMark): number => Math.abs(one.offset - other.offset) + selectBytes;

/** True if a lead that was measured from these marks may consist of no write at all. */
export const mayBeNoLead = (bytes: number, one: AofMark, other: AofMark): boolean =>
  Math.abs(bytes) <= errorOf(one, other) && mayBeOverhead(Math.abs(bytes));

/** Moves a replica's mark on from one probe of its primary to the next, by the commands that no AOF gets. */
export function markAtNextProbe<Mark extends AofMark>(
  mark: Mark,
  from: AofMark,
  to: AofMark,
): Mark | undefined {
  if (from.aofBytes === undefined || to.aofBytes === undefined || to.aofBytes < from.aofBytes)
    return undefined;
  return {
    ...mark,
    offset: mark.offset + Math.max(0, to.offset - from.offset - (to.aofBytes - from.aofBytes)),
  };
}

/** How often (ms) a slow drift between two AOFs is worth recording. */
const driftIntervalMs = 60_000;

/** True if the sizes in the probe `known`, which is `ageMs` older than `seen`, no longer fit the files. */
export function areSizesOutdated(known: LastSeen, seen: LastSeen, ageMs: number): boolean {
  if (seen.aofBytes === undefined) return false;
  if (known.aofBytes === undefined || seen.aofBytes < known.aofBytes) return true;
  const growth = seen.aofBytes - known.aofBytes;
  return (seen.replicaFiles ?? []).some((file) => {
    const before = known.replicaFiles?.find(({ runId }) => runId === file.runId);
    if (before === undefined) return ageMs >= driftIntervalMs || known.replicaFiles === undefined;
    const drift = Math.abs(growth - (file.aofBytes - before.aofBytes));
    // Redis 6.2 appends more for some commands than it replicates.
    if (drift <= 2 * (errorOf(known, before) + errorOf(seen, file))) return false;
    // A rewrite changes a size at once.
    return 10 * drift > growth || ageMs >= driftIntervalMs;
  });
}
