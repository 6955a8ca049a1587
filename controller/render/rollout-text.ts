import type { RolloutStep } from '../../crd/requests/rollout-request.ts';
import type { Status } from '../../crd/status.ts';
import { formatAge, formatTime } from '../../reconcilers/report/quantities.ts';

const activities: Readonly<Record<RolloutStep['step'], string>> = {
  Stop: 'stopping the waiting programs on',
  Load: 'loading the programs on',
  Check: 'running the checks on',
  Switchover: 'switching over to',
};

export const stepText = ({ step, node }: RolloutStep): string => `${activities[step]} ${node}`;

/** The open rollout, or else the result of the last one. */
export function rolloutLines({ rollouts }: Status, now: number): string[] {
  const { open, last } = rollouts ?? {};
  if (open !== undefined) return [`Running for ${formatAge(open.startTime, now)}: ${stepText(open)}`];
  return last === undefined ? [] : [`${last.outcome} on ${formatTime(last.completionTime)}: ${last.message}`];
}
