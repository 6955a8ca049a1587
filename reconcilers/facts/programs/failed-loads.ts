import { lastingError, unitsOfFailed } from '../causes/failed-commands.ts';
import type { GroupFacts, NodeFacts } from '../group-facts.ts';
import type { NodeMemory } from '../memory.ts';
import { isUnitDown, type UnitView, unitsOn, withoutLeftovers } from '../observation.ts';
import { isHeld } from './held-units.ts';
import { warmUnitsOf } from './rolling-out.ts';
import { processSince } from './unit-exit.ts';
import { isCrashLoop, recoveryMs, type UnitRun } from './unit-run.ts';

const reportThreshold = 2;

/** Counts how often in a row each warm program has exited before it reached its gate. `runs` includes this probe. */
export function failedLoadsAfter(
  group: Pick<GroupFacts, 'spec' | 'held' | 'drained' | 'now'>,
  node: NodeFacts,
  runs: NodeMemory['unitRuns'],
): NodeMemory['failedLoads'] {
  const countOf = (name: string): number => {
    if (isHeld(group, name) || node.isDrained) return 0;
    // A new controller has no count in memory, so it starts from status.
    const recorded = node.recorded?.failedLoads?.includes(name) === true ? reportThreshold : 0;
    const before = node.memory.failedLoads?.[name] ?? recorded;
    const unit = unitsOn(node.host).find((one) => one.name === name);
    const run = runs?.[name];
    if (unit === undefined || run === undefined) return before;
    if (unit.gate === 'waiting') return 0;
    // It is kept down because it would not wait, and has not ended by itself.
    if (unit.gate === 'ignored' || unit.isGateUnreachable === true) return 0;
    // Remember a crash loop here: the controller's next start resets it in `run`, without proving that the
    // program loads.
    if (isCrashLoop(run)) return Math.max(before, reportThreshold);
    const hasStayedUp = unit.gate === 'open' && group.now - run.upSince > recoveryMs;
    return hasStayedUp ? 0 : before + exitsWhileLoading(node.memory, withoutLeftovers(unit), run);
  };
  const warm = warmUnitsOf(group.spec);
  return warm.length === 0 ? undefined : Object.fromEntries(warm.map(({ name }) => [name, countOf(name)]));
}

/**
 * Counts exits during loading since the last probe. A unit that is down counts once, since systemd's count may omit it.
 */
function exitsWhileLoading({ unitRuns, warmUps }: NodeMemory, unit: UnitView, { ends }: UnitRun): number {
  const last = unitRuns?.[unit.name];
  // An exit is no failed load if the controller asked for it (`isAsked`), or the process had reached its gate (`gate`).
  if (last === undefined || last.isAsked === true || last.gate !== undefined) return 0;
  // It was loading if the last probe saw it behind its gate, or the controller started it behind one (`warmUps`).
  const wasLoading = last.isGated === true || (warmUps !== undefined && warmUps.at >= processSince(last));
  return wasLoading ? Math.max(ends - last.ends, isUnitDown(unit) ? 1 : 0) : 0;
}

/**
 * The counts after a start of `units` has succeeded. While their start kept failing, they counted so that no planned
 * move waited for them. Such a count says nothing of the program, so it begins anew.
 */
export function failedLoadsAfterStart(
  memory: NodeMemory,
  units: readonly string[],
  now: number,
): Pick<NodeMemory, 'failedLoads'> {
  if (lastingError({ memory }, 'warmUp', now) === undefined) return {};
  const mended = unitsOfFailed({ memory }, 'warmUp', units).map((name) => [name, 0]);
  return { failedLoads: { ...memory.failedLoads, ...Object.fromEntries(mended) } };
}

/** The warm programs that keep exiting while they load on this node. They appear in status, and cause a finding. */
export const failedLoads = ({ memory }: NodeFacts): string[] =>
  Object.entries(memory.failedLoads ?? {}).flatMap(([name, count]) => (count >= reportThreshold ? name : []));
