import { type DrillKind, type DrillStep, drillSteps } from '../../crd/spec/drill-spec.ts';
import type { Status, TransitionRecord } from '../../crd/status.ts';
import { instantOf, type Wall } from '../facts/time/wall-clock.ts';

/**
 * A drill tries a switchover, or kills something on purpose, and puts everything back. Its way through the code: an
 * operator or the schedule asks for one (drill/due-drill.ts), and it is recorded before its first step. Each pass
 * decides whether the step under way is done (drill/drill-progress.ts). What it wants done is a request for a primary
 * (primary/request.ts) or an injected fault (plan/plan-for.ts); everything else is what the controller does anyway.
 */
export const stepsOf: Readonly<Record<DrillKind, readonly DrillStep[]>> = {
  switchover: ['Watch', 'TakeOver', 'Return'],
  'kill-redis': drillSteps,
  'kill-programs': ['Watch', 'Strike', 'Restore'],
  'power-off': drillSteps,
};

/** Whether a change of primary was made by a drill, on purpose. */
export function isOfDrill(
  { drills }: Pick<Status, 'drills'>,
  { startTime }: Pick<TransitionRecord, 'startTime'>,
  wall: Wall,
): boolean {
  const { open, last } = drills ?? {};
  const at = instantOf(wall, startTime);
  if (open !== undefined && at >= instantOf(wall, open.startTime)) return true;
  return (
    last !== undefined && at >= instantOf(wall, last.startTime) && at <= instantOf(wall, last.completionTime)
  );
}

/** What a drill is called at the beginning of a sentence. */
export const drillNames: Readonly<Record<DrillKind, string>> = {
  switchover: 'The drill of a switchover',
  'kill-redis': 'The drill in which Redis is killed',
  'kill-programs': 'The drill in which the programs are killed',
  'power-off': 'The drill in which the machine is switched off',
};
