/**
 * Turns the findings of the checks into `status.findings`: sets severity and acknowledgement, deduplicates and sorts.
 */

import type { FailoverGroupSpec } from '../../crd/failover-group.ts';
import type { ReportedFinding, Severity } from '../../crd/status/finding-status.ts';
import type { Fault } from '../../crd/status/internal-status.ts';
import type { Status } from '../../crd/status.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { faultOn } from '../facts/internal.ts';
import { worded, wordingOf } from '../facts/wording.ts';
import { withFields } from '../fields.ts';
import type { Plan } from '../plan/plan.ts';
import type { PrimaryVerdict } from '../primary/decide-primary.ts';
import { type Advice, type Finding, Reason, traitsOf } from '../reasons.ts';

export interface Pass {
  readonly group: GroupFacts;
  readonly verdict: PrimaryVerdict;
  /** The recorded primary. */
  readonly primary: NodeFacts | undefined;
  readonly plan: Plan;
}

/** A finding as a check returns it, before it is converted for status. */
export interface Found extends Finding, Pick<ReportedFinding, 'cause' | 'condition' | 'until' | 'backup'> {
  /** True if the finding makes its condition Unknown instead of False. */
  readonly isUncertain?: boolean;
  /** True if the Ready condition names this finding even while the primary is down. */
  readonly overrides?: boolean;
  /** A shorter message that `status.findings` gets instead, if the full one quotes other findings. */
  readonly summary?: Advice;
}

type Identity = { readonly reason: string } & Pick<Finding, 'subject'>;
type Acknowledging = Pick<FailoverGroupSpec, 'acknowledge'>;

export const wholeGroup = 'group';

/** How long (ms) a critical finding or an outage lasts before it raises an alert. */
export const criticalGraceMs = 30_000;

const vitalConditions: readonly (string | undefined)[] = ['PrimaryAvailable', 'UnitsPlaced', 'ProgramsAlive'];

export const severityOf = ({ reason, severity, condition }: Found): Severity =>
  severity ?? traitsOf(reason).severity ?? (vitalConditions.includes(condition) ? 'critical' : 'warning');

/** True if critical, yet no outage: open connections outlive a certificate, and a fence matters only in a failure. */
export const isLatent = ({ reason }: Identity): boolean =>
  reason === Reason.CertificateExpiring || reason === Reason.ScriptsBypassFence;

/** True if `spec.acknowledge` covers the finding. An entry for NODE also covers the subjects NODE/…. */
export const isAcknowledged = (
  { acknowledge = [] }: Acknowledging,
  { reason, subject = wholeGroup, severity }: Identity & Pick<Finding, 'severity'>,
): boolean =>
  severity !== 'critical' &&
  acknowledge.some(
    (entry) =>
      entry.reason === reason &&
      (entry.subject === undefined || `${subject}/`.startsWith(`${entry.subject}/`)),
  );

export function toReportedFinding(spec: Acknowledging, found: Found): ReportedFinding {
  const { reason, subject = wholeGroup, cause, condition, until, backup } = found;
  const { message, fact, why, step, more, remedies } = found.summary ?? found;
  const severity = severityOf(found);
  const acknowledged = isAcknowledged(spec, { reason, subject, severity }) || undefined;
  return withFields<ReportedFinding>(
    { reason, severity, subject, message },
    {
      fact,
      why,
      step,
      more,
      remedies: remedies && [...remedies],
      cause,
      condition,
      until,
      backup,
      acknowledged,
    },
  );
}

export const isSameFinding = (one: Identity, other: Identity): boolean =>
  one.reason === other.reason && (one.subject ?? wholeGroup) === (other.subject ?? wholeGroup);

/** Keeps reporting a recorded fault that this pass cannot check, with its earlier message, or else with `fact`. */
export function carriedOver(
  status: Status,
  subject: string,
  reason: Fault['reason'],
  fact: string,
): Finding | undefined {
  const earlier = status.findings?.find((one) => isSameFinding(one, { reason, subject }));
  return (
    (earlier ?? faultOn(status, subject, reason)) &&
    worded({ reason, subject, ...wordingOf(earlier ?? { fact }) })
  );
}

/** A finding's key, REASON/SUBJECT. It is stored, and is the public subject of some notifications. */
export const findingId = ({ reason, subject = wholeGroup }: Identity): string => `${reason}/${subject}`;

const ranks: Readonly<Record<Severity, number>> = { critical: 0, warning: 1, info: 2 };
const rankOf = ({ severity, acknowledged }: ReportedFinding): number =>
  acknowledged === true ? 3 : ranks[severity];

export const sortedFindings = (findings: readonly ReportedFinding[]): ReportedFinding[] =>
  findings
    .filter((one, at) => findings.findIndex((other) => isSameFinding(one, other)) === at)
    .sort((one, other) => rankOf(one) - rankOf(other));

export const causeIn = <T extends Identity>(
  findings: readonly T[],
  { cause }: Pick<ReportedFinding, 'cause'>,
): T | undefined => (cause === undefined ? undefined : findings.find((one) => findingId(one) === cause));

/** Sorts for display: a cause is followed by its consequences. The set goes where its first member stood. */
export const underCauses = (findings: readonly ReportedFinding[]): ReportedFinding[] =>
  [...Map.groupBy(findings, (one) => causeIn(findings, one) ?? one)].flatMap(([cause, all]) => [
    cause,
    ...all.filter((one) => one !== cause),
  ]);

/** Builds `status.findings`: each fault once, under the first condition that it affects. */
export const findingsForStatus = (spec: Acknowledging, found: readonly Found[]): ReportedFinding[] =>
  sortedFindings(
    found.map((one) => {
      const condition =
        one.condition ?? found.find((twin) => twin.condition && isSameFinding(one, twin))?.condition;
      return toReportedFinding(spec, { ...one, condition });
    }),
  );
