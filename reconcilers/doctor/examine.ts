import type { ReportedFinding, Severity } from '../../crd/finding-status.ts';
import { printed } from '../facts/advice.ts';
import { noPersistence } from '../findings/redis-limits.ts';
import { isAcknowledged, wholeGroup } from '../findings/reported.ts';
import { rewriteHazard } from '../plan/settings/config-rewrite.ts';
import { Reason } from '../reasons.ts';
import { rewriteFindings } from './config-leftovers.ts';
import { groupFindings } from './group-checks.ts';
import { machineFindings } from './machine-checks.ts';
import type { Ailment, DoctorFinding, Patient } from './patient.ts';
import { redisFindings } from './redis-checks.ts';

/** Each finding, doctor's own included, is in one of the first three lists. */
export interface Examination {
  /** What needs fixing, the most urgent first. */
  readonly ailments: readonly Ailment[];
  readonly notes: readonly Ailment[];
  readonly acknowledged: readonly Ailment[];
  /** The list that status shows. */
  readonly findings: readonly ReportedFinding[];
}

type Listed = ReportedFinding & Pick<DoctorFinding, 'on' | 'isNote'>;

const noController = { subject: 'no-controller', reason: 'no-controller' };

/** Names and urgencies that programs know from `doctor --json`. */
const released: Readonly<Record<string, Partial<Ailment>>> = {
  [Reason.UnitHeld]: { subject: 'held', urgency: 3 },
  [Reason.NodeDrained]: { subject: 'drained', urgency: 2 },
  [Reason.NoPersistence]: { subject: 'save', urgency: 2 },
  [Reason.OtherController]: { urgency: 1 },
  [Reason.NoController]: noController,
  [Reason.ControllerStuck]: noController,
};

/** Own checks that see the same fault as a finding about that node, but know its remedy. They are shown instead. */
const sameFault: Readonly<Record<string, Reason>> = {
  program: Reason.UnitsNotRunning,
  'replica-priority': Reason.CandidatePriorityZero,
  'config-rewrite': Reason.ConfigFileNotWritten,
};

const urgencies: Readonly<Record<Severity, Ailment['urgency']>> = { critical: 1, warning: 2, info: 3 };
const reasonOf = ({ reason }: Listed): string => sameFault[reason] ?? reason;

export function asAilment(finding: Listed): Ailment {
  const { reason, severity, subject, condition, message, remedies, on } = finding;
  const urgency = condition === 'FailoverReady' ? 1 : urgencies[severity];
  const [first] = remedies ?? [];
  const fix = first ? { on: first.on, command: printed(first), remedies } : on && { on };
  const names = { subject: reason, reason: reasonOf(finding), about: subject };
  return { ...names, urgency, ...released[reason], message, ...fix };
}

/** Sorts the findings of the group, and doctor's own, into the lists. */
export function examination(findings: readonly ReportedFinding[], own: readonly Listed[] = []): Examination {
  const others = findings.filter(
    ({ reason, subject }) => !own.some((one) => reasonOf(one) === reason && one.subject === subject),
  );
  // Expected states need no fixing, unless they keep a program stopped or prevent a failover.
  const notes = others.filter(
    ({ severity, reason, condition }) =>
      severity === 'info' &&
      condition !== 'FailoverReady' &&
      reason !== Reason.RestoreInProgress &&
      released[reason] === undefined,
  );
  const lists = Object.groupBy([...others, ...own], (one: Listed) =>
    one.acknowledged === true ? 'acknowledged' : one.isNote || notes.includes(one) ? 'notes' : 'ailments',
  );
  return {
    ailments: (lists.ailments ?? []).map(asAilment).sort((one, other) => one.urgency - other.urgency),
    notes: (lists.notes ?? []).map(asAilment),
    acknowledged: (lists.acknowledged ?? []).map(asAilment),
    findings,
  };
}

/** Doctor has read the config files, and knows where CONFIG REWRITE must not be advised. */
function withSafeRemedy(finding: ReportedFinding, { group, nodes }: Patient): ReportedFinding {
  const node = nodes.find(({ facts }) => facts.name === finding.subject);
  if (finding.reason !== Reason.NoPersistence || !node?.config || !rewriteHazard(node.config)) return finding;
  const { message, remedies = [] } = noPersistence(group, node.facts, true) ?? finding;
  return { ...finding, message, remedies: [...remedies] };
}

/** Adds the end of each stopped program's log to the finding that names them. */
const withLogs = (findings: readonly ReportedFinding[], { nodes }: Patient): DoctorFinding[] =>
  nodes.flatMap(({ facts: { name }, logs }) => {
    const found = findings.find(
      ({ reason, subject }) => reason === Reason.UnitsNotRunning && subject === name,
    );
    const tails = Object.entries(logs)
      .filter(([, lines]) => lines.length > 0)
      .map(([unit, lines]) => [`The log of ${unit} ends with:`, ...lines].join('\n  '));
    if (found === undefined || Object.keys(logs).length === 0) return [];
    return { ...found, reason: 'program', message: [found.message, ...tails].join('\n') };
  });

/** `findings`: those of the group, as status shows them. `more`: the results of checks that need I/O. */
export function examine(
  patient: Patient,
  findings: readonly ReportedFinding[],
  more: readonly DoctorFinding[] = [],
): Examination {
  const checks = [groupFindings, machineFindings, redisFindings, rewriteFindings];
  const own = [...withLogs(findings, patient), ...checks.flatMap((check) => check(patient)), ...more].map(
    (one) => {
      const finding = { subject: wholeGroup, ...one };
      const acknowledged = isAcknowledged(patient.group.spec, { ...finding, reason: reasonOf(finding) });
      return { ...finding, acknowledged };
    },
  );
  const safe = findings.map((finding) => withSafeRemedy(finding, patient));
  return examination(safe, own);
}
