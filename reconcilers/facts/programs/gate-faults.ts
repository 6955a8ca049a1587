/** Notices a warm program that does not reach its gate on a standby, and so may have worked there. */
import type { UnitSpec } from '../../../crd/failover-group.ts';
import type { GateFault } from '../../../crd/status/gate-status.ts';
import type { GroupFacts, NodeFacts } from '../group-facts.ts';
import type { NodeMemory } from '../memory.ts';
import { isUnitDown, type UnitView, unitsOn, withoutLeftovers } from '../observation.ts';
import { observedMs } from '../time/observed-time.ts';
import { gateFaultOn } from './gate-proofs.ts';
import { isHeld } from './held-units.ts';
import { startupSecondsOf } from './loading.ts';
import { warmUnitsOf } from './rolling-out.ts';
import { processSince, resultOfExit } from './unit-exit.ts';
import type { UnitRun } from './unit-run.ts';

/** Tolerance (ms) for a program that is not seen at its gate, because a debugger may hold it for a moment. */
const gateGraceMs = 5_000;

/** The faults that status does not have yet. `runs` includes this probe. */
export function newGateFaultsAfter(
  group: GroupFacts,
  node: NodeFacts,
  runs: NodeMemory['unitRuns'],
): NodeMemory['newGateFaults'] {
  const causeOf = (spec: UnitSpec): GateFault['cause'] | undefined => {
    const { name } = spec;
    const [unit, run] = [unitsOn(node.host).find((one) => one.name === name), runs?.[name]];
    if (unit?.gate === 'waiting' || gateFaultOn(group.status, node.name, name) !== undefined)
      return undefined;
    const unrecorded = node.memory.newGateFaults?.[name];
    if (unrecorded !== undefined || unit === undefined || run === undefined) return unrecorded;
    if (unit.gate === 'ignored' || ignoresItsGate(group, spec, unit, run)) return 'Ignored';
    const isKeptDown = isHeld(group, name) || node.isDrained || node.isLeaving;
    if (isKeptDown || !hasExitedBeforeGate(group, node, withoutLeftovers(unit), run)) return undefined;
    return resultOfExit(unit) === 'success' && unit.state !== 'failed' ? 'Exited' : 'Crashed';
  };
  const faults = warmUnitsOf(group.spec).flatMap((spec) => {
    const cause = causeOf(spec);
    return cause === undefined ? [] : [[spec.name, cause] as const];
  });
  return faults.length === 0 ? undefined : Object.fromEntries(faults);
}

/** Whether the program cannot find its gate, or has had time to load but does not wait there. */
export function ignoresItsGate(
  group: Pick<GroupFacts, 'now' | 'absences'>,
  spec: Pick<UnitSpec, 'heartbeat'>,
  { state, gate, lacksGateVariable }: UnitView,
  run: UnitRun | undefined,
): boolean {
  if (gate !== 'closed' || state !== 'running' || run === undefined) return false;
  if (lacksGateVariable === true && run.gate === undefined) return true;
  // A process that was seen at its gate gets `gateGraceMs` from when it left. Any other gets `startupSeconds`.
  if (run.gate !== undefined) return observedMs(group, run.gate.leftAt ?? group.now) > gateGraceMs;
  return observedMs(group, processSince(run)) > startupSecondsOf(spec) * 1000;
}

function hasExitedBeforeGate(
  { begunAt }: GroupFacts,
  { memory, host }: NodeFacts,
  unit: UnitView,
  { ends }: UnitRun,
): boolean {
  const last = memory.unitRuns?.[unit.name];
  const wasLoading = last?.isGated === true && last.gate === undefined && last.isAsked !== true;
  // A probe that began before the start shows the end of the previous run.
  if (!wasLoading || unit.gate !== 'closed' || begunAt < last.upSince) return false;
  if (host.state === 'answers' && host.bootId !== (memory.bootId ?? host.bootId)) return false;
  if (ends <= last.ends && !isUnitDown(unit)) return false;
  // Without a record of an exit, a stopped unit may not have run at all, as when a unit that it requires has failed.
  const isOwn = unit.lastExit?.isOwn ?? (unit.state !== 'stopped' && last.stoppingSince === undefined);
  // A local host cannot tell who has sent a signal.
  return isOwn || resultOfExit(unit) === 'signal';
}
