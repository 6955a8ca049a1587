/**
 * Decides when an alert fires, is updated and is resolved. crd/status/notice-status.ts explains the stored fields. Each
 * pass takes one step per alert: `firingStep` while it has findings. Once they are gone, `unsentStep` if no sink was
 * notified, and otherwise `resolvingStep`. A step returns the record to keep, a notification to queue, or both. In a
 * record, `as` is the last notification, if one was sent, and `told` lists the sinks that know of the alert.
 */
import type { ReportedFinding } from '../../crd/status/finding-status.ts';
import type { AlertRecord, Incident, Notice } from '../../crd/status/notice-status.ts';
import type { Status } from '../../crd/status.ts';
import { isOperatorAnswer } from '../facts/operator-command.ts';
import { openOutage } from '../facts/situation.ts';
import { type Clocks, instantOf, stamp, type Wall } from '../facts/time/wall-clock.ts';
import { criticalGraceMs, findingId, isLatent, underCauses, wholeGroup } from '../findings/reported.ts';
import { hasMoved, Reason, traitsOf } from '../reasons.ts';
import {
  type AlertFindings,
  alertsIn,
  isAftermath,
  isAlarming,
  isDisruption,
  provesOutage,
  standbyDownReasons,
  topicOf,
  topicsWith,
} from './alerts.ts';
import { findingsBelow, headlineOf } from './headline.ts';
import type { Recipient } from './recipients.ts';
import { areWritesDown } from './writes-down.ts';

export type Draft = Omit<Notice, 'id' | 'time'>;

/** An alert is resolved once its findings have been gone for this long (ms). If they return sooner, it stays open. */
export const calmMs = 30_000;
/** An alert that was never sent is remembered for this long (ms), so that recurrences add up. */
const rememberedMs = 300_000;
/** An unsent alert that lasted less than this (ms) is forgotten at once. */
const minRememberedMs = 3_000;
/** An incident holds a notification back for at most this long (ms). What lasts longer needs a person. */
const maxDelayMs = 180_000;

export interface Context extends Clocks {
  readonly status: Status;
  readonly recipients: readonly Recipient[];
  /** The command that lists the group's findings. */
  readonly statusCommand: string;
  /** When the programs went down, if no other notification covers that. Their alert's grace period counts from then. */
  readonly programsDownSince?: string;
  readonly incident?: Incident | undefined;
}

/** Returns a sort key for a time in status. An absent time comes first. */
export const orderOf = (wall: Wall, time: string | undefined): number =>
  time === undefined ? Number.NEGATIVE_INFINITY : instantOf(wall, time);

interface Step {
  readonly alert?: AlertRecord;
  readonly draft?: Draft;
}

export function alertsAfter(
  context: Context,
  groupByAlert: (findings: readonly ReportedFinding[]) => AlertFindings = alertsIn,
): { troubles: AlertRecord[]; drafts: Draft[] } {
  const { findings = [], notices: { troubles: before = [] } = {} } = context.status;
  if (findings.length === 0 && before.length === 0) return { troubles: [], drafts: [] };
  const active = groupByAlert(findings);
  const steps = [...new Set([...before.map(({ subject }) => subject), ...active.keys()])].map((subject) => {
    const known = before.find((entry) => entry.subject === subject);
    const [cause, ...others] = active.get(subject) ?? [];
    if (cause !== undefined)
      return firingStep(activeRecord(known, subject, cause, context), [cause, ...others], context);
    if (known?.as === undefined) return unsentStep(known, context);
    return resolvingStep({ ...withChangeTime(known, context), reason: '' }, known.as, active, context);
  });
  return {
    troubles: steps.flatMap(({ alert }) => alert ?? []),
    drafts: steps.flatMap(({ draft }) => draft ?? []),
  };
}

/** Remembers an alert that cleared before it was sent, so that an alert that flaps for hours is eventually sent. */
function unsentStep(known: AlertRecord | undefined, { now, wall }: Clocks): Step {
  if (known === undefined) return {};
  const wellSince = known.wellSince ?? stamp(wall, now);
  const durationMs = instantOf(wall, wellSince) - instantOf(wall, known.since);
  return durationMs < minRememberedMs || now - instantOf(wall, wellSince) >= rememberedMs
    ? {}
    : { alert: { ...known, wellSince } };
}

/** Returns the record of an alert that has findings in this pass: a new one, or the known one without `wellSince`. */
function activeRecord(
  known: AlertRecord | undefined,
  subject: string,
  { reason }: ReportedFinding,
  { now, wall }: Clocks,
): AlertRecord {
  if (known === undefined) return { subject, reason, since: stamp(wall, now), reasonSince: stamp(wall, now) };
  const { wellSince, ...entry } = known;
  if (known.as !== undefined)
    return { ...entry, reason, reasonSince: known.reason === '' ? known.since : known.reasonSince };
  // The grace period pauses while the findings are gone. The alert's duration pauses too, unless the gap is brief.
  const gap = wellSince === undefined ? 0 : now - instantOf(wall, wellSince);
  const afterGap = (time: string): string => stamp(wall, instantOf(wall, time) + gap);
  const since = gap < calmMs ? known.since : afterGap(known.since);
  return { ...entry, reason, since, reasonSince: afterGap(known.reasonSince) };
}

/** Notes when a sent alert first changed, since its update waits from then. Until then `reasonSince` equals `since`. */
const withChangeTime = (entry: AlertRecord, { now, wall }: Clocks): AlertRecord =>
  entry.reasonSince === entry.since ? { ...entry, reasonSince: stamp(wall, now) } : entry;

/** Whether the alert's last notification included this finding. An entry may be just its reason. */
const wasNotified = ({ toldReason }: AlertRecord, finding: ReportedFinding): boolean =>
  [findingId(finding), finding.reason].some((word) => ` ${toldReason} `.includes(` ${word} `));

/** Returns the cause in the alert's last notification, as `[reason, ...parts of its subject]`. */
const notifiedCause = ({ subject, toldReason = '' }: AlertRecord): string[] =>
  (subject.includes('/') ? subject : (toldReason.split(' ')[0] ?? '')).split('/');

/** Notifies each sink once its grace period is over. A new cause, severity or finding is sent to all as an update. */
function firingStep(
  known: AlertRecord,
  findings: readonly [ReportedFinding, ...ReportedFinding[]],
  context: Context,
): Step {
  const { recipients, now, wall } = context;
  const [cause, ...others] = findings;
  const { subject, told = [], as: sent } = known;
  const { kind, graceMs } = topicOf(cause);
  const severity = findings.some((one) => one.severity === 'critical') ? 'critical' : 'warning';
  const isChanged =
    sent?.severity !== severity ||
    notifiedCause(known)[0] !== cause.reason ||
    findings.some((one) => !wasNotified(known, one));
  const unchanged = { ...known, reasonSince: known.since };
  const entry = sent === undefined ? known : isChanged ? withChangeTime(known, context) : unchanged;
  const downSince = subject === 'units' && severity === 'critical' ? context.programsDownSince : undefined;
  // A sink is due after the grace period if it subscribes and has not been notified, or if the alert has changed since.
  const dueSinks = recipients.filter(({ name, kinds, afterMs }) => {
    const isNotified = told.includes(name);
    const since = isNotified || sent === undefined ? entry.reasonSince : entry.since;
    const usualMs = graceMs ?? (severity === 'critical' ? criticalGraceMs : afterMs);
    const waitMs = Math.max(usualMs, isDeferred(known, findings, name, context) ? maxDelayMs : 0);
    const isWanted = isNotified ? isChanged : kinds.includes(kind) && !known.summarised?.includes(name);
    const from = Math.min(
      instantOf(wall, since),
      instantOf(wall, (isNotified ? undefined : downSince) ?? since),
    );
    return isWanted && now - from >= waitMs;
  });
  if (dueSinks.length === 0) return { alert: entry };
  const allSinks = recipients.filter((one) => dueSinks.includes(one) || told.includes(one.name));
  // A long text is truncated, so new findings come before those already sent.
  others.sort((one, other) => Number(wasNotified(known, one)) - Number(wasNotified(known, other)));
  const headline = headlineOf({ findings });
  const below = underCauses(findingsBelow([cause, ...others], headline?.details));
  const lines = [...new Set([headline, ...below].flatMap((one) => one?.message || []))];
  if (cause.reason === Reason.SpecInvalid && severity !== 'critical')
    lines.push('Until then, the controller works with the last valid settings.');
  const text = [...lines, ...outageEndFor(known, cause, context)].join('\n');
  const revision = sent === undefined ? 0 : (sent.alert?.revision ?? 0) + 1;
  const alert = isChanged ? { time: stamp(wall, now), revision } : sent?.alert;
  const as = { kind, severity, title: titleOf(cause, others), text, ...(alert && { alert }) } as const;
  const { title: _title, text: _text, ...replaces } = sent ?? as;
  const to = (isChanged ? allSinks : dueSinks).map(({ name }) => name);
  return {
    alert: {
      ...unchanged,
      toldReason: findings.map(findingId).join(' '),
      told: allSinks.map(({ name }) => name),
      as,
      ...(findings.some(isDisruption) ? { ofIncident: true } : {}),
    },
    draft: { ...as, state: 'firing', subject, to, ...(isChanged && sent && { replaces }) },
  };
}

/**
 * The summary waits until a lost node is back, so the alert about a node that was lost in the outage reports its end.
 */
function outageEndFor({ subject, since }: AlertRecord, cause: ReportedFinding, context: Context): string[] {
  const { incident, status, wall } = context;
  const { startTime, endTime } = status.outage ?? {};
  const ended = incident?.outages.find((one) => one.startTime === startTime);
  const beganAt = orderOf(wall, since);
  const isOfOutage = orderOf(wall, startTime) <= beganAt && beganAt < orderOf(wall, endTime);
  return ended !== undefined && isOfOutage && subject === 'protection' && isDisruption(cause)
    ? [`The outage is over. ${ended.downtime}`]
    : [];
}

/** These findings offer the operator a command, but can also end by themselves, so they do not need a person. */
const waits: readonly string[] = [
  Reason.PrimaryUnverified,
  Reason.WaitingForLease,
  Reason.WaitingForReplica,
  Reason.WaitingForRestart,
];

export const needsPerson = ({ reason, remedies = [], step }: ReportedFinding): boolean =>
  // The wait for a standby has a step only if it has no time limit.
  (reason === Reason.PrimaryUnverified && step !== undefined) ||
  reason === Reason.RedisCrashLooping ||
  reason === Reason.ResyncFailing ||
  (!waits.includes(reason) && remedies.some(isOperatorAnswer));

/**
 * True if the alert waits `maxDelayMs`: it ends by itself, or is only a stage of an incident that sink `name` knows of.
 */
function isDeferred(
  known: AlertRecord,
  findings: readonly ReportedFinding[],
  name: string,
  context: Context,
): boolean {
  const { incident, status, wall } = context;
  // The programs start in the pass after their wait for a lease, so the cause in the pass before counts too.
  const causes = [known, status.notices?.troubles?.find(({ subject }) => subject === known.subject)];
  if (known.subject === 'units' && causes.some((one) => one?.reason === Reason.WaitingForLease)) return true;
  const sink = incident?.sinks.find((one) => one.name === name);
  if (sink === undefined) return false;
  if (findings.every(isAftermath)) return true;
  const alerts = (status.notices?.troubles ?? []).filter(
    ({ ofIncident, told }) => ofIncident && told?.includes(name),
  );
  const unsent = findings.filter((one) => !alerts.some((alert) => wasNotified(alert, one)));
  const isStage = (one: ReportedFinding): boolean =>
    (isDisruption(one) || one.cause !== undefined) && !needsPerson(one);
  if (!findings.some(isDisruption) || !unsent.every(isStage)) return false;
  // A critical alert waits only if this sink was sent it as critical after writes last stopped, and so knows of that.
  const isOutage = findings.some(
    (one) => one.severity === 'critical' && one.reason !== Reason.PeerControllerMissing,
  );
  // A lesser problem waits if the sink has an alert of this incident, or has had two messages about it already.
  if (!isOutage) return alerts.length > 0 || sink.sent >= 2;
  const { severity, alert } = known.told?.includes(name) ? (known.as ?? {}) : {};
  return (
    severity === 'critical' && orderOf(wall, alert?.time) >= orderOf(wall, status.outage?.writesStopTime)
  );
}

const writesTitles = { yes: 'No primary takes writes', maybe: 'Writes may be down' } as const;

export function titleOf(cause: ReportedFinding, others: readonly ReportedFinding[]): string {
  const { subject, outage, title } = topicOf(cause);
  if (outage !== undefined && provesOutage(cause)) return outage.title;
  const place = subject === undefined && cause.subject !== wholeGroup ? ` (${cause.subject})` : '';
  const writesDown = subject === 'primary' ? areWritesDown(cause, others) : undefined;
  const generalTitle = writesDown === undefined ? title : writesTitles[writesDown];
  return `${traitsOf(cause.reason).title ?? generalTitle}${place}`;
}

/** A node with one of these is not fully checked, so its other findings disappear without being fixed. */
const maskingReasons: readonly string[] = [
  ...standbyDownReasons,
  Reason.NodeDrained,
  Reason.NodeStopping,
  Reason.HostUnusable,
  Reason.CandidateHostSilent,
  Reason.OldPrimaryHostSilent,
];

/** True if the alert must stay open although its own findings are gone, since `finding` may hide or continue them. */
function keepsAlertOpen(
  finding: ReportedFinding,
  entry: AlertRecord,
  active: AlertFindings,
  { status: { notices }, wall }: Context,
): boolean {
  const { reason, severity, condition, acknowledged } = finding;
  // These reasons have the same condition as a switchover that is blocked, but must not keep its alert open.
  if (acknowledged === true || hasMoved(reason) || reason === Reason.WaitingForWindow) return false;
  const topic = topicOf(finding);
  const isCritical = severity === 'critical' && !isLatent(finding);
  // Without connections or a primary, nothing else can be checked.
  if (topic.subject === 'primary' || (topic.subject === 'settings' && isCritical)) return true;
  if (topic.subject === entry.subject || findingId(finding) === entry.subject) return true;
  if (condition !== undefined && topicsWith(entry.subject).some((own) => own.condition === condition))
    return true;
  const [, ...about] = notifiedCause(entry);
  const isRelated = finding.subject.split('/').some((part) => about.includes(part));
  if (isCritical) return isRelated || (topic.kind === 'ProgramTrouble' && entry.as?.kind === topic.kind);
  if (entry.as?.severity === 'critical') return false;
  if (isAftermath(finding)) return false;
  if (maskingReasons.includes(reason)) return isRelated || about.includes(wholeGroup);
  // A finding about the same node or unit continues this alert if its own began after this one cleared, or just before.
  const [subject] = [...active].find(([, findings]) => findings.includes(finding)) ?? [];
  const since = notices?.troubles?.find((other) => other.subject === subject)?.since;
  const isNew = since === undefined || instantOf(wall, since) > instantOf(wall, entry.reasonSince) - calmMs;
  return isRelated && subject !== undefined && isNew;
}

/** Whether an open incident's summary resolves the alert. It also says whether the group is protected again. */
export const endsWithSummary = ({ ofIncident, subject }: AlertRecord): boolean =>
  ofIncident === true || subject === 'protection';

/** Resolves a sent alert after `calmMs` without findings. An incident's alert waits longer, for the summary. */
function resolvingStep(
  known: AlertRecord,
  sent: NonNullable<AlertRecord['as']>,
  active: AlertFindings,
  context: Context,
): Step {
  const { status, recipients, now, wall, incident } = context;
  const { findings = [] } = status;
  const { wellSince = stamp(wall, now), ...entry } = known;
  const { subject, told = [] } = entry;
  const [topic] = topicsWith(subject);
  // A change of primary suspends the checks that have no condition.
  const isSuspended = status.transition !== undefined && topicsWith(subject).every((own) => !own.condition);
  if (isSuspended || findings.some((one) => keepsAlertOpen(one, entry, active, context)))
    return { alert: entry };
  const isResolved = (one: AlertRecord): boolean =>
    one.wellSince !== undefined &&
    now - instantOf(wall, one.wellSince) >=
      (incident !== undefined && endsWithSummary(one) ? maxDelayMs : calmMs);
  if (!isResolved({ ...entry, wellSince })) return { alert: { ...entry, wellSince } };
  const acknowledgedFindings = findings.filter(({ acknowledged }) => acknowledged === true);
  const isPartlyAcknowledged = acknowledgedFindings.some((one) => topicOf(one).subject === subject);
  const title = acknowledgedFindings.some((one) => wasNotified(entry, one))
    ? 'A warning was acknowledged'
    : ((isPartlyAcknowledged ? undefined : topic?.resolvedTitle) ?? `Resolved: ${sent.title}`);
  const others = (status.notices?.troubles ?? []).filter(
    (one) => one.subject !== subject && !isResolved(one),
  );
  const text = otherProblems(findings, context) ?? allClear(status, others) ?? `${title}.`;
  const to = told.filter((name) => recipients.some((one) => one.name === name));
  return { draft: { ...sent, state: 'resolved', subject, title, text, to } };
}

/** The all-clear sentence. It is omitted during an outage, and while one of the `remaining` alerts is firing. */
export const allClear = (status: Status, remaining: readonly AlertRecord[]): string | undefined =>
  openOutage(status) || remaining.some(({ as }) => as !== undefined)
    ? undefined
    : 'You need not do anything.';

export const otherProblems = (
  findings: readonly ReportedFinding[],
  { statusCommand }: Context,
): string | undefined =>
  findings.some((one) => isAlarming(one) || (one.severity !== 'info' && one.acknowledged !== true))
    ? `Other problems remain. To list them, run: ${statusCommand}`
    : undefined;
