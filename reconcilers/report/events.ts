import type { RecordedEvent } from '../../crd/event-status.ts';
import type { ReportedFinding, Severity } from '../../crd/finding-status.ts';
import type { Condition, Status, TransitionKind, TransitionRecord } from '../../crd/status.ts';
import type { Action, Outcome } from '../action.ts';
import { isSame } from '../facts/is-same.ts';
import { wholeSecond } from '../facts/iso-time.ts';
import { freshRepairs } from '../facts/repairs.ts';
import { isSameSnapshot, keptId } from '../facts/replication/kept-copies.ts';
import {
  comparisonText,
  hasNothingToRestore,
  isPending,
  settledSnapshots,
} from '../facts/replication/snapshot-comparisons.ts';
import { wholeGroup } from '../findings/reported.ts';
import { Reason } from '../reasons.ts';
import { waitsForPerson } from '../transition/failed-attempt.ts';
import { freshChanges, freshWatchStops, isSameChange, watchStopText } from '../transition/history.ts';
import { isOwnRestart } from '../transition/restart-loss.ts';
import {
  changeSummary,
  describeChange,
  endedOutage,
  lossTexts,
  prunedSnapshots,
  sentences,
} from './change-lines.ts';
import { repairText } from './repairs/repair-text.ts';
import { actionText } from './timeline/action-text.ts';
import { isFromPass } from './unconnected.ts';

/** One thing that happened to a group: an entry of its timeline, a line of the log, a Kubernetes Event. */
export interface GroupEvent
  extends Pick<RecordedEvent, 'kind' | 'severity' | 'reason' | 'subject' | 'message'> {
  /** When it happened (ms). Absent: in the pass that records it. */
  readonly at?: number | undefined;
}

/** What the controller knows about a write of status, beyond the two records. */
export interface EventContext {
  /** When (ms) a finding was first seen, by `findingId`. Its record may come later. */
  readonly firstSeen?: ReadonlyMap<string, number>;
  /** The last edit of the spec: when (ms) it was first seen, and the fields that it changed. */
  readonly edit?: { readonly at: number; readonly fields: readonly string[] } | undefined;
}

const eventOf =
  (kind: GroupEvent['kind']) =>
  (severity: Severity, reason: string, message: string): GroupEvent => ({ kind, severity, reason, message });
const [observed, decided, done] = [eventOf('observed'), eventOf('decided'), eventOf('done')];

/** The events between two records of status, causes first. Each fact is reported once. */
export function eventsOf(before: Status, after: Status, context: EventContext = {}): readonly GroupEvent[] {
  const completed = completions(before, after);
  const failed = setbacks(before, after);
  const echoed = completed.length + failed.length > 0 ? echoes : [];
  return [
    ...edits(before, after, context),
    ...fences(before, after),
    // The record that ends a change has its effects, and the one that begins it has its cause.
    ...completed,
    ...newFindings(before, after, context),
    ...lapses(before, after),
    ...failed,
    ...starts(before, after),
    ...takenUp(before, after),
    ...recounts(before, after),
    ...watchStops(before, after),
    ...repairs(before, after),
    ...copies(before, after),
    ...redundantCopies(before, after),
    ...prunedSnapshots(before, after).map(({ message }) => done('warning', Reason.SnapshotsDeleted, message)),
    ...requests(before, after),
    ...endedFindings(before, after),
    ...outageEnd(before, after),
    ...recoveries(before, after).filter(({ reason }) => !echoed.includes(reason)),
  ];
}

export function actionEvent(action: Action, outcome: Outcome): GroupEvent {
  const text = actionText(action);
  const subject = 'node' in action ? { subject: action.node } : {};
  if (outcome.kind === 'done') return { ...done('info', Reason.ActionDone, text), ...subject };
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

function edits(before: Status, after: Status, { edit }: EventContext): GroupEvent[] {
  const [known, generation] = [before.observedGeneration, after.observedGeneration];
  if (known === undefined || generation === known) return [];
  const fields = edit?.fields.map((name) => `spec.${name}`).join(', ') || 'The spec';
  return [{ ...observed('info', Reason.SpecChanged, `${fields} changed.`), at: edit?.at }];
}

const started: Readonly<Record<TransitionKind, Reason>> = {
  Switchover: Reason.SwitchoverStarted,
  Failover: Reason.FailoverStarted,
  Failback: Reason.FailbackStarted,
  Adoption: Reason.AdoptionStarted,
};

function starts(before: Status, after: Status): GroupEvent[] {
  const open = after.transition;
  const earlier = before.transition;
  if (open === undefined || open.epoch === earlier?.epoch) return [];
  const goesOn = earlier?.to === open.to && earlier.from === open.from;
  const message = `${changeSummary(open)}. It ${goesOn ? 'continues' : 'starts'} in epoch ${open.epoch}.`;
  return [decided(open.kind === 'Failover' ? 'warning' : 'info', started[open.kind], message)];
}

const path = ({ from, to }: { from?: string | undefined; to: string }): string =>
  from === undefined ? `to ${to}` : `from ${from} to ${to}`;

/** A change that was not completed: rolled back or reverted for a reason, or cancelled. */
function setbacks(before: Status, after: Status): GroupEvent[] {
  const attempt = after.failedAttempt;
  const open = before.transition;
  if (attempt !== undefined && attempt.time !== before.failedAttempt?.time) {
    const kind = open?.to === attempt.to ? open.kind : 'The change';
    const end =
      attempt.back === undefined ? 'was rolled back' : `failed, and ${attempt.back} becomes primary again`;
    const times = attempt.count === 1 ? '' : ` (attempt ${attempt.count})`;
    const next = waitsForPerson(attempt)
      ? 'The controller does not try again by itself: fix the cause, then request the switchover again.'
      : `The controller tries again at ${wholeSecond(Date.parse(attempt.retryTime))}.`;
    // The attempt's own message may end with a command.
    const message = `${kind} to ${attempt.to}${times} ${end}. ${next} The reason: ${attempt.message}`;
    return [decided('warning', Reason.ChangeRolledBack, message)];
  }
  const ended = open !== undefined && after.transition === undefined;
  if (!ended || after.lastTransition?.epoch === open.epoch) return [];
  return [
    decided(
      'info',
      Reason.ChangeCancelled,
      `${open.kind} ${path(open)} was cancelled: it is no longer needed.`,
    ),
  ];
}

/** The first recorded primary. The controller found it as a primary and did not promote it. */
function takenUp({ currentPrimary: known }: Status, { currentPrimary, epoch }: Status): GroupEvent[] {
  if (known !== undefined || currentPrimary === undefined) return [];
  return [
    decided(
      'info',
      Reason.PrimaryRecorded,
      `${currentPrimary} is now the recorded primary, in epoch ${epoch ?? 0}.`,
    ),
  ];
}

const completedReasons: Readonly<Record<TransitionKind, Reason>> = {
  Switchover: Reason.SwitchoverCompleted,
  Failover: Reason.FailoverCompleted,
  Failback: Reason.FailbackCompleted,
  Adoption: Reason.AdoptionCompleted,
};
/** Conditions that repeat the event of a completed change. */
const echoes: readonly string[] = [Reason.PrimaryAlive, Reason.AsRequested];

const completions = (before: Status, after: Status): GroupEvent[] =>
  freshChanges(before, after).map(completion);

function completion(last: TransitionRecord): GroupEvent {
  const { summary, downtime, losses } = describeChange(last);
  if (isOwnRestart(last))
    return observed('warning', Reason.PrimaryRestartedStale, `${summary}. ${sentences(losses)}`);
  const figures = sentences([`completed in epoch ${last.epoch}`, ...downtime, ...losses]);
  const isLossless = last.lostBytes === 0 && last.lostBytesExact === true;
  const warns = (last.kind === 'Failover' && !isLossless) || (last.lostBytes ?? 0) > 0;
  return done(warns ? 'warning' : 'info', completedReasons[last.kind], `${summary}. ${figures}`);
}

const lossFields = ['lostBytes', 'lostBytesExact', 'preserved', 'preservedBytes'] as const;

/** The old primary came back, and its data shows more exactly what was lost. */
function recounts(before: Status, { lastTransition: last }: Status): GroupEvent[] {
  const known = before.lastTransition;
  if (last === undefined || known === undefined || !isSameChange(last, known)) return [];
  if (lossFields.every((field) => last[field] === known[field])) return [];
  const message = `The lost writes of the ${last.kind.toLowerCase()} ${path(last)} in epoch ${last.epoch} were counted again: ${lossTexts(last).join(', ')}.`;
  return [observed(last.lostBytes === 0 ? 'info' : 'warning', Reason.LossRecounted, message)];
}

function outageEnd(before: Status, after: Status): GroupEvent[] {
  const ended = endedOutage(before, after);
  return ended === undefined ? [] : [observed('info', Reason.OutageEnded, `${ended.title}. ${ended.text}`)];
}

const watchStops = (before: Status, after: Status): GroupEvent[] =>
  freshWatchStops(before, after).map((record) =>
    observed('warning', Reason.StoppedByWatch, watchStopText(record)),
  );

const repairs = (before: Status, after: Status): GroupEvent[] =>
  freshRepairs(before, after)
    .map(repairText)
    .map(({ title, text }) => decided('warning', Reason.RepairStarted, `${title}. ${text}`));

function copies(before: Status, after: Status): GroupEvent[] {
  const { preserved = [], lastTransition } = after;
  const known = new Set((before.preserved ?? []).map(({ node, path: at }) => `${node}:${at}`));
  const settled = settledSnapshots(before, after);
  return preserved.flatMap((snapshot, index) => {
    const { node, path: at, bytes, comparison } = snapshot;
    const place = `${node}:${at}`;
    const found = comparison === undefined ? '' : ` ${comparisonText(comparison)}`;
    const what = hasNothingToRestore(snapshot) ? `The data of ${node}` : `Data that only ${node} had`;
    const message = `${what} was copied to ${place} (${bytes} bytes).${found}`;
    if (settled.includes(snapshot)) return [done('info', Reason.DataPreserved, message)];
    // An old snapshot is listed again when its host has fewer.
    if (preserved.slice(0, index).some((newer) => known.has(`${node}:${newer.path}`))) return [];
    // The event of its change of primary has already reported this copy.
    if (isPending(snapshot) || known.has(place) || lastTransition?.preserved === place) return [];
    return [done('info', Reason.DataPreserved, message)];
  });
}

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

function fences(before: Status, { fences: proved = [] }: Status): GroupEvent[] {
  const known = new Set((before.fences ?? []).map(({ node, proof, epoch }) => `${node} ${proof} ${epoch}`));
  return proved
    .filter(({ node, proof, epoch }) => !known.has(`${node} ${proof} ${epoch}`))
    .map(({ node, proof, epoch }) =>
      done('info', Reason.NodeFenced, `${node} is fenced (${proof}), in epoch ${epoch}.`),
    );
}

/** The event of the started change has said this already. */
const underWay: readonly string[] = [
  Reason.SwitchoverInProgress,
  Reason.FailoverInProgress,
  Reason.FailbackInProgress,
  Reason.AdoptionInProgress,
];
/** Reasons for which a new message is a new event: the operator fixes one mistake and meets the next. */
const newWithMessage: readonly string[] = [Reason.SpecInvalid, Reason.Unconnected];

export const findingId = ({ reason, subject }: ReportedFinding): string => `${reason} ${subject}`;

const findingsIn = ({ findings = [] }: Status): ReportedFinding[] =>
  findings.filter(({ reason }) => !underWay.includes(reason));

const about = (subject: string): Pick<GroupEvent, 'subject'> => (subject === wholeGroup ? {} : { subject });

function newFindings(before: Status, after: Status, { firstSeen }: EventContext): GroupEvent[] {
  const known = new Map(findingsIn(before).map((finding) => [findingId(finding), finding]));
  return findingsIn(after).flatMap((finding) => {
    const { severity, reason, subject, message } = finding;
    const event = { ...observed(severity, reason, message), ...about(subject) };
    const old = known.get(findingId(finding));
    if (old === undefined) return [{ ...event, at: firstSeen?.get(findingId(finding)) }];
    const isWorse = severity === 'critical' && old.severity !== severity;
    return isWorse || (newWithMessage.includes(reason) && old.message !== message) ? [event] : [];
  });
}

/** One event for each subject. It names the faults that remain, so that a replaced finding does not read as a recovery. */
function endedFindings(before: Status, after: Status): GroupEvent[] {
  // Without a probe, nothing is known to have ended.
  if (!isFromPass(after)) return [];
  const current = findingsIn(after);
  const ids = new Set(current.map(findingId));
  const ended = findingsIn(before).filter((old) => old.until === undefined && !ids.has(findingId(old)));
  const names = (findings: readonly ReportedFinding[]): string =>
    findings.map(({ reason }) => reason).join(', ');
  return [...Map.groupBy(ended, ({ subject }) => subject)].map(([subject, findings]) => {
    const faults = current.filter((one) => one.subject === subject && one.severity !== 'info');
    const rest = faults.length === 0 ? '' : ` Still open: ${names(faults)}.`;
    return {
      ...observed('info', Reason.FindingEnded, `Ended: ${names(findings)}.${rest}`),
      ...about(subject),
    };
  });
}

const isWell = ({ type, status }: Condition): boolean => status === (type === 'Paused' ? 'False' : 'True');

/** Conditions fail with these because the primary has, and its finding says so. */
const consequences: readonly string[] = [
  Reason.PrimaryNotAnswering,
  Reason.UnitsWaitForPrimary,
  Reason.NoPrimaryKnown,
];

/** Conditions that fail with a reason that no finding has, such as NoReplica. Alerts on Kubernetes Events may rely on it. */
function lapses(
  { conditions: known = [] }: Status,
  { conditions = [], findings = [] }: Status,
): GroupEvent[] {
  const reported = [...underWay, ...consequences, ...findings.map(({ reason }) => reason)];
  return conditions
    .filter((condition) => !isWell(condition) && !reported.includes(condition.reason))
    .filter(({ reason }, at, all) => all.findIndex((other) => other.reason === reason) === at)
    .filter(({ type, reason }) => known.some((old) => old.type === type && old.reason !== reason))
    .map(({ reason, message }) => observed(reason === Reason.Paused ? 'info' : 'warning', reason, message));
}

/** Conditions that are met again. For a new group, only Ready is reported. */
function recoveries({ conditions: known = [] }: Status, { conditions = [] }: Status): GroupEvent[] {
  return conditions.filter(isWell).flatMap(({ type, reason, message }) => {
    const old = known.find((condition) => condition.type === type);
    const isNew = old === undefined ? type === 'Ready' : !isWell(old);
    return isNew ? [observed('info', reason, message)] : [];
  });
}

/** The ends of requests, and backups. A running request is a finding. */
function requests(before: Status, after: Status): GroupEvent[] {
  const fresh = <T>(
    last: (status: Status) => T | undefined,
    event: (record: T) => GroupEvent,
  ): GroupEvent[] => {
    const record = last(after);
    return record === undefined || isSame(record, last(before)) ? [] : [event(record)];
  };
  const ended = (what: string, outcome: string, message: string): GroupEvent =>
    done(
      outcome === 'Failed' ? 'warning' : 'info',
      Reason.RequestEnded,
      `${what} ${outcome.toLowerCase()}: ${message}`,
    );
  const isRotated = before.passwordRotation !== undefined && after.passwordRotation === undefined;
  return [
    ...fresh(
      ({ drills }) => drills?.last,
      ({ outcome, message }) => ended('Drill', outcome, message),
    ),
    ...fresh(
      ({ rollouts }) => rollouts?.last,
      ({ outcome, message }) => ended('Rollout', outcome, message),
    ),
    ...fresh(
      ({ restores }) => restores?.last,
      ({ failure, backup }) =>
        ended('Restore', failure?.kind ?? 'Completed', failure?.message ?? `${backup} is loaded.`),
    ),
    ...fresh(
      ({ backups }) => backups?.lastGoodTime,
      () => done('info', Reason.BackupMade, 'A backup was made and verified.'),
    ),
    ...(isRotated ? [ended('Password rotation', 'Completed', 'only the new password works.')] : []),
  ];
}
