import { commitText } from '../../../crd/git-source.ts';
import { forCount, plural } from '../../../crd/plural.ts';
import type { RolloutRecord, RolloutStep } from '../../../crd/requests/rollout-request.ts';
import type { DrillRecord } from '../../../crd/spec/drill-spec.ts';
import type {
  FailedAttempt,
  PreservedSnapshot,
  Status,
  Transition,
  TransitionRecord,
} from '../../../crd/status.ts';
import { say } from '../../../reconcilers/facts/advice.ts';
import { isTrue } from '../../../reconcilers/facts/condition-of.ts';
import { operatorCommand, understudy } from '../../../reconcilers/facts/operator-command.ts';
import { isDamagedFiles, keptId } from '../../../reconcilers/facts/replication/kept-copies.ts';
import {
  comparisonText,
  holdsLostWrites,
  isPending,
} from '../../../reconcilers/facts/replication/snapshot-comparisons.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import { type Advice, Reason } from '../../../reconcilers/reasons.ts';
import {
  changeSummary,
  describeChange,
  describeOutage,
  sentences,
} from '../../../reconcilers/report/change-lines.ts';
import {
  formatAge,
  formatAgo,
  formatBytes,
  formatSeconds,
  formatTime,
} from '../../../reconcilers/report/quantities.ts';
import { repairText } from '../../../reconcilers/report/timeline/repair-text.ts';
import { waitsForPerson } from '../../../reconcilers/transition/failed-attempt.ts';
import {
  freshWatchdogStops,
  isWatchdogStop,
  watchdogStopText,
} from '../../../reconcilers/transition/history.ts';
import type { GroupView } from './group-view.ts';

/** A titled section of the status output. The command line and the web UI show the same. */
export interface Section {
  readonly title: string;
  readonly lines: readonly (Advice | string)[];
}

export type RenderContext = Pick<Situation, 'now' | 'commandOptions'>;

/** How many changes before the last one are shown. */
const shownHistory = 5;

export const programSections = (recorded: Status): Section[] => [
  ...titled('Recently hung programs', hungLines(recorded)),
  ...titled('Recently failed programs', failedLines(recorded)),
];

const titled = (title: string, lines: Section['lines']): Section[] =>
  lines.length === 0 ? [] : [{ title, lines }];

/** Lists hangs even if a restart fixed them, since they may recur. */
function hungLines({ hungUnits = [] }: Status): string[] {
  const restarted = hungUnits.filter(({ restarts }) => restarts > 0);
  return restarted.map(({ name, since, restarts, moved }) => {
    const times = forCount(restarts, 'once', `${restarts} times`);
    return `${name}, no heartbeat since ${formatTime(since)}: restarted ${times}${moved === true ? ', then the primary moved' : ''}`;
  });
}

const failedLines = ({ hungUnits = [] }: Status): string[] =>
  hungUnits
    .filter(({ restarts, moved }) => restarts === 0 && moved === true)
    .map(({ name, since }) => `${name}, failing from ${formatTime(since)}: the primary moved`);

function drillLines({ drills }: Status, now: number): string[] {
  const { open, last } = drills ?? {};
  return [
    ...(open === undefined ? [] : [`Running for ${formatAge(open.startTime, now)}: ${open.kind}`]),
    ...(last === undefined
      ? []
      : [
          `${last.outcome} on ${formatTime(last.completionTime)}: ${last.kind}. ${last.message}${clientText(last)}`,
        ]),
  ];
}

function clientText({ clientGapSeconds: gap, lostWrites }: DrillRecord): string {
  if (gap === undefined) return '';
  const lost = lostWrites === undefined ? '' : `; lost writes: ${lostWrites}`;
  return ` Client downtime: ${formatSeconds(gap)}${lost}.`;
}

const shownSnapshots = 5;

/** Continues a line about a snapshot with the result of its comparison. */
export function comparisonNote(snapshot: PreservedSnapshot): string {
  if (snapshot.comparison !== undefined) return `. ${comparisonText(snapshot.comparison)}`;
  return isPending(snapshot) ? '. Not yet compared with the primary.' : '';
}

/** Lists the preserved snapshots, except those that a finding already names. */
function snapshotLines(
  { preserved = [], findings = [] }: Status,
  target: Pick<Situation, 'commandOptions'>,
): Section['lines'] {
  const remedyArgs = findings.flatMap(({ remedies = [] }) => remedies.flatMap(({ args }) => args));
  const others = preserved.filter((snapshot) => !remedyArgs.includes(keptId(snapshot)));
  const omittedCount = others.length - shownSnapshots;
  return [
    ...others
      .slice(0, shownSnapshots)
      .map(
        (snapshot) =>
          `${keptId(snapshot)} (${formatBytes(snapshot.bytes)}), ${isDamagedFiles(snapshot) ? 'damaged files' : `from epoch ${snapshot.epoch}`}${comparisonNote(snapshot)}`,
      ),
    ...(omittedCount > 0 ? [say`To list the older ones too, run: ${understudy(target, 'backups')}`] : []),
  ];
}

/**
 * Describes the last change of primary, without its timeline. Omits its snapshot, which has a finding while it exists.
 */
export function lastChangeLines(
  { preserved: _snapshot, ...record }: TransitionRecord,
  status: Status,
  now?: number,
): string[] {
  const { summary, downtime, losses } = describeChange(record, status);
  const { epoch, completionTime: time } = record;
  const when = now === undefined ? formatTime(time) : `${formatAgo(time, now)} (${formatTime(time)})`;
  return [`${summary}; epoch ${epoch}, ${when}`, ...downtime, ...losses];
}

/** The last change of primary with its downtime and loss, as one paragraph. */
export function lastChangeText(status: Status, now: number): string | undefined {
  if (status.lastTransition === undefined) return undefined;
  const { preserved: _snapshot, ...record } = status.lastTransition;
  const { summary, downtime, losses } = describeChange(record, status);
  return sentences([`${formatAgo(record.completionTime, now)}: ${summary}`, ...downtime, ...losses]);
}

function timelineLines(record: TransitionRecord): string[] {
  const when = record.outage?.atLeast ? 'after at least' : 'at';
  const steps = describeChange(record).timeline.map(
    ({ name, seconds }) => `${name} ${when} ${formatSeconds(seconds)}`,
  );
  return steps.length === 0 ? [] : [steps.join(', ')];
}

function historyLine({ preserved: _snapshot, ...record }: TransitionRecord, status: Status): string {
  const { summary, downtime, losses } = describeChange(record, status);
  const hasOutageEnded = record.outage === undefined || record.outage.endTime !== undefined;
  const costs = [...(hasOutageEnded ? downtime : []), ...(record.lostBytes ? losses : [])];
  return [`${formatTime(record.completionTime)}  ${summary}`, ...costs].join('; ');
}

/** Repairs and outages are shown for this long (ms). */
const recentMs = 86_400_000;

const repairLines = ({ repairs = [] }: Status, now: number): string[] =>
  repairs
    .filter(({ time }) => now - Date.parse(time) < recentMs)
    .map((repair) => {
      const attempts = repair.attempts > 1 ? ` (${plural(repair.attempts, 'attempt')})` : '';
      return `${formatTime(repair.time)}  ${repairText(repair).title}${attempts}`;
    });

/** Describes a recent outage, unless it was part of the last change of primary. */
function outageLines(recorded: Status, now: number): string[] {
  const { outage, lastTransition: last, findings = [] } = recorded;
  // Without a controller, a new outage is not on record.
  if (findings.some(({ condition }) => condition === 'PrimaryAvailable')) return [];
  const description = last?.outage?.startTime === outage?.startTime ? undefined : describeOutage(recorded);
  const isRecent = now - Date.parse(outage?.endTime ?? '') < recentMs;
  return description !== undefined && isRecent ? [`${description.title}. ${description.text}`] : [];
}

/** The age and size of the last good backup. A failed one is shown as a finding instead. */
function backupLines({ backups }: Status, situation: RenderContext): string[] {
  const { last, lastGoodTime: time } = backups ?? {};
  if (time === undefined) return [];
  const size = last?.time === time && last.bytes !== undefined ? `, ${formatBytes(last.bytes)}` : '';
  return [
    `${formatAgo(time, situation.now)} (${formatTime(time)})${size}`,
    `Backups made by a restore or without the controller are not counted. To list all, run: ${operatorCommand(situation, 'backups')}`,
  ];
}

function sourceLines({ source }: Status): string[] {
  if (source === undefined) return [];
  const { url, branch, file, commit } = source;
  return [
    commit === undefined ? 'No commit is in force yet' : `Commit ${commitText(source)}`,
    [url, branch && `branch ${branch}`, file].filter(Boolean).join(', '),
  ];
}

function inProgressLine(open: Transition, now: number): string {
  return `${changeSummary(open)}; epoch ${open.epoch}, started ${formatAgo(open.startTime, now)}`;
}

function attemptLines(attempt: FailedAttempt, situation: RenderContext): Advice[] {
  const { now } = situation;
  const times = forCount(attempt.count, '', ` (attempt ${attempt.count})`);
  const retryText = waitsForPerson(attempt)
    ? say`To try again, run: ${understudy(situation, 'switchover', attempt.to)}`
    : Date.parse(attempt.retryTime) > now
      ? `Next attempt at ${formatTime(attempt.retryTime)}`
      : 'The next attempt is due';
  return [
    say`Switchover to ${attempt.to}${times}, ${formatAgo(attempt.time, now)}. ${retryText}`,
    say`${attempt.reason}: ${attempt}`,
  ];
}

function passwordLine(
  { startTime, formerUntil }: NonNullable<Status['passwordRotation']>,
  { now, ...target }: RenderContext,
): Advice | string {
  return formerUntil === undefined
    ? `Started ${formatAgo(startTime, now)}. The old password works too, until every node uses the new one`
    : say`The old password works too, until ${formatTime(formerUntil)}. To end that now, run: ${understudy(target, 'rotate-password', '--finish')}`;
}

/** Returns the program stops by watchdogs that status lacks, because no controller was running. */
export const unrecordedStops = ({ recorded, decision, situation }: GroupView): readonly TransitionRecord[] =>
  situation.isUnattended === true ? freshWatchdogStops(recorded, decision.status) : [];

const watchdogTitle = 'Programs stopped by the watchdog (lease expired)';

/** The findings that quote a rolled-back switchover, and say how it goes on. */
const attemptReasons: readonly string[] = [Reason.RetryingLater, Reason.SwitchoverFailed];

/** The part of `changeSections` that is going on, or has gone wrong and has no finding. */
export function openSections(
  recorded: Status,
  situation: RenderContext,
  newStops: readonly TransitionRecord[] = [],
): Section[] {
  const { failedAttempt, rollouts, drills, preserved = [], findings = [] } = recorded;
  const hasAttemptFinding = findings.some(({ reason }) => attemptReasons.includes(reason));
  const isRolloutDone = rollouts?.open === undefined && rollouts?.last?.outcome === 'Completed';
  // Only a group with a schedule gets a finding for a failed drill.
  const hasDrillFinding = findings.some(({ reason }) => reason === Reason.DrillFailed);
  const isDrillUnreported = drills?.last?.outcome === 'Failed' && !hasDrillFinding;
  const open: Status = {
    ...recorded,
    failedAttempt: hasAttemptFinding ? undefined : failedAttempt,
    rollouts: isRolloutDone ? undefined : rollouts,
    drills: isDrillUnreported ? drills : drills?.open && { open: drills.open },
    preserved: preserved.filter((snapshot) => holdsLostWrites(snapshot) && !isPending(snapshot)),
  };
  return [
    activitySections(open, situation),
    titled('Last outage', outageLines(recorded, situation.now)),
    titled(watchdogTitle, newStops.map(watchdogStopText)),
    titled('Preserved snapshots', snapshotLines(open, situation)),
  ].flat();
}

function activitySections(recorded: Status, situation: RenderContext): Section[] {
  const { now } = situation;
  const { transition, failedAttempt, passwordRotation } = recorded;
  return [
    titled('In progress', transition === undefined ? [] : [inProgressLine(transition, now)]),
    titled('Rolled back', failedAttempt === undefined ? [] : attemptLines(failedAttempt, situation)),
    titled(
      'Password change',
      passwordRotation === undefined ? [] : [passwordLine(passwordRotation, situation)],
    ),
    titled('Rollout', rolloutLines(recorded, now)),
    titled('Drills', drillLines(recorded, now)),
  ].flat();
}

/**
 * Builds the sections of `status --verbose` about current and past activity, from changes of primary to backups.
 * Omits empty ones.
 */
export function changeSections(
  recorded: Status,
  situation: RenderContext,
  newStops: readonly TransitionRecord[] = [],
): Section[] {
  const { now } = situation;
  const { lastTransition, history = [] } = recorded;
  const changes = history.filter((record) => !isWatchdogStop(record));
  return [
    activitySections(recorded, situation),
    titled('Git', sourceLines(recorded)),
    titled(
      'Last change',
      lastTransition === undefined
        ? []
        : [...lastChangeLines(lastTransition, recorded, now), ...timelineLines(lastTransition)],
    ),
    titled('Last outage', outageLines(recorded, now)),
    titled(
      'Earlier changes',
      changes.slice(1, 1 + shownHistory).map((one) => historyLine(one, recorded)),
    ),
    titled(
      watchdogTitle,
      [...newStops, ...history.filter(isWatchdogStop)].slice(0, shownHistory).map(watchdogStopText),
    ),
    titled('Recent repairs', repairLines(recorded, now)),
    titled('Last good backup on record', backupLines(recorded, situation)),
    titled('Preserved snapshots', snapshotLines(recorded, situation)),
  ].flat();
}

const activities: Readonly<Record<RolloutStep['step'], string>> = {
  Stop: 'stopping the waiting programs on',
  Load: 'loading the programs on',
  Check: 'running the checks on',
  Switchover: 'switching over to',
};

export const stepText = ({ step, node }: RolloutStep): string => `${activities[step]} ${node}`;

function rolloutLines(status: Status, now: number): string[] {
  const { open, last } = status.rollouts ?? {};
  if (open !== undefined) return [`Running for ${formatAge(open.startTime, now)}: ${stepText(open)}`];
  if (last === undefined || (last.outcome !== 'Completed' && isSuperseded(last, status))) return [];
  return [`${last.outcome} on ${formatTime(last.completionTime)}: ${last.message}`];
}

/**
 * True if an unfinished rollout no longer matters: the primary has moved for another reason, or the programs now load.
 */
function isSuperseded({ node, step, completionTime }: RolloutRecord, status: Status): boolean {
  const { history = [], loadedCode = [] } = status;
  const moves = history.filter(
    ({ from, cause }) => from && cause !== Reason.PutBack && cause !== Reason.Rollout,
  );
  if (moves.some(({ startTime }) => startTime > completionTime)) return true;
  const isReloaded = loadedCode.some((code) => code.node === node && code.since > completionTime);
  return step !== 'Switchover' && isReloaded && isTrue(status, 'FailoverReady');
}
