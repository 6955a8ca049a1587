import { type DrillKind, type DrillStep, drillSteps } from '../../crd/spec/drill-spec.ts';
import type { Status, TransitionRecord } from '../../crd/status.ts';
import { instantOf, type Wall } from '../facts/time/wall-clock.ts';

/**
 * The steps of each kind of drill. A test client writes (Watch), a fault is injected (Strike), a standby becomes
 * primary (TakeOver), what was killed recovers (Restore), and the original node becomes primary again (Return). A drill
 * is recorded before its first step (drill/due-drill.ts), and advanced by drill/drill-progress.ts. It only requests a
 * primary (primary/request.ts) or a fault (plan/plan-for.ts); the controller reacts as it always does.
 */
export const stepsOf: Readonly<Record<DrillKind, readonly DrillStep[]>> = {
  switchover: ['Watch', 'TakeOver', 'Return'],
  'kill-redis': drillSteps,
  'kill-programs': ['Watch', 'Strike', 'Restore'],
  'power-off': drillSteps,
};

/** True if the change of primary began during the running or the last drill, and so was made on purpose. */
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

export const drillNames: Readonly<Record<DrillKind, string>> = {
  switchover: 'The drill of a switchover',
  'kill-redis': 'The drill in which Redis is killed',
  'kill-programs': 'The drill in which the programs are killed',
  'power-off': 'The drill in which the machine is switched off',
};
