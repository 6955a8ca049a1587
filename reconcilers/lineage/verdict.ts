/** Judges whether a server has the writes that it should have, and counts the bytes that a change of primary lost. */
import type { LastSeen } from '../../crd/status.ts';
import { aofBytesWithoutExpiry } from './aof-size.ts';
import { compare, extraBytesOf } from './compare.ts';
import { isEarlier, missingBytes, restartsBehind, withKnownIdle, withoutPings } from './estimate.ts';
import { type Counts, mayHaveAppendedExpiry, writtenSinceStart } from './expiry-estimate.ts';
import { branchOf, entryOf, type History, hasNoPosition, type Ledger, type Server } from './history.ts';
import { allBytesOf, hasLostMostKeys } from './restart.ts';
import type { Run } from './run.ts';

export interface Verdict {
  /** `whole`: the server provably has every write. `unknown`: no loss shows, but nothing rules one out. */
  readonly kind: 'whole' | 'lacksWrites' | 'unknown';
  /** A lower bound for the missing bytes. */
  readonly bytes: number;
  /**
   * The evidence: IDs and offsets, a restart's estimate (restart.ts), or key counts. Only `history` rules a loss out.
   */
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

/**
 * Like `verdictOn`, to count a loss. If the IDs are unrelated and the key counts show no loss, the bytes beyond
 * `assumedOffset` count as lost. The other `probes` may show that the last bytes of `expected` were only PINGs.
 */
export function verdictWithAssumedOffset(
  ledger: Ledger,
  server: DataSet,
  expected: DataSet,
  { assumedOffset, probes }: { readonly assumedOffset: number; readonly probes: readonly DataSet[] },
): Verdict {
  const position = withKnownIdle(expected, probes);
  const verdict = verdictOn(ledger, server, position);
  if (verdict.kind === 'lacksWrites' && verdict.by === 'history') {
    const bytes = missingBytes(withoutAofProofs(ledger), position, server) ?? verdict.bytes;
    return bytes < verdict.bytes
      ? { kind: bytes > 0 ? 'lacksWrites' : 'unknown', bytes, by: 'files' }
      : verdict;
  }
  if (verdict.kind !== 'unknown' || verdict.by !== 'keys') return verdict;
  return { ...verdict, bytes: withoutPings(position, position.offset - assumedOffset) };
}

/**
 * Drops what was proved to be in the AOF that a restart loaded. Such a proof ends at a standby's offset, and says
 * nothing of the writes that this standby lacked.
 */
const withoutAofProofs = (ledger: Ledger): Ledger =>
  ledger.map((entry) => (entry.restart?.aofBytes === undefined ? entry : { ...entry, includes: [] }));

/** True if a restarted server's AOF is longer than at the probe `seen`, apart from the deletions of expired keys. */
export const hasAofGrown = (server: Server, seen: LastSeen): boolean =>
  (aofBytesWithoutExpiry(server) ?? 0) > (seen.aofBytes ?? Number.POSITIVE_INFINITY);

/** True if the only sign of a loss is that the server lagged at its last probe before a restart that lost nothing. */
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

/** Counts what a failover lost: by the old primary's last probe and, once it is back, by later writes that it shows. */
export function lossOf(ledger: Ledger, successor: DataSet, { lastSeen, returned, run }: OldPrimary): Loss {
  const bytesLacking = (data: DataSet): number =>
    mayHaveCaughtUp(ledger, successor, data) ? 0 : (missingBytes(ledger, data, successor) ?? 0);
  if (returned === undefined) return { bytes: bytesLacking(lastSeen), isExact: false };
  if (returned.replicationId === lastSeen.replicationId) {
    // Only a primary under the same ID is the old process, with all its writes. A restarted replica keeps its RDB's ID.
    const isExact = returned.role === 'primary' && verdictOn(ledger, successor, returned).by === 'history';
    return { bytes: Math.max(bytesLacking(lastSeen), bytesLacking(atLastWrite(returned, run))), isExact };
  }
  // The node is back under another ID. A primary that loaded an RDB has that file's ID and offset as its branch point.
  const { replicationId = returned.replicationId, offset } = branchOf(returned);
  // A replica keeps its RDB's ID, which no probe may have seen. Its writes count if that ID continues `lastSeen`.
  const lostAsReplica =
    returned.role === 'replica' &&
    !hasNoPosition(returned) &&
    entryOf(ledger, replicationId)?.parent?.replicationId === lastSeen.replicationId
      ? withoutPings(returned, extraBytesOf(compare(ledger, returned, successor)))
      : 0;
  // Ignore an RDB of an ID before that of `lastSeen`: what the successor lacks of it was lost in an earlier event.
  const lostInRdb =
    returned.previousReplicationId === undefined || isEarlier(ledger, replicationId, lastSeen)
      ? lostAsReplica
      : bytesLacking(withKnownIdle({ replicationId, offset, keys: returned.keys }, [lastSeen]));
  // The probe and the RDB show the same process, so the greater loss counts. Writes since the restart come on top.
  const ofBothProcesses = Math.max(bytesLacking(lastSeen), lostInRdb) + writtenSinceStart(returned, run);
  // The growth of the AOF measures the writes of both processes a second time, so it is not added to that sum.
  return { bytes: Math.max(ofBothProcesses, bytesLacking(advanceByAof(lastSeen, returned))), isExact: false };
}

/** Returns the server's data without the PINGs since its last write. An old primary sends them until it is demoted. */
function atLastWrite(server: Server, run: Run | undefined): DataSet {
  const isCurrent = run?.runId === server.runId && run.position?.offset === server.offset;
  return isCurrent && run.written !== undefined ? { ...server, offset: run.written.offset } : server;
}

/** Returns the last probe, advanced by the AOF's growth since. Growth that expired keys may explain is not counted. */
function advanceByAof(lastSeen: LastSeen, returned: Server): DataSet {
  const { aofBytes = 0 } = returned;
  const { offset, aofBytes: before = aofBytes } = lastSeen;
  if (aofBytes <= before || mayHaveAppendedExpiry(lastSeen, returned)) return lastSeen;
  return { ...lastSeen, offset: offset + aofBytes - before, idleFrom: undefined };
}
