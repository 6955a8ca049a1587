/** Groups findings into alerts by topic, so that a cause and its consequences are sent as one notification. */
import type { NoticeKind } from '../../crd/spec/notify-spec.ts';
import type { ReportedFinding } from '../../crd/status/finding-status.ts';
import { causeIn, findingId } from '../findings/reported.ts';
import { type ConditionType, Reason } from '../reasons.ts';
import { isPrimaryFailure } from './writes-down.ts';

export interface Topic {
  /** The topic covers the findings that have one of these reasons, or this condition. */
  readonly reasons?: readonly string[];
  readonly condition?: ConditionType;
  /** All its findings form one alert with this public key. Absent: each finding is its own alert, REASON/SUBJECT. */
  readonly subject?: string;
  /** Subjects of other alerts. While one of those has findings, this topic's findings join it as consequences. */
  readonly partOf?: readonly string[];
  readonly kind: NoticeKind;
  /** How long (ms) an alert is pending before it fires. The default depends on its severity. */
  readonly graceMs?: number;
  /** The alert's title, unless the reason of its cause has one. */
  readonly title: string;
  /** The title if the cause has one of `reasons`, which prove an outage. */
  readonly outage?: { readonly title: string; readonly reasons: readonly string[] };
  readonly resolvedTitle?: string;
}

export const standbyDownReasons: readonly string[] = [
  Reason.CandidateUnreachable,
  Reason.CandidateNotReplica,
  Reason.CandidateLinkDown,
  Reason.CandidateSyncing,
  Reason.CandidateNeverInSync,
  Reason.CandidateHistoryUnknown,
  Reason.CandidateTooFarBehind,
  Reason.CandidateStalenessUnknown,
  Reason.CandidateDataIncomplete,
  Reason.NodeSwitchedOff,
  Reason.NodeFoundOff,
];

const units = { subject: 'units', partOf: ['primary'], resolvedTitle: 'Every program runs again' } as const;

/** A finding belongs to the first topic that covers it. */
const topics: readonly Topic[] = [
  {
    reasons: [Reason.SpecInvalid, Reason.Unconnected, Reason.OtherController],
    subject: 'settings',
    kind: 'ActionNeeded',
    graceMs: 30_000,
    title: 'Understudy cannot use the present settings',
    resolvedTitle: 'Understudy uses the present settings again',
  },
  {
    reasons: [Reason.WrongNodeSwitchedOff],
    kind: 'ActionNeeded',
    graceMs: 0,
    title: 'A fence has switched the wrong node off',
  },
  {
    condition: 'PrimaryAvailable',
    subject: 'primary',
    kind: 'ActionNeeded',
    title: 'The primary needs attention',
    resolvedTitle: 'The primary is available again',
  },
  {
    reasons: [Reason.SplitBrain],
    subject: 'second-primary',
    partOf: ['primary'],
    kind: 'ActionNeeded',
    title: 'Two nodes are primaries',
    resolvedTitle: 'Only one node takes writes again',
  },
  {
    ...units,
    reasons: [Reason.UnitsNotProvedStopped],
    kind: 'ActionNeeded',
    title: 'The programs wait for your answer',
  },
  { ...units, condition: 'UnitsPlaced', kind: 'ProgramTrouble', title: 'A program does not run' },
  {
    reasons: [Reason.RunsElsewhere],
    subject: 'second-copy',
    kind: 'ProgramTrouble',
    graceMs: 5_000,
    title: 'A second copy of a program runs',
    resolvedTitle: 'Every program runs once again',
  },
  { reasons: [Reason.HeartbeatUnreadable], kind: 'ProgramTrouble', title: 'A program needs attention' },
  {
    condition: 'ProgramsAlive',
    subject: 'programs',
    partOf: ['primary', 'units'],
    kind: 'ProgramTrouble',
    title: 'A program hangs',
    resolvedTitle: 'Every program gives signs of life again',
  },
  {
    reasons: [Reason.Paused, Reason.RedisCrashLooping, Reason.ResyncFailing],
    condition: 'FailoverReady',
    subject: 'protection',
    partOf: ['primary', 'second-primary'],
    kind: 'ProtectionLost',
    title: 'A failover is at risk',
    outage: {
      title: 'No failover is possible',
      reasons: [
        ...standbyDownReasons,
        Reason.CandidatePriorityZero,
        Reason.CandidateStartsAsReplica,
        Reason.FailoverIsManual,
        Reason.Paused,
      ],
    },
    resolvedTitle: 'A failover would succeed now',
  },
  {
    // A fence often fails because the hypervisor was lost with its node, so it joins the alert about that node.
    reasons: [Reason.FenceFailed, Reason.FenceFailing],
    partOf: ['primary', 'units', 'protection'],
    kind: 'ActionNeeded',
    title: 'A fence has failed',
  },
  {
    condition: 'ReplicaInSync',
    partOf: ['primary', 'second-primary', 'protection'],
    kind: 'ProtectionLost',
    title: 'A standby is not in sync',
  },
  {
    condition: 'PrimaryAsRequested',
    subject: 'request',
    partOf: ['primary'],
    kind: 'ActionNeeded',
    graceMs: 60_000,
    title: 'The requested primary cannot take over',
    resolvedTitle: 'No request waits any more',
  },
  {
    reasons: [Reason.SourceInvalid, Reason.SourceRewritten, Reason.SourceMissing, Reason.SourceStale],
    subject: 'git',
    kind: 'ActionNeeded',
    title: 'The newest commit is not in force',
    resolvedTitle: 'No commit waits any more',
  },
  {
    condition: 'DrillsPass',
    subject: 'drills',
    kind: 'ActionNeeded',
    title: 'No drill has passed lately',
    resolvedTitle: 'Drills pass again',
  },
  {
    condition: 'BackupsGood',
    subject: 'backups',
    kind: 'ActionNeeded',
    title: 'There is no good backup',
    resolvedTitle: 'There is a good backup again',
  },
  {
    condition: 'NotificationsDelivered',
    subject: 'sinks',
    kind: 'ActionNeeded',
    // Most notification services recover within these ten minutes.
    graceMs: 600_000,
    title: 'Some messages do not arrive',
    resolvedTitle: 'Messages arrive everywhere again',
  },
];

const otherTopic: Topic = { kind: 'ActionNeeded', title: 'The group needs attention' };

export const topicOf = ({ reason, condition }: ReportedFinding): Topic =>
  topics.find(
    (topic) => topic.reasons?.includes(reason) || (condition !== undefined && topic.condition === condition),
  ) ?? otherTopic;

export const topicsWith = (subject: string): readonly Topic[] =>
  topics.filter((topic) => topic.subject === subject);

/** These raise no alert, because `report/occurrences.ts` sends them as one-time events. */
const sentAsEvents: readonly string[] = [Reason.SwitchoverFailed, Reason.RetryingLater, Reason.DrillFailed];

/** Whether a finding is worth a notification. A pause is expected, but a forgotten one leaves the group unprotected. */
export const isAlarming = ({ reason, severity, acknowledged }: ReportedFinding): boolean =>
  acknowledged !== true &&
  (severity !== 'info' || reason === Reason.Paused) &&
  !sentAsEvents.includes(reason);

export const provesOutage = (finding: ReportedFinding): boolean =>
  topicOf(finding).outage?.reasons.includes(finding.reason) === true;

const outageTopics: readonly (string | undefined)[] = ['primary', 'second-primary', 'units', 'programs'];

const disruptionReasons: readonly string[] = [
  ...standbyDownReasons,
  Reason.CandidateHostSilent,
  Reason.OldPrimaryHostSilent,
  Reason.PeerControllerMissing,
  Reason.NodeStopping,
  Reason.PowerOffPending,
  Reason.WrongNodeSwitchedOff,
  Reason.WaitingForLease,
  Reason.PrimaryRefusesWrites,
  Reason.WritesPaused,
  Reason.RedisCrashLooping,
  Reason.ResyncFailing,
];

/** Whether a node or a program does not work, which is what an incident is about. Any other finding is a risk. */
export const isDisruption = (finding: ReportedFinding): boolean =>
  finding.acknowledged !== true &&
  finding.reason !== Reason.NodeDrained &&
  (disruptionReasons.includes(finding.reason) ||
    finding.condition === 'ReplicaInSync' ||
    outageTopics.includes(topicOf(finding).subject));

/** True for a finding that an incident leaves behind when everything works again. */
export const isAftermath = ({ reason }: Pick<ReportedFinding, 'reason'>): boolean =>
  reason === Reason.DataPreserved || reason === Reason.DataDiscarded || reason === Reason.ProgramsOverlapped;

export type AlertFindings = Map<string, ReportedFinding[]>;

/** Groups the findings by the subject of their alert. The cause comes first, and its consequences last. */
export const alertsIn = (findings: readonly ReportedFinding[]): AlertFindings =>
  groupByAlert(findings, alertOfCause);

/** For webhooks: like `alertsIn`, but a finding that joins the alert of its `cause` keeps its own alert as well. */
export const separateAlertsIn = (findings: readonly ReportedFinding[]): AlertFindings =>
  new Map([...groupByAlert(findings), ...alertsIn(findings)]);

function groupByAlert(findings: readonly ReportedFinding[], placeOf?: typeof alertOfCause): AlertFindings {
  const alerts: AlertFindings = new Map();
  // A restore stops programs and replication on purpose. Its finding turns critical if it fails or is stuck.
  const restore = findings.find(
    (one) => one.reason === Reason.RestoreInProgress && one.condition === 'PrimaryAvailable',
  );
  if (restore !== undefined && !isAlarming(restore)) return alerts;
  const weight = (one: ReportedFinding): number => Number(isPrimaryFailure(one) || provesOutage(one));
  const alarming = findings.filter(isAlarming).sort((one, other) => weight(other) - weight(one));
  for (const topic of [...topics, otherTopic]) {
    const parent = topic.partOf?.find((subject) => alerts.has(subject));
    for (const finding of alarming.filter((one) => topicOf(one) === topic)) {
      const subject = parent ?? placeOf?.(alerts, finding) ?? topic.subject ?? findingId(finding);
      alerts.set(subject, [...(alerts.get(subject) ?? []), finding]);
    }
  }
  // An expected state, such as a cooldown or a drain, raises no alert. It is added as it may explain a
  // missing failover.
  alerts
    .get('primary')
    ?.push(...findings.filter((one) => one.condition === 'PrimaryAvailable' && !isAlarming(one)));
  return alerts;
}

/** Returns the subject of the alert that already contains the finding's cause. */
function alertOfCause(alerts: AlertFindings, finding: ReportedFinding): string | undefined {
  const isOnLostNode = ({ reason, subject }: ReportedFinding): boolean =>
    finding.reason === Reason.PeerControllerMissing &&
    reason === Reason.CandidateUnreachable &&
    subject === finding.subject;
  return [...alerts].find(([, all]) => causeIn(all, finding) !== undefined || all.some(isOnLostNode))?.[0];
}
