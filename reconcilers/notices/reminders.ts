/** Reminds people of unresolved problems, with one message for each sink (docs/design/status.md#reminders). */

import type { NoticeKind } from '../../crd/spec/notify-spec.ts';
import type { ReportedFinding } from '../../crd/status/finding-status.ts';
import type { Reminders } from '../../crd/status/internal-status.ts';
import type { AlertRecord } from '../../crd/status/notice-status.ts';
import type { Status } from '../../crd/status.ts';
import { type Clocks, pastInstantOf, secondsSince, stamp } from '../facts/time/wall-clock.ts';
import { withFields } from '../fields.ts';
import { findingId, underCauses } from '../findings/reported.ts';
import { Reason } from '../reasons.ts';
import { formatSeconds } from '../report/quantities.ts';
import { isFromPass } from '../report/unconnected.ts';
import { type Context, type Draft, titleOf } from './alert-record.ts';
import { alertsIn, isAlarming, topicOf } from './alerts.ts';
import type { Recipient } from './recipients.ts';

const dayMs = 86_400_000;
export const reminderPeriodMs = { critical: dayMs, warning: 7 * dayMs } as const;

/** Problems beyond this many characters are only counted, so that no command is truncated. */
const maxListChars = 1_500;

interface Problem {
  readonly kind: NoticeKind;
  readonly severity: keyof typeof reminderPeriodMs;
  readonly title: string;
  /** The present findings, the cause first. */
  readonly findings: readonly [ReportedFinding, ...ReportedFinding[]];
  readonly since: string;
  /** Absent for a problem that raises no alert, such as a drain. `alert.as` is the last notification sent. */
  readonly alert?: AlertRecord;
}

interface DueReminders {
  readonly reminders: Reminders | undefined;
  readonly drafts: readonly Draft[];
}

/** Returns the due reminders and the schedule to store. If one problem is due, its sink is reminded of all of them. */
export function remindersOf(entries: readonly AlertRecord[], context: Context): DueReminders {
  const { status, now, wall } = context;
  const recipients = context.recipients.filter(({ wantsReminders }) => wantsReminders);
  if (recipients.length === 0) return { reminders: undefined, drafts: [] };
  const { sinks: before = [], findings: noted = [] } = status.internal?.reminders ?? {};
  const unalerted = unalertedProblems(context);
  // `findings` stores when each problem without an alert began. None is resolved while the controller cannot connect.
  const findings = isFromPass(status) || unalerted.length > 0 ? unalerted.map(toRecord) : noted;
  const steps = recipients.flatMap((recipient) => {
    const { name, kinds } = recipient;
    const sentAlerts = entries.filter(
      ({ told, summarised }) => told?.includes(name) || summarised?.includes(name),
    );
    if (sentAlerts.length === 0 && findings.length === 0) return [];
    // A sink without a recorded time starts its period now, so a store that drops the record causes no flood.
    const time = before.find((sink) => sink.name === name)?.time ?? stamp(wall, now);
    const problems = [...alertedProblems(sentAlerts, status), ...unalerted].filter(({ kind }) =>
      kinds.includes(kind),
    );
    return problems.some((problem) => isDue(problem, time, context))
      ? [{ sink: { name, time: stamp(wall, now) }, drafts: draftsFor(recipient, problems, context) }]
      : [{ sink: { name, time }, drafts: [] }];
  });
  const sinks = steps.map(({ sink }) => sink);
  return {
    reminders: sinks.length === 0 ? undefined : withFields<Reminders>({ sinks }, { findings }),
    drafts: steps.flatMap(({ drafts }) => drafts),
  };
}

const toRecord = ({ findings: [finding], since }: Problem) => ({ id: findingId(finding), since });

/**
 * True a full period after both the last reminder and the alert's last update. A time in the future postpones nothing.
 */
function isDue({ severity, since, alert }: Problem, remindedTime: string, clocks: Clocks): boolean {
  const times = [remindedTime, alert?.as?.alert?.time ?? since];
  return times.every((time) => clocks.now - pastInstantOf(clocks, time) >= reminderPeriodMs[severity]);
}

/** The problems behind open alerts, except an alert that stays open only because its node cannot be checked. */
function alertedProblems(entries: readonly AlertRecord[], { findings = [] }: Status): Problem[] {
  if (entries.length === 0) return [];
  const active = alertsIn(findings);
  return entries.flatMap((entry): Problem[] => {
    const [cause, ...others] = active.get(entry.subject) ?? [];
    if (cause === undefined) return [];
    const severity = [cause, ...others].some((one) => one.severity === 'critical') ? 'critical' : 'warning';
    const { since, as: { kind } = topicOf(cause) } = entry;
    return [
      { kind, severity, title: titleOf(cause, others), findings: [cause, ...others], since, alert: entry },
    ];
  });
}

/**
 * Returns what raises no alert but needs reminders: an indefinite hold or drain, and a warning sent only as an event.
 */
function unalertedProblems({ status, now, wall }: Context): Problem[] {
  const { findings = [], internal } = status;
  return findings.flatMap((finding): Problem[] => {
    const topic =
      finding.acknowledged === true || isAlarming(finding) ? undefined : quietTopic(finding, status);
    if (topic === undefined) return [];
    const noted = internal?.reminders?.findings?.find(({ id }) => id === findingId(finding));
    return [{ ...topic, severity: 'warning', findings: [finding], since: noted?.since ?? stamp(wall, now) }];
  });
}

function quietTopic(finding: ReportedFinding, status: Status): Pick<Problem, 'kind' | 'title'> | undefined {
  const { reason, subject, severity } = finding;
  const isIndefinite = (requests: Status['heldUnits']): boolean =>
    requests?.some(({ name, until }) => name === subject && until === undefined) === true;
  if (reason === Reason.UnitHeld && isIndefinite(status.heldUnits))
    return { kind: 'ProgramTrouble', title: `${subject} is still held` };
  if (reason === Reason.NodeDrained && isIndefinite(status.drainedNodes))
    return { kind: 'ProtectionLost', title: `${subject} is still drained` };
  return severity === 'info' ? undefined : { kind: topicOf(finding).kind, title: titleOf(finding, []) };
}

/** Builds a sink's reminder: one digest of all problems, except alerts that the sink itself keeps open. */
function draftsFor(
  { name, keepsAlerts }: Recipient,
  problems: readonly Problem[],
  context: Context,
): Draft[] {
  // PagerDuty and Alertmanager get each alert again under its own key. That reopens it if somebody closed it by hand.
  const alerts = problems.flatMap((problem): Draft[] => {
    const { as: sent, subject = '' } = problem.alert ?? {};
    if (!keepsAlerts || sent === undefined) return [];
    return [{ ...sent, state: 'firing', subject, text: problemText(problem, context), to: [name] }];
  });
  const [first, ...others] = problems
    .filter(({ alert }) => !alerts.some(({ subject }) => subject === alert?.subject))
    .sort((one, other) => reminderPeriodMs[one.severity] - reminderPeriodMs[other.severity]);
  return first === undefined ? alerts : [...alerts, { ...digest(first, others, context), to: [name] }];
}

function digest(first: Problem, others: readonly Problem[], context: Context): Omit<Draft, 'to'> {
  const { kind, severity } = first;
  const lines = [problemText(first, context)];
  for (const line of others.map((problem) => problemText(problem, context)))
    if ([...lines, line].join('\n').length <= maxListChars) lines.push(line);
  const unlisted = others.length + 1 - lines.length;
  if (unlisted > 0) lines.push(`And ${unlisted} more. To list them, run: ${context.statusCommand}`);
  if ([first, ...others].some((problem) => problem.severity !== 'critical'))
    lines.push('If a warning, pause, hold or drain is meant to stay, add its reason to spec.acknowledge.');
  const title = `Reminder: ${first.title}${others.length === 0 ? '' : `, and ${others.length} more`}`;
  return { kind, state: 'news', subject: 'reminder', severity, title, text: lines.join('\n') };
}

function problemText({ findings, since }: Problem, clocks: Clocks): string {
  const [{ reason, subject }] = findings;
  const messages = new Set(underCauses(findings).map(({ message }) => message));
  const age = formatSeconds(secondsSince(clocks, since));
  return `For ${age} (${reason}, ${subject}): ${[...messages].join('\n')}`;
}
