/** Judges whether a server has the writes that it should have, and counts the bytes that a change of primary lost. */
import type { LastSeen } from '../../crd/status.ts';
import { compare, extraBytesOf } from './compare.ts';
import { isEarlier, missingBytes, restartsBehind } from './estimate.ts';
import { type Counts, mayHaveAppendedExpiry, writtenSinceStart } from './expiry-estimate.ts';
import { branchOf, entryOf, type History, hasNoPosition, type Ledger, type Server } from './history.ts';
import { allBytesOf, hasLostMostKeys } from './restart.ts';
import type { Run } from './run.ts';

export interface Verdict {
  readonly kind: 'whole' | 'lacksWrites' | 'unknown';
  /** A lower bound for the missing bytes. */
  readonly bytes: number;
  /** The evidence. Only `history` (IDs and offsets) is proof. File sizes and key counts cannot rule a loss out. */
  readonly by: 'history' | 'files' | 'keys';
}

type DataSet = History & Counts & Pick<LastSeen, 'aofBytes' | 'idleFrom'>;

/** Checks whether `server` has the writes of `expected`: by replication ID if possible, else by an estimate. */
export function verdictOn(ledger: Ledger, server: DataSet, expected: DataSet): Verdict {
  const missing = missingBytes(ledger, expected, server);
  const bytes = missing ?? (hasLostMostKeys(expected, server) ? allBytesOf(expected) : 0);
  if (compare(ledger, expected, server).kind !== 'unknown')
    return { kind: bytes > 0 ? 'lacksWrites' : 'whole', bytes, by: 'history' };
  return { kind: bytes > 0 ? 'lacksWrites' : 'unknown', bytes, by: missing === undefined ? 'keys' : 'files' };
}

/** True if an estimated loss may be false: the server was last probed behind, but may have caught up before it restarted. */
export function mayHaveCaughtUp(ledger: Ledger, server: DataSet, expected: DataSet): boolean {
  const { kind, by } = verdictOn(ledger, server, expected);
  if (kind !== 'lacksWrites' || by !== 'files') return false;
  return restartsBehind(ledger, server).every(
    ({ lostBytes, keys = 0 }) => lostBytes === 0 && keys >= (expected.keys ?? 0),
  );
}

/** The writes of an old primary that its successor is known to lack. */
export interface Loss {
  readonly bytes: number;
  /** False if the old process may have accepted more writes that no probe saw. */
  readonly isExact: boolean;
}

export interface OldPrimary {
  readonly lastSeen: LastSeen;
  /** Its Redis, if that answers again and has not copied the successor. */
  readonly returned?: Server | undefined;
  readonly run?: Run | undefined;
}

/** Counts what `successor` lacks of the old primary's last probe and, if that node is back, of its files and new writes. */
export function lossOf(ledger: Ledger, successor: DataSet, { lastSeen, returned, run }: OldPrimary): Loss {
  const bytesLacking = (data: DataSet): number =>
    mayHaveCaughtUp(ledger, successor, data) ? 0 : (missingBytes(ledger, data, successor) ?? 0);
  if (returned === undefined) return { bytes: bytesLacking(lastSeen), isExact: false };
  if (returned.replicationId === lastSeen.replicationId) {
    // A Redis that restarts as a replica keeps the ID of its RDB, as if it had never died.
    const isExact = returned.role === 'primary' && verdictOn(ledger, successor, returned).by === 'history';
    return { bytes: Math.max(bytesLacking(lastSeen), bytesLacking(returned)), isExact };
  }
  // The node is back under another ID. The loss is what its old process had, by the last probe or by the RDB that it left,
  // plus what the new process has accepted. The growth of its AOF covers both processes, so the greater figure counts.
  const { replicationId = returned.replicationId, offset } = branchOf(returned);
  // A replica continues the replication ID of its RDB, which the ledger may know although no probe saw it.
  const lostAsReplica =
    returned.role === 'replica' &&
    !hasNoPosition(returned) &&
    entryOf(ledger, replicationId)?.parent?.replicationId === lastSeen.replicationId
      ? extraBytesOf(compare(ledger, returned, successor))
      : 0;
  // What the successor lacks of an earlier replication ID was lost in an earlier event.
  const lostInRdb =
    returned.previousReplicationId === undefined || isEarlier(ledger, replicationId, lastSeen)
      ? lostAsReplica
      : bytesLacking({ replicationId, offset, keys: returned.keys });
  const ofBothProcesses = Math.max(bytesLacking(lastSeen), lostInRdb) + writtenSinceStart(returned, run);
  return { bytes: Math.max(ofBothProcesses, bytesLacking(advanceByAof(lastSeen, returned))), isExact: false };
}

/** Returns the last probe, advanced by the AOF's growth since. Growth that expired keys may explain is not counted. */
function advanceByAof(lastSeen: LastSeen, returned: Server): DataSet {
  const { aofBytes = 0 } = returned;
  const { offset, aofBytes: before = aofBytes } = lastSeen;
  if (aofBytes <= before || mayHaveAppendedExpiry(lastSeen, returned)) return lastSeen;
  return { ...lastSeen, offset: offset + aofBytes - before, idleFrom: undefined };
}
