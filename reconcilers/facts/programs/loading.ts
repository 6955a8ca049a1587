/** Decides which warm programs on a standby are worth waiting for, and for how long. */
import type { FailoverGroupSpec, UnitSpec } from '../../../crd/failover-group.ts';
import { lastingError, unitsOfFailed } from '../causes/failed-commands.ts';
import type { GroupFacts, NodeFacts } from '../group-facts.ts';
import { isUnitDown, type UnitView, unitsOn } from '../observation.ts';
import { observedMs } from '../time/observed-time.ts';
import { mayWarmUp } from './gate-proofs.ts';
import { isHeld } from './held-units.ts';
import { outdatedPrograms } from './outdated-code.ts';
import { isLoaded, warmUnitsOf } from './rolling-out.ts';
import { processSince } from './unit-exit.ts';
import { isCrashLooping } from './unit-failures.ts';

/** How long (s) a program may take to load, if its heartbeat options set none. */
export const defaultStartupSeconds = 120;

export const startupSecondsOf = ({ heartbeat }: Pick<UnitSpec, 'heartbeat'>): number =>
  heartbeat?.startupSeconds ?? defaultStartupSeconds;

/** How long (s) the slowest warm program may take to load. 0 without warm programs. */
export const loadSeconds = (spec: FailoverGroupSpec): number =>
  Math.max(0, ...warmUnitsOf(spec).map(startupSecondsOf));

/** The error with which the host keeps refusing to start this program behind its gate. */
export const warmUpError = ({ now }: GroupFacts, node: NodeFacts, unit: UnitView): string | undefined =>
  isUnitDown(unit) && unitsOfFailed(node, 'warmUp', [unit.name]).length > 0
    ? lastingError(node, 'warmUp', now)
    : undefined;

/**
 * The warm programs that are on their way to their gate on this standby, or are about to be restarted with
 * new code. It leaves out one that is cold there, keeps failing or has used up its `startupSeconds`.
 */
export function loadingPrograms(group: GroupFacts, node: NodeFacts): string[] {
  const { unitRuns, unitFailures } = node.memory;
  const isLoading = (spec: UnitSpec): boolean => {
    const { name } = spec;
    const unit = unitsOn(node.host).find((one) => one.name === name);
    if (unit?.gate === undefined || unit.gate === 'ignored' || unit.runsOnce || unit.notSetUp) return false;
    if (isLoaded(unit)) return outdatedPrograms(group, node).some((one) => one.unit === spec && !one.kept);
    if (!mayWarmUp(group.status, node.name, name) || unitFailures?.[name]?.at === group.now) return false;
    if (isCrashLooping(node, name) || warmUpError(group, node, unit) !== undefined) return false;
    // While the group is paused or has no controller, nothing starts it.
    if (isUnitDown(unit) && group.whyIdle !== undefined) return false;
    const run = unitRuns?.[name];
    const since = run === undefined ? group.now : (run.stoppingSince ?? processSince(run));
    return observedMs(group, since) <= startupSecondsOf(spec) * 1000;
  };
  return warmUnitsOf(group.spec).flatMap((spec) =>
    !isHeld(group, spec.name) && isLoading(spec) ? spec.name : [],
  );
}
