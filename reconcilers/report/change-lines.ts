import type { FailedAttempt, Status, Transition, TransitionRecord } from '../../crd/status.ts';
import { say } from '../facts/advice.ts';
import { understudy } from '../facts/operator-command.ts';
import { isSameSnapshot, keptId } from '../facts/replication/kept-copies.ts';
import type { Situation } from '../facts/situation.ts';
import type { Advice } from '../reasons.ts';
import { waitsForPerson } from '../transition/failed-attempt.ts';
import { formatAge, formatBytes, formatCount, formatSeconds, formatTime } from './quantities.ts';

/** The change of primary in progress, and its age. `now` in ms. */
export function inProgressLine(open: Transition, now: number): string {
  return `${open.kind} ${route(open)} (${open.cause}), epoch ${open.epoch}, started ${formatAge(open.startTime, now)} ago`;
}

export function attemptLines(
  attempt: FailedAttempt,
  situation: Pick<Situation, 'now' | 'commandOptions'>,
): Advice[] {
  const { now } = situation;
  const times = attempt.count === 1 ? '' : ` (attempt ${attempt.count})`;
  const due = waitsForPerson(attempt)
    ? say`To try again, run: ${understudy(situation, 'switchover', attempt.to)}`
    : Date.parse(attempt.retryTime) > now
      ? `Next attempt at ${formatTime(attempt.retryTime)}`
      : 'The next attempt is due';
  return [
    say`Switchover to ${attempt.to}${times}, ${formatAge(attempt.time, now)} ago. ${due}`,
    say`${attempt.reason}: ${attempt}`,
  ];
}

/** How long clients may still use the old password. */
export function passwordLine(
  { startTime, formerUntil }: NonNullable<Status['passwordRotation']>,
  { now, ...target }: Pick<Situation, 'now' | 'commandOptions'>,
): Advice | string {
  return formerUntil === undefined
    ? `Started ${formatAge(startTime, now)} ago. The old password works too, until every node uses the new one`
    : say`The old password works too, until ${formatTime(formerUntil)}. To end that now, run: ${understudy(target, 'rotate-password', '--finish')}`;
}

/** A finished change of primary in full: its kind, its cost, its losses. */
export function lastChangeLines(record: TransitionRecord, now: number): string[] {
  const head = `${record.kind} ${route(record)} (${record.cause}), epoch ${record.epoch}, ${formatAge(record.completionTime, now)} ago (${formatTime(record.completionTime)})`;
  return [head, costText(record), ...lossTexts(record)].filter((line) => line !== '');
}

/** A finished change in one line. */
export function historyLine(record: TransitionRecord): string {
  const lost = record.lostBytes === undefined || record.lostBytes === 0 ? '' : `, ${lostText(record)}`;
  const gap =
    record.writeGapSeconds === undefined ? '' : `, no writes for ${formatSeconds(record.writeGapSeconds)}`;
  return `${formatTime(record.completionTime)}  ${record.kind} ${route(record)} (${record.cause})${gap}${lost}`;
}

function route({ from, to }: { from?: string | undefined; to: string }): string {
  return from === undefined ? `to ${to}` : `${from} → ${to}`;
}

/** How long each part took. */
function costText(record: TransitionRecord): string {
  const parts: readonly (readonly [string, number | undefined])[] = [
    ['no writes for', record.writeGapSeconds],
    ['detection', record.detectSeconds],
    ['fencing', record.fenceSeconds],
    ['promotion', record.promoteSeconds],
    ['programs started after', record.unitsSeconds],
  ];
  return parts
    .filter(([, seconds]) => seconds !== undefined)
    .map(([name, seconds]) => `${name} ${formatSeconds(seconds ?? 0)}`)
    .join(', ');
}

/** What was lost, and where a copy of it is. */
export function lossTexts(record: TransitionRecord): string[] {
  const isUnknown = record.lostBytes === undefined && record.kind === 'Failover';
  const unknown = isUnknown
    ? ['it is not known how many writes were lost: no controller saw what the old primary wrote last']
    : [];
  const lines = record.lostBytes === undefined ? unknown : [lostText(record)];
  if (record.preserved === undefined) return lines;
  const size = record.preservedBytes === undefined ? '' : ` (${formatBytes(record.preservedBytes)})`;
  return [...lines, `a snapshot of the old primary is kept at ${record.preserved}${size}`];
}

function lostText({ kind, lostBytes = 0, lostBytesExact, lostKeys }: TransitionRecord): string {
  if (lostBytes === 0) return lostBytesExact === false ? 'nothing known to be lost' : 'nothing lost';
  const bytes = `${formatCount(lostBytes)} bytes of writes`;
  // Counted up to where the old primary was last seen. It may have written more after that.
  if (kind === 'Adoption')
    return lostKeys === undefined
      ? `at least ${bytes} lost`
      : `about ${formatCount(lostKeys)} keys lost (at least ${bytes})`;
  return lostBytesExact === false ? `up to about ${bytes} may be lost (estimate)` : `${bytes} lost`;
}

/** The snapshots that hosts have deleted for lack of disk space between two records of status, with a message per node. */
export function prunedSnapshots(
  { preserved: before = [] }: Status,
  { preserved: after = [] }: Status,
): readonly { readonly node: string; readonly message: string }[] {
  const gone = before.filter((old) => old.pruning === true && !after.some((one) => isSameSnapshot(one, old)));
  return [...new Set(gone.map(({ node }) => node))].map((node) => {
    const own = gone.filter((snapshot) => snapshot.node === node);
    const names = own.map((snapshot) => `${keptId(snapshot)} (${formatBytes(snapshot.bytes)})`);
    const place = own[0]?.onController === true ? 'the controller' : node;
    const message = `The disk of ${place} ran short. To keep room there, the oldest preserved snapshots of ${node} were deleted, with any writes that only they had: ${names.join(', ')}.`;
    return { node, message };
  });
}
