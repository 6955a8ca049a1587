/**
 * Estimates lost data across Redis restarts, where replication IDs prove nothing. The ledger lists the past
 * IDs. For an ID that began with a restart, its `restart` has the ID and offset before that restart, and the
 * bytes it lost. An estimate may choose a primary and report a loss, but must never allow a resync.
 */
import type { LineageEntry } from '../../crd/status/lineage-status.ts';
import type { LastSeen } from '../../crd/status.ts';
import { compare, extraBytesOf, hasReached, offsetsById } from './compare.ts';
import {
  entryOf,
  type History,
  isOnlyProtocol,
  type Ledger,
  noOffset,
  pingBytes,
  type Server,
} from './history.ts';

type Restart = NonNullable<LineageEntry['restart']>;
type Probe = History & Pick<LastSeen, 'keys' | 'idleFrom'>;
type Holder = History & Pick<LastSeen, 'keys'>;

/**
 * Estimates how many bytes of the data seen at `probe` the data set `holder` lacks; undefined if they are unrelated.
 */
export function missingBytes(ledger: Ledger, probe: Probe, holder: Holder): number | undefined {
  return areEmpty(probe, holder) ? 0 : missingByHistory(ledger, probe, holder);
}

const areEmpty = (probe: Probe, holder: Holder): boolean => probe.keys === 0 && holder.keys === 0;

/**
 * Compares offsets. If the IDs are unrelated, it steps back over each restart behind `holder`, adding what that lost.
 */
function missingByHistory(ledger: Ledger, probe: Probe, holder: Holder): number | undefined {
  const relation = compare(ledger, probe, holder);
  if (relation.kind !== 'unknown') return withoutPings(probe, extraBytesOf(relation));
  const estimates = restartsBehind(ledger, holder).flatMap((restart) => {
    const otherRestarts = ledger.map((entry) =>
      entry.restart === restart ? { ...entry, restart: undefined } : entry,
    );
    const before = missingByHistory(otherRestarts, probe, restart);
    if (before === undefined) return [];
    const hadAll = areEmpty(probe, restart) || isOnlyProtocol(before, 1);
    return [(hadAll ? 0 : before) + restart.lostBytes];
  });
  return estimates.length === 0 ? undefined : Math.min(...estimates);
}

/** Returns the restarts that began the position's replication ID, or any ID whose writes it has. */
export function restartsBehind(ledger: Ledger, history: History): Restart[] {
  const offsets = offsetsById(ledger, history);
  return ledger.flatMap(({ replicationId, restart }) =>
    restart !== undefined && offsets.has(replicationId) ? [restart] : [],
  );
}

/**
 * Whether that replication ID had ended before that of `history` began, by a promotion or by any number of restarts.
 */
export function isEarlier(ledger: Ledger, replicationId: string, history: History): boolean {
  const ancestors = new Set<History>([history]);
  for (const one of ancestors) for (const restart of restartsBehind(ledger, one)) ancestors.add(restart);
  return (
    replicationId !== history.replicationId &&
    [...ancestors].some((one) => offsetsById(ledger, one).has(replicationId))
  );
}

/**
 * Returns 0 if the probe's last `bytes` are only PINGs: all after `idleFrom`, the offset where writes ended, and
 * perhaps one before. No write is as short as one PING, but a write may be as long as two.
 */
export function withoutPings({ offset, idleFrom = offset }: Probe, bytes: number): number {
  if (offset === noOffset) return 0;
  const missingBeforeIdle = bytes - (offset - idleFrom);
  return missingBeforeIdle <= 0 || missingBeforeIdle === pingBytes ? 0 : bytes;
}

/** Adds to a position where its writes ended, if one of the `probes` saw only PINGs from there up to the position. */
export function withKnownIdle<Position extends Probe>(
  position: Position,
  probes: readonly Probe[],
): Position {
  const { idleFrom: own = position.offset } = position;
  const idle = probes.find((probe) => hasReached(probe, position) && (probe.idleFrom ?? own) < own);
  return idle === undefined ? position : { ...position, idleFrom: idle.idleFrom };
}

export interface AofContext {
  readonly ledger: Ledger;
  /** The primary's last probe in status, which may be hours old. */
  readonly recorded?: LastSeen | undefined;
  readonly now: number;
  /** Converts a time in status to the clock of `now`. Default: `Date.parse`. */
  readonly instantOf?: (time: string) => number;
}

/**
 * Returns how many bytes a restarted primary's AOF has beyond the writes that the replica received: negative if its
 * tail is lost, undefined if unknown. An AOF grows by as much as the replicas receive. This is no proof, since a file
 * of the expected size may lack data. `maxLoadedBytes`: what later probes show of the size that it loaded.
 */
export function appendOnlySurplus(
  { ledger, recorded, now, instantOf = Date.parse }: AofContext,
  primary: History,
  replica: Server,
  maxLoadedBytes = Number.POSITIVE_INFINITY,
): number | undefined {
  const restart = restartFrom(ledger, primary, replica);
  if (restart?.aofBytes === undefined) return undefined;
  const before = entryOf(ledger, restart.replicationId)?.last ?? recorded;
  const isKnown = before?.replicationId === restart.replicationId;
  const loadedBytes = Math.min(restart.aofBytes, maxLoadedBytes);
  return isKnown ? surplus(before, loadedBytes, replica, now - instantOf(before.time)) : undefined;
}

/**
 * Walks back through the primary's restarts to the one that ended the replica's ID, or an ID that has all of its data.
 * undefined if a later one lost data.
 */
function restartFrom(ledger: Ledger, primary: History, replica: Server): LineageEntry['restart'] {
  let history = primary;
  for (const _ of ledger) {
    const [restart] = restartsBehind(ledger, history);
    if (restart === undefined || offsetUnder(replica, restart.replicationId) !== undefined) return restart;
    if (compare(ledger, replica, restart).kind === 'behind') return restart;
    if (restart.lostBytes > 0) break;
    history = restart;
  }
  return undefined;
}

/** The offset up to which the server has that replication ID. Writes accepted after a manual promotion do not count. */
function offsetUnder(
  { replicationId, offset, previousReplicationId, previousEndOffset = 1 }: Server,
  id: string,
): number | undefined {
  if (replicationId === id) return offset;
  return previousReplicationId === id ? previousEndOffset - 1 : undefined;
}

/** Returns the growth of the primary's AOF since the probe `before`, minus the writes that the replica received. */
function surplus(before: LastSeen, loadedBytes: number, replica: Server, ageMs: number): number | undefined {
  if (before.aofBytes === undefined) return undefined;
  const growthBytes = loadedBytes - before.aofBytes;
  if (growthBytes < 0) return growthBytes;
  const replicaOffset = offsetUnder(replica, before.replicationId);
  // The replica's data is from before a clean restart, so it has received nothing of this replication ID.
  if (replicaOffset === undefined) return before.offset + growthBytes;
  const written = writtenSince(before, replica);
  if (written !== undefined) return growthBytes - written;
  const notInFile = replicaOffset - before.offset - growthBytes;
  // safeguard: aof-tail
  return isOnlyProtocol(notInFile, linkedSeconds(replica, ageMs)) ? 0 : -notInFile;
}

/** Returns the exact size of the writes since `before`, from the replica's own AOF, which contains no PINGs. */
function writtenSince(before: LastSeen, replica: Server): number | undefined {
  const { runId, role, aofBytes, aofBaseBytes } = replica;
  const file = before.replicaFiles?.find((one) => one.runId === runId && one.aofBaseBytes === aofBaseBytes);
  if (file === undefined || role !== 'replica' || aofBytes === undefined || aofBytes < file.aofBytes)
    return undefined;
  // The AOFs held the same writes at `before` only if the offsets were at most a PING apart: no write is that short.
  return Math.abs(before.offset - file.offset) <= pingBytes ? aofBytes - file.aofBytes : undefined;
}

/** For how long since a probe of this age the replica can have received PINGs. A dead primary sends none. */
function linkedSeconds(replica: Server, ageMs: number): number {
  const downSeconds = replica.role === 'replica' ? (replica.linkDownSeconds ?? 0) : 0;
  return Math.max(0, ageMs / 1000 - downSeconds);
}
