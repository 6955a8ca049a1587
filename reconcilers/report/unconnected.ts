import type { Status } from '../../crd/status.ts';
import { conditionOf } from '../facts/condition-of.ts';
import type { Clocks } from '../facts/time/wall-clock.ts';
import { worded } from '../facts/wording.ts';
import { toReportedFinding } from '../findings/reported.ts';
import { type Finding, Reason } from '../reasons.ts';
import { asCondition } from './conditions.ts';
import { withGroupSettling } from './downtime/settling.ts';

/**
 * Builds the status of a group that the controller cannot probe: Ready is False, and all other conditions are Unknown.
 */
export function unconnectedStatus(
  status: Status,
  why: Finding,
  at: Clocks & { readonly generation: number },
): Status {
  const otherTypes = (status.conditions ?? []).map(({ type }) => type).filter((type) => type !== 'Ready');
  return withGroupSettling(at, status, {
    ...status,
    observedGeneration: at.generation,
    findings: [toReportedFinding({}, { ...why, severity: 'critical', condition: 'Ready' })],
    conditions: ['Ready', ...otherTypes].map((type) =>
      asCondition({ ...at, status }, type, { ...why, status: type === 'Ready' ? 'False' : 'Unknown' }),
    ),
  });
}

/** Whether a reconcile pass wrote this status. `unconnectedStatus` leaves every condition but Ready unknown. */
export const isFromPass = ({ conditions = [] }: Status): boolean =>
  conditions.some(({ type, status }) => type !== 'Ready' && status !== 'Unknown');

/** Builds the finding for a group that is left alone because another controller, `rival`, is connected to its Redis. */
export function otherController(
  group: string,
  rival: { readonly group: string; readonly address: string },
): Finding {
  const host = rival.address.replace(/:\d+$/, '');
  const reason = Reason.OtherController;
  if (rival.group !== group) {
    const fact = `The group ${rival.group} (controller at ${host}) already manages a Redis server of this group, so this group changes nothing.`;
    return worded({ reason, fact, step: 'Delete one of the groups, or correct spec.nodes.' });
  }
  return worded({
    reason,
    fact: `Another controller, at ${host}, already manages these Redis servers as the group ${group}, so this one changes nothing.`,
    step: 'Stop one of the controllers.',
    more: 'If each has its own copy of the group, you can delete one copy instead.',
  });
}

/** Returns the OtherController finding if the controller that wrote this status is waiting for another one. */
export function recordedRival(status: Status): Finding | undefined {
  const ready = conditionOf(status, 'Ready');
  return ready?.reason === Reason.OtherController
    ? { reason: Reason.OtherController, message: ready.message }
    : undefined;
}
