import type { ReportedFinding } from '../../crd/finding-status.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { withProbed } from '../findings/current.ts';
import { noPersistence } from '../findings/redis-limits.ts';
import { isAcknowledged, isSameFinding, wholeGroup } from '../findings/reported.ts';
import { rewriteHazard } from '../plan/settings/config-rewrite.ts';
import { Reason } from '../reasons.ts';
import { groupAilments } from './group-checks.ts';
import { machineAilments } from './machine-checks.ts';
import { type Ailment, fixedBy, type Patient } from './patient.ts';
import { redisAilments } from './redis-checks.ts';

/** Each finding, and each result of doctor's own checks, is in one of the first three lists. */
export interface Examination {
  /** What needs fixing, the most urgent first. */
  readonly ailments: readonly Ailment[];
  readonly notes: readonly Ailment[];
  readonly acknowledged: readonly Ailment[];
  /** The list that status shows. */
  readonly findings: readonly ReportedFinding[];
}

/** One probe decides these. It is newer than the record, so a fix shows immediately. */
const decidedByProbe: readonly string[] = [
  Reason.Paused,
  Reason.UnitHeld,
  Reason.NodeDrained,
  Reason.UnitEnabledAtBoot,
  Reason.CommandDenied,
  Reason.HostUnusable,
  Reason.CandidatePriorityZero,
  Reason.CandidateUnitMissing,
  Reason.CandidateUnreachable,
  Reason.UnitNotSetUp,
  Reason.AddressNotServed,
  Reason.ResyncGuardUnavailable,
  Reason.NoPersistence,
  Reason.SettingsDiffer,
];

/** Subjects and urgencies that programs know from `doctor --json`. */
const released: Readonly<Record<string, Pick<Ailment, 'subject' | 'urgency'>>> = {
  [Reason.UnitHeld]: { subject: 'held', urgency: 3 },
  [Reason.NodeDrained]: { subject: 'drained', urgency: 2 },
  [Reason.NoPersistence]: { subject: 'save', urgency: 2 },
  [Reason.OtherController]: { subject: Reason.OtherController, urgency: 1 },
};

/** Own checks that describe the same fault as a finding about that node, and are shown instead. */
const describes: Readonly<Record<string, Reason>> = {
  program: Reason.UnitsNotRunning,
  'replica-priority': Reason.CandidatePriorityZero,
  'config-rewrite': Reason.ConfigFileNotWritten,
};

function currentFindings({ group, recorded }: Patient): readonly ReportedFinding[] {
  const { findings: probed = [] } = group.status;
  if (recorded === undefined) return probed;
  // Only the controller compares files.
  const files = group.spec.units.flatMap(({ sameFiles = [] }) => sameFiles);
  const isFixed = (one: ReportedFinding): boolean =>
    decidedByProbe.includes(one.reason) &&
    !files.some((path) => one.subject.endsWith(path)) &&
    !probed.some((other) => isSameFinding(one, other));
  return withProbed(
    recorded.filter((one) => !isFixed(one)),
    probed,
  );
}

/** Doctor has read the config files, and knows where CONFIG REWRITE must not be advised. */
function withSafeRemedy(finding: ReportedFinding, { group, nodes }: Patient): ReportedFinding {
  const node = nodes.find(({ facts }) => facts.name === finding.subject);
  if (
    finding.reason !== Reason.NoPersistence ||
    node?.config === undefined ||
    rewriteHazard(node.config) === undefined
  )
    return finding;
  const { message, remedies = [] } = noPersistence(group, node.facts, true) ?? finding;
  return { ...finding, message, remedies: [...remedies] };
}

function asAilment({ reason, severity, subject, condition, message, remedies }: ReportedFinding): Ailment {
  const urgency =
    severity === 'critical' || condition === 'FailoverReady' ? 1 : severity === 'warning' ? 2 : 3;
  const fix = remedies?.[0] && { ...fixedBy(remedies[0]), remedies };
  return { subject: reason, urgency, ...released[reason], reason, about: subject, message, ...fix };
}

/** Expected states need no fixing, unless they keep a program stopped or prevent a failover. */
const isNote = ({ severity, reason, condition }: ReportedFinding): boolean =>
  severity === 'info' && condition !== 'FailoverReady' && released[reason] === undefined;

/** Sorts findings, and the results of doctor's own checks, into the lists. */
export function examination(
  spec: GroupFacts['spec'],
  findings: readonly ReportedFinding[],
  checked: readonly Ailment[],
): Examination {
  const own = checked.map((one) => ({
    reason: describes[one.subject] ?? one.subject,
    about: wholeGroup,
    ...one,
  }));
  const accepted = own.filter(
    ({ reason, about, urgency }) => urgency > 1 && isAcknowledged(spec, { reason, subject: about }),
  );
  const listed = findings.filter(
    ({ reason, subject }) => !own.some((one) => one.reason === reason && one.about === subject),
  );
  const open = listed.filter(({ acknowledged }) => acknowledged !== true);
  const ailments = [
    ...open.filter((one) => !isNote(one)).map(asAilment),
    ...own.filter((one) => !accepted.includes(one)),
  ];
  return {
    ailments: ailments.sort((one, other) => one.urgency - other.urgency),
    notes: open.filter(isNote).map(asAilment),
    acknowledged: [...listed.filter((one) => !open.includes(one)).map(asAilment), ...accepted],
    findings,
  };
}

/** `more`: results of checks that the controller layer makes. */
export function examine(patient: Patient, more: readonly Ailment[] = []): Examination {
  const findings = currentFindings(patient).map((finding) => withSafeRemedy(finding, patient));
  const checked = [
    ...groupAilments(patient),
    ...machineAilments(patient),
    ...redisAilments(patient),
    ...more,
  ];
  return examination(patient.group.spec, findings, checked);
}
