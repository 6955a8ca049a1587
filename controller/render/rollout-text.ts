import type { RolloutRecord, RolloutStep } from '../../crd/requests/rollout-request.ts';
import type { Status } from '../../crd/status.ts';
import { isTrue } from '../../reconcilers/facts/condition-of.ts';
import { Reason } from '../../reconcilers/reasons.ts';
import { formatAge, formatTime } from '../../reconcilers/report/quantities.ts';

const activities: Readonly<Record<RolloutStep['step'], string>> = {
  Stop: 'stopping the waiting programs on',
  Load: 'loading the programs on',
  Check: 'running the checks on',
  Switchover: 'switching over to',
};

export const stepText = ({ step, node }: RolloutStep): string => `${activities[step]} ${node}`;

/** The open rollout, or else the result of the last one. */
export function rolloutLines(status: Status, now: number): string[] {
  const { open, last } = status.rollouts ?? {};
  if (open !== undefined) return [`Running for ${formatAge(open.startTime, now)}: ${stepText(open)}`];
  if (last === undefined || (last.outcome !== 'Completed' && isSuperseded(last, status))) return [];
  return [`${last.outcome} on ${formatTime(last.completionTime)}: ${last.message}`];
}

/** The primary has moved since for another reason, or the programs that did not load or pass their checks now do. */
function isSuperseded({ node, step, completionTime }: RolloutRecord, status: Status): boolean {
  const { history = [], loadedCode = [] } = status;
  const moves = history.filter(
    ({ from, cause }) => from && cause !== Reason.PutBack && cause !== Reason.Rollout,
  );
  if (moves.some(({ startTime }) => startTime > completionTime)) return true;
  const isReloaded = loadedCode.some((code) => code.node === node && code.since > completionTime);
  return step !== 'Switchover' && isReloaded && isTrue(status, 'FailoverReady');
}
