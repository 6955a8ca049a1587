import type { Condition, Status } from '../../crd/status.ts';
import { isoTime } from '../facts/iso-time.ts';
import { reported } from '../findings/reported.ts';
import type { Finding } from '../reasons.ts';

/** The status of a group whose nodes cannot be checked: everything except the reason is unknown. */
export function unconnectedStatus(
  status: Status,
  why: Finding,
  at: { readonly generation: number; readonly now: number },
): Status {
  const judge = (type: Condition['type'], verdict: Condition['status']): Condition => {
    const before = status.conditions?.find((condition) => condition.type === type);
    const lastTransitionTime = before?.status === verdict ? before.lastTransitionTime : isoTime(at.now);
    return {
      type,
      status: verdict,
      reason: why.reason,
      message: why.message,
      observedGeneration: at.generation,
      lastTransitionTime,
    };
  };
  const others = (status.conditions ?? []).filter((condition) => condition.type !== 'Ready');
  return {
    ...status,
    observedGeneration: at.generation,
    findings: [reported({}, { ...why, severity: 'critical', condition: 'Ready' })],
    conditions: [judge('Ready', 'False'), ...others.map((condition) => judge(condition.type, 'Unknown'))],
  };
}

/** Whether a reconcile pass wrote this status. `unconnectedStatus` leaves every condition but Ready unknown. */
export const isFromPass = ({ conditions = [] }: Status): boolean =>
  conditions.some(({ type, status }) => type !== 'Ready' && status !== 'Unknown');
