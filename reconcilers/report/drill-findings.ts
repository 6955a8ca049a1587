import { say } from '../facts/advice.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { understudy } from '../facts/operator-command.ts';
import { overdueSince } from '../facts/schedule-in-force.ts';
import type { Finding } from '../reasons.ts';
import { Reason } from '../reasons.ts';
import { formatTime } from './quantities.ts';

/** Why nobody knows whether a standby would take over: the last drill failed, or the last good one is too old. */
export function whyNotDrilled(group: GroupFacts): Finding | undefined {
  const { spec, status, drillDue: due } = group;
  const { last, lastPassTime, since } = status.drills ?? {};
  if (spec.drill === undefined) return undefined;
  const again = understudy(group, 'drill', 'switchover');
  if (last?.outcome === 'Failed') {
    const advice = say`The drill of ${formatTime(last.startTime)} failed: ${last.message} The schedule waits until one has passed. To hold one, run: ${again}`;
    return { reason: Reason.DrillFailed, ...advice };
  }
  const from = overdueSince(lastPassTime ?? since, due);
  if (from === undefined) return undefined;
  const advice = say`No drill has passed since ${formatTime(from)}. One of the schedule begins only while the group is healthy and FailoverReady. To hold one now, run: ${again}`;
  return { reason: Reason.DrillOverdue, ...advice };
}
