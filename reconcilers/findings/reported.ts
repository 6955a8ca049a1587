import type { FailoverGroupSpec } from '../../crd/failover-group.ts';
import type { ReportedFinding, Severity } from '../../crd/finding-status.ts';
import { type Finding, traitsOf } from '../reasons.ts';

/** A finding on its way into the list. */
export type Found = Finding & Pick<ReportedFinding, 'condition' | 'until'>;

type Acknowledging = Pick<FailoverGroupSpec, 'acknowledge'>;

export const wholeGroup = 'group';

const vital: readonly (string | undefined)[] = ['PrimaryAvailable', 'UnitsPlaced', 'ProgramsAlive'];

const severityOf = ({ reason, severity, condition }: Found): Severity =>
  severity ?? traitsOf(reason).severity ?? (vital.includes(condition) ? 'critical' : 'warning');

export const isAcknowledged = (
  { acknowledge = [] }: Acknowledging,
  {
    reason,
    subject = wholeGroup,
    severity,
  }: { readonly reason: string } & Pick<Finding, 'subject' | 'severity'>,
): boolean =>
  severity !== 'critical' &&
  acknowledge.some(
    (entry) =>
      entry.reason === reason &&
      (entry.subject === undefined || `${subject}/`.startsWith(`${entry.subject}/`)),
  );

/** A finding as status records it. */
export function reported(spec: Acknowledging, found: Found): ReportedFinding {
  const { reason, subject = wholeGroup, message, remedies, condition, until } = found;
  const severity = severityOf(found);
  return {
    reason,
    severity,
    subject,
    message,
    ...(remedies === undefined ? {} : { remedies: [...remedies] }),
    ...(condition === undefined ? {} : { condition }),
    ...(until === undefined ? {} : { until }),
    ...(isAcknowledged(spec, { reason, subject, severity }) ? { acknowledged: true } : {}),
  };
}

type Identity = Pick<ReportedFinding, 'reason' | 'subject' | 'message'>;

/** Two checks may find one fault and give it different subjects, or different words. */
export const isSameFinding = (one: Identity, other: Identity): boolean =>
  one.reason === other.reason && (one.subject === other.subject || one.message === other.message);

const ranks: Readonly<Record<Severity, number>> = { critical: 0, warning: 1, info: 2 };
const rankOf = ({ severity, acknowledged }: ReportedFinding): number =>
  acknowledged === true ? 3 : ranks[severity];

/** Without duplicates, of which the first stays; then by severity, with acknowledged findings last. */
export const inOrder = (findings: readonly ReportedFinding[]): ReportedFinding[] =>
  findings
    .filter((one, at) => findings.findIndex((other) => isSameFinding(one, other)) === at)
    .sort((one, other) => rankOf(one) - rankOf(other));
