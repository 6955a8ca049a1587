import type { Transition } from '../../crd/status.ts';
import { shortestMeasureMs } from '../facts/pace.ts';
import { maxLagSeconds } from '../fencing/isolated-writes.ts';
import { compare, extraBytesOf } from '../lineage/compare.ts';
import type { History } from '../lineage/history.ts';
import { noLedger } from '../lineage/ledger.ts';
import { Reason } from '../reasons.ts';
import { type LostBytes, lostBytes } from './lost-bytes.ts';

/**
 * The losses of a change of primary, before the old primary is back. If its process is dead, this is an estimate: the data
 * that it was seen with and that the new primary lacks, plus the writes that it may have accepted after that, at its last
 * measured speed. The estimate is rather too high than too low, unless clients wrote faster at the end: a false alarm is
 * better than a loss that nobody mentions. undefined when the old primary was never seen.
 */
export function estimateLoss(open: Ended, current: History): LostBytes | undefined {
  if (open.lastSeen === undefined) return undefined;
  const lost = lostBytes(open.lastSeen, current);
  // safeguard: exact-loss
  if (lost.exact) return lost;
  const pace = Math.max(open.lastSeen.bytesPerSecond ?? 0, paceSince(open, current));
  const seconds = Math.max(unseenSeconds(open), hidesWhatItLacks(open, current) ? demotedSeconds : 0);
  // safeguard: estimated-loss
  return { bytes: lost.bytes + Math.ceil(pace * seconds), exact: false };
}

/** How long (s) a person may have waited too little for the replicas before demoting the primary. */
const demotedSeconds = 1;

/**
 * Somebody demoted the old primary by hand, and the node that was promoted instead has died since: its history would show what
 * it lacked, and the new primary knows only that one.
 */
function hidesWhatItLacks({ cause, lastSeen }: Ended, current: History): boolean {
  return (
    cause === Reason.PrimaryDemoted &&
    lastSeen !== undefined &&
    compare(noLedger, lastSeen, current).kind === 'unknown'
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
  const continues = lastSeen !== undefined && current.previousReplicationId === lastSeen.replicationId;
  if (!continues || current.previousEndOffset === undefined) return 0;
  const grown = Math.max(0, current.previousEndOffset - 1 - lastSeen.offset);
  const elapsedMs = Date.parse(startTime) - Date.parse(lastSeen.time);
  return (grown * 1000) / Math.max(elapsedMs, shortestMeasureMs);
}

/**
 * Counts the losses again from the data of the old primary, which is back. If its Redis was restarted, the new process may
 * have accepted writes too. Those are lost in addition to the ones of the dead process.
 */
export function recountLoss(last: Ended, current: History, returned: Returned): Recount | undefined {
  if (last.lastSeen === undefined) return undefined;
  const counted = lostBytes(last.lastSeen, current, returned);
  if (savedAllThatWasHeard(last, current, returned))
    return { ...counted, exact: false, replacesEstimate: true };
  // A Redis that restarts as a replica keeps the id in its snapshot, as if it had never died. A primary gets a new id.
  const lost = { ...counted, exact: counted.exact && returned.role === 'primary' };
  if (lost.exact || returned.replicationId === last.lastSeen.replicationId) return lost;
  const since = ownBytes(returned, current);
  const before = estimateLoss(last, current)?.bytes ?? 0;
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
  const hadMore = (last.lastSeen?.offset ?? 0) >= (end ?? 0);
  return isSame && end === current.previousEndOffset && wasHeard && !hadMore;
}

/** Bytes that the returned process accepted since it left the new primary's history or, if unrelated, since its start. */
export function ownBytes(returned: History, current: History): number {
  const own = compare(noLedger, returned, current);
  return own.kind === 'unknown'
    ? returned.offset - ((returned.previousEndOffset ?? 1) - 1)
    : extraBytesOf(own);
}

type Returned = History & { readonly role: 'primary' | 'replica'; readonly aofBytes?: number | undefined };
