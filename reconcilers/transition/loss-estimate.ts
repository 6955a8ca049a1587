import type { LastSeen, Transition } from '../../crd/status.ts';
import type { NodeFacts } from '../facts/group-facts.ts';
import { shortestMeasureMs } from '../facts/last-seen.ts';
import { maxLagSeconds } from '../fencing/isolated-writes.ts';
import { compare, extraBytesOf, isShortOf } from '../lineage/compare.ts';
import { missingBytes } from '../lineage/estimate.ts';
import type { History, Ledger } from '../lineage/history.ts';
import { branchOf, hasNoPosition, isOnlyProtocol, noLedger } from '../lineage/history.ts';
import { Reason } from '../reasons.ts';

/** The part of an old primary's stream that the new primary never got. */
export interface LostBytes {
  readonly bytes: number;
  /** False: the old process died with its count, so there may be more. */
  readonly exact: boolean;
}

type WithFile = History & Pick<LastSeen, 'aofBytes' | 'idleFrom'>;

/**
 * Bytes that the old primary accepted and the new one never got. Exact if the old process is still alive. Otherwise counted
 * from the position where it was last seen, plus the growth of its append-only file since. The file contains no PINGs, but
 * the stream does, so that result is a lower bound.
 */
export function lostBytes(
  ledger: Ledger,
  lastSeen: WithFile,
  current: History,
  returned?: WithFile,
): LostBytes {
  const sameProcess = returned?.replicationId === lastSeen.replicationId;
  // Includes the previous history: the new primary may have branched off there, before the old one became primary.
  const offset = grownOffset(lastSeen, returned);
  const idleFrom = offset === lastSeen.offset ? lastSeen.idleFrom : undefined;
  const seen = missingBytes(ledger, { ...lastSeen, offset, idleFrom }, current) ?? 0;
  const own = returned === undefined ? undefined : compare(noLedger, returned, current);
  const bytes = Math.max(seen, own === undefined ? 0 : extraBytesOf(own));
  return { bytes, exact: sameProcess && own !== undefined && own.kind !== 'unknown' };
}

function grownOffset({ offset, aofBytes: before }: WithFile, returned: WithFile | undefined): number {
  const after = returned?.aofBytes;
  // A smaller file was rewritten meanwhile: its size says nothing.
  return before === undefined || after === undefined || after < before ? offset : offset + after - before;
}

/**
 * The losses of a change of primary, before the old primary is back. If its process is dead, this is an estimate: the data
 * that it was seen with and that the new primary lacks, plus the writes that it may have accepted after that, at its last
 * measured speed. The estimate is rather too high than too low, unless clients wrote faster at the end: a false alarm is
 * better than a loss that nobody mentions. undefined when the old primary was never seen.
 */
export function estimateLoss(ledger: Ledger, open: Ended, current: History): LostBytes | undefined {
  if (open.lastSeen === undefined) return undefined;
  const lost = lostBytes(ledger, open.lastSeen, current);
  // safeguard: exact-loss
  if (lost.exact) return lost;
  const isHidden = hidesWhatItLacks(ledger, open, current);
  if (!isHidden && diedIdle(open, current)) return lost;
  const pace = Math.max(open.lastSeen.bytesPerSecond ?? 0, paceSince(open, current));
  const seconds = Math.max(unseenSeconds(open), isHidden ? demotedSeconds : 0);
  // safeguard: estimated-loss
  return { bytes: lost.bytes + Math.ceil(pace * seconds), exact: false };
}

/**
 * Whether the process ended while it was idle: neither the last probe nor its replica saw a write. A dying process still
 * sends its replica what it has acknowledged, so an earlier write rate says nothing then.
 */
function diedIdle({ cause, startTime, lastSeen, unreplicatedSeconds = 0 }: Ended, current: History): boolean {
  if (lastSeen?.idleFrom === undefined || mayWriteOn(cause) || unreplicatedSeconds > heardSeconds)
    return false;
  const seconds = (Date.parse(startTime) - Date.parse(lastSeen.time)) / 1000;
  return isOnlyProtocol(receivedSince(lastSeen, current), seconds);
}

/** The bytes of the old primary's stream that the new one got after the last probe of the old one. */
function receivedSince({ replicationId, offset }: LastSeen, current: History): number {
  const branch = branchOf(current);
  return branch.replicationId === replicationId ? Math.max(0, branch.offset - offset) : 0;
}

/** How long (s) a person may have waited too little for the replicas before demoting the primary. */
const demotedSeconds = 1;

/**
 * Somebody demoted the old primary by hand, and the node that was promoted instead has died since: its history would show what
 * it lacked, and the new primary knows only that one.
 */
function hidesWhatItLacks(ledger: Ledger, { cause, lastSeen }: Ended, current: History): boolean {
  return (
    cause === Reason.PrimaryDemoted &&
    lastSeen !== undefined &&
    missingBytes(ledger, lastSeen, current) === undefined
  );
}

/** The change that ended the old primary. */
type Ended = Pick<Transition, 'cause' | 'startTime' | 'lastSeen' | 'unreplicatedSeconds'>;

/** How long (s) an isolated primary accepts writes: min-replicas-max-lag, and a second for its cron. */
const longestSeconds = maxLagSeconds + 1;

/**
 * For each cause: seconds of writes that the replicas may lack. A clean stop waits for them (redis.conf: shutdown-timeout), and
 * a killed process feeds them until it ends.
 */
const fedSeconds: Readonly<Record<string, number>> = {
  [Reason.PrimaryStopped]: 0,
  [Reason.PrimaryDemoted]: 0,
  [Reason.PrimaryProcessDead]: 1,
  [Reason.PrimaryRestartedStale]: 1,
};

/** How long the old primary may have accepted writes that neither we nor its replicas saw. */
function unseenSeconds({ cause, startTime, lastSeen, unreplicatedSeconds }: Ended): number {
  const fed = fedSeconds[cause] ?? longestSeconds;
  if (unreplicatedSeconds !== undefined) return Math.max(fed, unreplicatedSeconds);
  if (lastSeen === undefined || fed === 0) return fed;
  // If the process was cut off before it was killed, its replicas got nothing since we last saw it.
  const elapsed = (Date.parse(startTime) - Date.parse(lastSeen.time)) / 1_000;
  const longest = lastSeen.refusesAlone === true ? longestSeconds : Number.POSITIVE_INFINITY;
  return Math.min(Math.max(fed, elapsed), longest);
}

/** Whether the old primary may have taken writes after the change began, until something ended it. */
export function mayWriteOn(cause: string): boolean {
  return fedSeconds[cause] === undefined;
}

/** Write speed (bytes/s) between the last sight of the old primary and the change, from the data that the new one still got. */
function paceSince({ lastSeen, startTime }: Ended, current: History): number {
  if (lastSeen === undefined) return 0;
  const grown = receivedSince(lastSeen, current);
  const elapsedMs = Date.parse(startTime) - Date.parse(lastSeen.time);
  return (grown * 1000) / Math.max(elapsedMs, shortestMeasureMs);
}

/**
 * Counts the losses again from the data of the old primary, which is back. If its Redis was restarted, the new process may
 * have accepted writes too. Those are lost in addition to the ones of the dead process.
 */
export function recountLoss(
  ledger: Ledger,
  last: Ended,
  current: History,
  returned: Returned,
): Recount | undefined {
  if (last.lastSeen === undefined) return undefined;
  const counted = lostBytes(ledger, last.lastSeen, current, returned);
  if (savedAllThatWasHeard(last, current, returned))
    return { ...counted, exact: false, replacesEstimate: true };
  // A Redis that restarts as a replica keeps the id in its snapshot, as if it had never died. A primary gets a new id.
  const lost = { ...counted, exact: counted.exact && returned.role === 'primary' };
  if (lost.exact || returned.replicationId === last.lastSeen.replicationId) return lost;
  const since = ownBytes(returned, current);
  const before = estimateLoss(ledger, last, current)?.bytes ?? 0;
  return { bytes: Math.max(lost.bytes, before + since), exact: false };
}

export interface Recount extends LostBytes {
  /** It counts in place of a greater estimate. */
  readonly replacesEstimate?: true;
}

/** How long (s) nobody may have heard a primary whose last save counts as all that it had. */
const heardSeconds = 2;

/**
 * The old primary saved its data up to the very byte where the new one took over, as an orderly shutdown does. While it is
 * heard, a byte goes to its replicas at least every second. So it accepted next to nothing between that save and its end.
 */
function savedAllThatWasHeard(last: Ended, current: History, returned: Returned): boolean {
  const { replicationId, previousReplicationId: id, previousEndOffset: end } = returned;
  // A server that started as a replica keeps the id of its data, and does not show where it began.
  const isSame =
    id === last.lastSeen?.replicationId && id === current.previousReplicationId && id !== replicationId;
  const wasHeard = last.unreplicatedSeconds !== undefined && last.unreplicatedSeconds <= heardSeconds;
  const hadMore = last.lastSeen !== undefined && isShortOf(branchOf(returned), last.lastSeen);
  return isSame && end === current.previousEndOffset && wasHeard && !hadMore;
}

/** Bytes that the returned process accepted since it left the new primary's history or, if unrelated, since its start. */
export function ownBytes(returned: Returned, current: History): number {
  const own = compare(noLedger, returned, current);
  return own.kind === 'unknown'
    ? (returned.writtenBytes ?? returned.offset - ((returned.previousEndOffset ?? 1) - 1))
    : extraBytesOf(own);
}

type Returned = History & {
  readonly role: 'primary' | 'replica';
  readonly aofBytes?: number | undefined;
  /** What clients have written to it since its start, where its history does not show that. */
  readonly writtenBytes?: number | undefined;
};

export function returnedOf({ data, memory: { run } }: NodeFacts): Returned | undefined {
  if (data === undefined) return undefined;
  const isUnwritten = data.role === 'replica' && (data.aofBytes !== undefined || data.keys === 0);
  if (isUnwritten || hasNoPosition(data)) return { ...data, writtenBytes: 0 };
  if (run?.startOffset === undefined || run.written === undefined) return data;
  return { ...data, writtenBytes: Math.max(0, run.written.offset - run.startOffset) };
}
