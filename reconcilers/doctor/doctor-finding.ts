import type { Remedy, ReportedFinding, Severity } from '../../crd/status/finding-status.ts';
import { printed } from '../facts/advice.ts';
import { severityOf, toReportedFinding } from '../findings/reported.ts';
import { type Finding, traitsOf } from '../reasons.ts';

/** A finding as `doctor` and `adopt` print it. The fields are their public JSON format. */
export interface DoctorFinding {
  /** A stable identifier for the kind of fault. */
  readonly subject: string;
  /** 1: data or money may be lost now. 2: it matters in a failure. 3: it costs time or is untidy. */
  readonly urgency: 1 | 2 | 3;
  readonly message: string;
  /** Where the command is run: a node, or the controller. */
  readonly on?: string;
  readonly command?: string;
  /** The commands as data. `on` and `command` show the first. */
  readonly remedies?: readonly Remedy[] | undefined;
  /** The reason and subject (`about`) to list in `spec.acknowledge`. If `reason` is absent, `subject` is the reason. */
  readonly reason?: string;
  readonly about?: string;
}

/** For a finding without `remedies`: where to fix it and, for `adopt`, the shell command that does. */
export type WithFix<T> = T & Pick<DoctorFinding, 'on' | 'command'>;

const urgencies: Readonly<Record<Severity, DoctorFinding['urgency']>> = { critical: 1, warning: 2, info: 3 };

/** The reason under which a finding is printed and acknowledged. */
export const faultOf = (reason: string): string => traitsOf(reason).sameFault ?? reason;

export function asDoctorFinding(finding: WithFix<ReportedFinding>): DoctorFinding {
  const { reason, severity, subject, condition, message, remedies, on } = finding;
  const urgency = condition === 'FailoverReady' ? 1 : urgencies[severity];
  const [first] = remedies ?? [];
  const fix = first ? { on: first.on, command: printed(first), remedies } : on && { on };
  const names = { subject: reason, reason: faultOf(reason), about: subject };
  return { ...names, urgency, ...traitsOf(reason).inDoctor, message, ...fix };
}

/** Fills in the default severity and subject. */
export function withDefaults(finding: WithFix<Finding>): WithFix<ReportedFinding> {
  const { on } = finding;
  return { ...toReportedFinding({}, finding), ...(on && { on }) };
}

/** Converts a finding for `adopt`. Its own checks name no subject, and are printed without `reason` and `about`. */
export function asObstacle(finding: WithFix<Finding>): DoctorFinding {
  const { reason, subject, message, on, command } = finding;
  if (subject !== undefined) return asDoctorFinding(withDefaults(finding));
  const urgency = urgencies[severityOf(finding)];
  return { subject: reason, urgency, message, ...(on && { on }), ...(command && { command }) };
}

export const byUrgency = (one: DoctorFinding, other: DoctorFinding): number => one.urgency - other.urgency;
