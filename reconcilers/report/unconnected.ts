import type { Status } from '../../crd/status.ts';
import { reported } from '../findings/reported.ts';
import type { Finding } from '../reasons.ts';
import { asCondition } from './conditions.ts';

/** The status of a group whose nodes cannot be checked: everything except the reason is unknown. */
export function unconnectedStatus(
  status: Status,
  why: Finding,
  at: { readonly generation: number; readonly now: number },
): Status {
  const others = (status.conditions ?? []).map(({ type }) => type).filter((type) => type !== 'Ready');
  return {
    ...status,
    observedGeneration: at.generation,
    findings: [reported({}, { ...why, severity: 'critical', condition: 'Ready' })],
    conditions: ['Ready', ...others].map((type) =>
      asCondition({ ...at, status }, type, { ...why, status: type === 'Ready' ? 'False' : 'Unknown' }),
    ),
  };
}

/** Whether a reconcile pass wrote this status. `unconnectedStatus` leaves every condition but Ready unknown. */
export const isFromPass = ({ conditions = [] }: Status): boolean =>
  conditions.some(({ type, status }) => type !== 'Ready' && status !== 'Unknown');
