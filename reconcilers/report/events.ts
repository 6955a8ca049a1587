import { commitText } from '../../crd/git-source.ts';
import type { ReportedFinding } from '../../crd/status/finding-status.ts';
import type { Condition, Status, Transition, TransitionKind } from '../../crd/status.ts';
import type { Action, Outcome } from '../action.ts';
import { isSameSnapshot, keptId } from '../facts/replication/kept-copies.ts';
import { mayCrashInPause, pauseCrashHint } from '../facts/replication/server-bugs.ts';
import type { Absence } from '../facts/time/observed-time.ts';
import type { Wall } from '../facts/time/wall-clock.ts';
import { findingId, wholeGroup } from '../findings/reported.ts';
import { unsavedDetail } from '../plan/settings/config-files.ts';
import { hasMoved, Reason } from '../reasons.ts';
import { works } from '../requests/exclusions.ts';
import { isPlanned } from '../transition/change.ts';
import { changeSummary } from './change-lines.ts';
import { fromToText, type Occurrence, occurrencesOf, requestEnded } from './occurrences.ts';
import { inProgress } from './primary-as-requested.ts';
import { formatSeconds } from './quantities.ts';
import { actionText } from './timeline/action-text.ts';
import { decided, done, type GroupEvent, observed } from './timeline/timeline.ts';
import { isFromPass } from './unconnected.ts';

export interface EventContext {
  /** When (ms) a finding was first seen, by `findingId`. Its record may come later. */
  readonly firstSeen?: ReadonlyMap<string, number>;
  /** The last edit of the spec: when (ms) it was first seen, and the fields that it changed. */
  readonly edit?: { readonly at: number; readonly fields: readonly string[] } | undefined;
  readonly wall: Wall;
}

/** Compares the old and the new status, and returns the events for the timeline: causes first, each fact once. */
export function eventsOf(before: Status, after: Status, context: EventContext): readonly GroupEvent[] {
  const occurred = occurrencesOf(before, after, context.wall);
  const events = (...lists: readonly Occurrence[][]) => lists.flat().flatMap(({ event }) => event ?? []);
  const completed = events(occurred.changes);
  const failed = occurred.rollback.length > 0 ? events(occurred.rollback) : cancellations(before, after);
  const impliedReasons = completed.length + failed.length > 0 ? impliedByChange : [];
  return [
    ...commitEvents(before, after, context),
    ...editEvents(before, after, context),
    ...fenceEvents(before, after),
    // New findings are effects of a change of primary that has just completed, and causes of one that starts.
    ...completed,
    ...newFindings(before, after, context),
    ...failedConditions(before, after),
    ...failed,
    ...startedChanges(before, after),
    ...firstPrimary(before, after),
    ...events(occurred.recount, occurred.watchStops, occurred.repairs, occurred.snapshots),
    ...redundantCopies(before, after),
    ...events(occurred.drill, occurred.rollout, occurred.restore),
    ...requestEvents(before, after),
    ...endedFindings(before, after),
    ...events(occurred.outage),
    ...recoveries(before, after).filter(({ reason }) => !impliedReasons.includes(reason)),
  ];
}

export function actionEvent(action: Action, outcome: Outcome): GroupEvent {
  const text = actionText(action);
  const subject = 'node' in action ? { subject: action.node } : {};
  const unsaved = outcome.kind === 'done' ? outcome.detail?.[unsavedDetail] : undefined;
  const failure = action.kind === 'persistRole' ? `${action.node}'s role is not saved` : `${text} Not saved`;
  const result = unsaved === undefined ? text : `${failure}: ${unsaved}`;
  if (outcome.kind === 'done') return { ...done('info', Reason.ActionDone, result), ...subject };
  const end = outcome.kind === 'refused' ? 'Refused' : 'Outcome unknown';
  return { ...done('warning', outcome.reason, `${text} ${end}: ${outcome.message}`), ...subject };
}

export const skipEvent = (skipped: readonly Action[], reason: string): GroupEvent =>
  decided(
    'warning',
    reason,
    `Postponed until the failed action succeeds: ${skipped.map(actionText).join(' ')}`,
  );

export const startEvent = (identity: string | undefined): GroupEvent =>
  observed(
    'info',
    Reason.ControllerStarted,
    `The controller ${identity === undefined ? 'has started' : `${identity} leads`}, and manages the group from now on.`,
  );

/** A shorter stall (ms) of the controller's process is ordinary load. */
const minFreezeMs = 10_000;

/** Reports the controller's own stalls that ended after `since` (ms). While frozen, it could record nothing. */
export const freezeEvents = (absences: readonly Absence[], since: number): GroupEvent[] =>
  absences
    .filter(({ from, to }) => to > since && to - from >= minFreezeMs)
    .map(({ from, to }) =>
      observed(
        'warning',
        Reason.ControllerStuck,
        `The controller was frozen for ${formatSeconds((to - from) / 1000)}, and could not have failed over meanwhile.`,
      ),
    );

/** Reports a backup or snapshot deletion that a new controller finds marked as running. Neither is resumed. */
export const interruptionEvents = (status: Status): GroupEvent[] =>
  [works.backup, works.dismiss]
    .filter(({ isRunning }) => isRunning(status))
    .map(({ name }) =>
      requestEnded('Failed', `${name} was interrupted: the controller stopped before it recorded a result.`),
    );

/**
 * Events of the Git source. Commits to other files are left out: they would push the group's history off the timeline.
 */
function commitEvents(before: Status, after: Status, { edit }: EventContext): GroupEvent[] {
  const { source } = after;
  if (source === undefined && before.source !== undefined)
    return [
      observed(
        'warning',
        Reason.SourceDropped,
        `The controller runs without --git, so pushes to ${before.source.url} have no effect.`,
      ),
    ];
  if (source?.blob === undefined || source.blob === before.source?.blob) return [];
  const at = after.observedGeneration === before.observedGeneration ? undefined : edit?.at;
  return [{ ...observed('info', Reason.SourceApplied, `Commit ${commitText(source)} is in force.`), at }];
}

function editEvents(before: Status, after: Status, { edit }: EventContext): GroupEvent[] {
  const [known, generation] = [before.observedGeneration, after.observedGeneration];
  if (known === undefined || generation === known) return [];
  const fields = edit?.fields.map((name) => `spec.${name}`).join(', ') || 'The spec';
  return [{ ...observed('info', Reason.SpecChanged, `${fields} changed.`), at: edit?.at }];
}

const startReasons: Readonly<Record<TransitionKind, Reason>> = {
  Switchover: Reason.SwitchoverStarted,
  Failover: Reason.FailoverStarted,
  Failback: Reason.FailbackStarted,
  Adoption: Reason.AdoptionStarted,
};

function startedChanges(before: Status, after: Status): GroupEvent[] {
  const open = after.transition;
  const earlier = before.transition;
  if (open === undefined || open.epoch === earlier?.epoch) return [];
  const isResumed = earlier?.to === open.to && earlier.from === open.from;
  const message = `${changeSummary(open)}. It ${isResumed ? 'continues' : 'starts'} in epoch ${open.epoch}.${crashHint(before, open)}`;
  return [decided(open.kind === 'Failover' ? 'warning' : 'info', startReasons[open.kind], message)];
}

const crashReasons: readonly string[] = [
  Reason.PrimaryProcessDead,
  Reason.PrimaryPortClosed,
  Reason.PrimaryRestartedStale,
];

/** Returns a hint about a known Redis bug if the old primary crashed during a switchover. */
function crashHint({ transition: earlier, nodes }: Status, { from, cause }: Transition): string {
  if (earlier === undefined || !isPlanned(earlier) || earlier.from !== from || !crashReasons.includes(cause))
    return '';
  return mayCrashInPause(nodes?.find(({ name }) => name === from)?.server) ? ` ${pauseCrashHint}` : '';
}

function cancellations({ transition: open }: Status, after: Status): GroupEvent[] {
  const ended = open !== undefined && after.transition === undefined;
  if (!ended || after.lastTransition?.epoch === open.epoch) return [];
  const message = `${open.kind} ${fromToText(open)} was cancelled: it is no longer needed.`;
  return [decided('info', Reason.ChangeCancelled, message)];
}

/** The first recorded primary. The controller found it as a primary and did not promote it. */
function firstPrimary({ currentPrimary: known }: Status, { currentPrimary, epoch }: Status): GroupEvent[] {
  if (known !== undefined || currentPrimary === undefined) return [];
  return [
    decided(
      'info',
      Reason.PrimaryRecorded,
      `${currentPrimary} is now the recorded primary, in epoch ${epoch ?? 0}.`,
    ),
  ];
}

/**
 * These recoveries of a condition get no event in a pass that ends a change of primary, whose own event implies them.
 */
const impliedByChange: readonly string[] = [Reason.PrimaryAlive, Reason.AsRequested];

const redundantCopies = ({ preserved: known = [] }: Status, { preserved = [] }: Status): GroupEvent[] =>
  known
    .filter(({ comparison }) => comparison?.result === 'Redundant')
    .filter((old) => !preserved.some((one) => isSameSnapshot(one, old)))
    .map((old) =>
      done(
        'info',
        Reason.SnapshotRedundant,
        `The snapshot ${keptId(old)} was deleted: the primary has all of its data.`,
      ),
    );

function fenceEvents(before: Status, { fences: proved = [] }: Status): GroupEvent[] {
  const known = new Set((before.fences ?? []).map(({ node, proof, epoch }) => `${node} ${proof} ${epoch}`));
  return proved
    .filter(({ node, proof, epoch }) => !known.has(`${node} ${proof} ${epoch}`))
    .map(({ node, proof, epoch }) =>
      done('info', Reason.NodeFenced, `${node} is fenced (${proof}), in epoch ${epoch}.`),
    );
}

/** Reasons that get no event, because the start of the change has one already. */
const inProgressReasons: readonly string[] = Object.values(inProgress);
/** Reasons for which a new message is a new event: the operator fixes one mistake and meets the next. */
const newWithMessage: readonly string[] = [Reason.SpecInvalid, Reason.Unconnected];

const findingsIn = ({ findings = [] }: Status): ReportedFinding[] =>
  findings.filter(({ reason }) => !inProgressReasons.includes(reason));

const subjectField = (subject: string): Pick<GroupEvent, 'subject'> =>
  subject === wholeGroup ? {} : { subject };

function newFindings(before: Status, after: Status, { firstSeen }: EventContext): GroupEvent[] {
  const known = new Map(findingsIn(before).map((finding) => [findingId(finding), finding]));
  return findingsIn(after).flatMap((finding) => {
    const { severity, reason, subject, message } = finding;
    const event = { ...observed(severity, reason, message), ...subjectField(subject) };
    const old = known.get(findingId(finding));
    if (old === undefined) return [{ ...event, at: firstSeen?.get(findingId(finding)) }];
    const isWorse = old.severity !== severity && (severity === 'critical' || old.severity === 'info');
    return isWorse || (newWithMessage.includes(reason) && old.message !== message) ? [event] : [];
  });
}

const reasonList = (findings: readonly ReportedFinding[]): string =>
  [...new Set(findings.map(({ reason }) => reason))].join(', ');

/** Leaves out the findings whose end will not be reported. */
function openFaultsText(findings: readonly ReportedFinding[]): string {
  const faults = findings.filter((one) => canEnd(one) && (one.severity !== 'info' || hasMoved(one.reason)));
  return faults.length === 0 ? '' : ` Still open: ${reasonList(faults)}.`;
}

/** Whether the finding's removal is an event. One with `until` merely expires, but KeysCollapsed may also end early. */
const canEnd = ({ reason, until }: ReportedFinding): boolean =>
  until === undefined || reason === Reason.KeysCollapsed;

/**
 * Reports resolved findings by subject, with the faults that remain, so a replaced finding does not read as a recovery.
 */
function endedFindings(before: Status, after: Status): GroupEvent[] {
  // Without a probe, nothing is known to have ended.
  if (!isFromPass(after)) return [];
  const current = findingsIn(after);
  const ids = new Set(current.map(findingId));
  const ended = findingsIn(before).filter((old) => canEnd(old) && !ids.has(findingId(old)));
  return [...Map.groupBy(ended, ({ subject }) => subject)].map(([subject, findings]) => {
    const openFaults = openFaultsText(current.filter((one) => one.subject === subject));
    return {
      ...observed('info', Reason.FindingEnded, `Ended: ${reasonList(findings)}.${openFaults}`),
      ...subjectField(subject),
      ended: findings.map(({ reason }) => reason),
    };
  });
}

const isHealthy = ({ type, status }: Condition): boolean => status === (type === 'Paused' ? 'False' : 'True');

/** These reasons only follow from a failure of the primary, which has its own finding. */
const impliedByPrimaryFault: readonly string[] = [
  Reason.PrimaryNotAnswering,
  Reason.UnitsWaitForPrimary,
  Reason.NoPrimaryKnown,
];

/**
 * Reports a failing condition's new reason if no finding has it (such as NoReplica), for alerts on Kubernetes Events.
 */
function failedConditions(
  { conditions: known = [] }: Status,
  { conditions = [], findings = [] }: Status,
): GroupEvent[] {
  const reported = [...inProgressReasons, ...impliedByPrimaryFault, ...findings.map(({ reason }) => reason)];
  return conditions
    .filter((condition) => !isHealthy(condition) && !reported.includes(condition.reason))
    .filter(({ reason }, at, all) => all.findIndex((other) => other.reason === reason) === at)
    .filter(({ type, reason }) => known.some((old) => old.type === type && old.reason !== reason))
    .map(({ reason, message }) => observed(reason === Reason.Paused ? 'info' : 'warning', reason, message));
}

/** Conditions that are met again. For a new group, only Ready is reported. */
function recoveries({ conditions: known = [] }: Status, after: Status): GroupEvent[] {
  const openFaults = openFaultsText(findingsIn(after));
  return (after.conditions ?? []).filter(isHealthy).flatMap(({ type, reason, message }) => {
    const old = known.find((condition) => condition.type === type);
    const isNew = old === undefined ? type === 'Ready' : !isHealthy(old);
    const text = type === 'Ready' ? `The group is ready.${openFaults}` : message;
    return isNew ? [observed('info', reason, text)] : [];
  });
}

/**
 * Reports completed backups and password rotations. They need no notification. A running request is a finding instead.
 */
function requestEvents(before: Status, after: Status): GroupEvent[] {
  const backupTime = after.backups?.lastGoodTime;
  const isBackedUp = backupTime !== undefined && backupTime !== before.backups?.lastGoodTime;
  const isRotated = before.passwordRotation !== undefined && after.passwordRotation === undefined;
  const rotated = 'Password rotation completed: only the new password works.';
  return [
    ...(isBackedUp ? [done('info', Reason.BackupMade, 'A backup was made and verified.')] : []),
    ...(isRotated ? [requestEnded('Completed', rotated)] : []),
  ];
}
