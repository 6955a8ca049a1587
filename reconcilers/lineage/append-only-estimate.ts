import type { LineageEntry } from '../../crd/lineage-status.ts';
import type { LastSeen } from '../../crd/status.ts';
import { restartsBehind } from './estimate.ts';
import { type History, isOnlyProtocol, pingBytes, type Server } from './history.ts';
import { entryOf, type Ledger } from './ledger.ts';

interface Known {
  readonly ledger: Ledger;
  /** The probe of the primary in status. */
  readonly recorded?: LastSeen | undefined;
  readonly now: number;
}

/**
 * Bytes in the primary's file beyond the writes that the replica received: negative if its tail is lost, undefined if the two
 * cannot be compared. Between two probes the file grows by as much as the replicas receive. This proves nothing, since a file
 * of the expected size may lack data.
 */
export function appendOnlySurplus(
  { ledger, recorded, now }: Known,
  primary: History,
  replica: Server,
): number | undefined {
  const restart = restartFrom(ledger, primary, replica);
  if (restart?.aofBytes === undefined) return undefined;
  const before = entryOf(ledger, restart.replicationId)?.last ?? recorded;
  const isKnown = before?.replicationId === restart.replicationId;
  return isKnown ? surplus(before, restart.aofBytes, replica, now) : undefined;
}

/** The restart that ended the replica's history, unless a later one has lost data. */
function restartFrom(ledger: Ledger, primary: History, replica: Server): LineageEntry['restart'] {
  let history = primary;
  for (const _ of ledger) {
    const [restart] = restartsBehind(ledger, history);
    if (restart === undefined || heldOf(replica, restart.replicationId) !== undefined) return restart;
    if (restart.lostBytes > 0) break;
    history = restart;
  }
  return undefined;
}

/** The offset up to which the server has that history. Writes that it accepted after a promotion by hand do not count. */
function heldOf(
  { replicationId, offset, previousReplicationId, previousEndOffset = 1 }: Server,
  history: string,
): number | undefined {
  if (replicationId === history) return offset;
  return previousReplicationId === history ? previousEndOffset - 1 : undefined;
}

/** By how much more the file has grown since `before` than the writes that the replica received. */
function surplus(before: LastSeen, returned: number, replica: Server, now: number): number | undefined {
  const held = heldOf(replica, before.replicationId);
  if (before.aofBytes === undefined || held === undefined) return undefined;
  const grown = returned - before.aofBytes;
  if (grown < 0) return grown;
  const written = writtenSince(before, replica);
  if (written !== undefined) return grown - written;
  const notInFile = held - before.offset - grown;
  // safeguard: aof-tail
  return isOnlyProtocol(notInFile, linkedSeconds(before, replica, now)) ? 0 : -notInFile;
}

/** The exact size of the writes since `before`, from the replica's own file. That holds no PINGs either. */
function writtenSince(before: LastSeen, replica: Server): number | undefined {
  const { runId, role, aofBytes, aofBaseBytes } = replica;
  const file = before.replicaFiles?.find((one) => one.runId === runId && one.aofBaseBytes === aofBaseBytes);
  if (file === undefined || role !== 'replica' || aofBytes === undefined || aofBytes < file.aofBytes)
    return undefined;
  // No write is as short as a PING, so both files held the same writes then.
  return Math.abs(before.offset - file.offset) <= pingBytes ? aofBytes - file.aofBytes : undefined;
}

/** For how long after `before` the replica can have received PINGs. A dead primary sends none. */
function linkedSeconds({ time }: LastSeen, replica: Server, now: number): number {
  const down = replica.role === 'replica' ? (replica.linkDownSeconds ?? 0) : 0;
  return Math.max(0, (now - Date.parse(time)) / 1000 - down);
}
