/** Preloads the programs with `standby: Warm` on each standby, where they wait at a gate until the node is promoted. */
import type { UnitSpec } from '../../../crd/failover-group.ts';
import type { Effect } from '../../action.ts';
import { backoffLeftMs } from '../../backoff.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../../facts/group-facts.ts';
import {
  isBehindGate,
  isStopInDoubt,
  isUnitDown,
  redisUnitOn,
  type UnitView,
  unitsOn,
  withoutLeftovers,
} from '../../facts/observation.ts';
import { ignoresItsGate } from '../../facts/programs/gate-faults.ts';
import { gateFaultOn, mayWarmUp } from '../../facts/programs/gate-proofs.ts';
import { isHeld } from '../../facts/programs/held-units.ts';
import { rolloutAt } from '../../facts/programs/rolling-out.ts';
import { pastInstantOf } from '../../facts/time/wall-clock.ts';
import { unitAction } from './unit-stop.ts';

/** After a crash, the copy that its supervisor starts has this long (ms) to be seen at its gate, which is a proof. */
const restartGraceMs = 1_000;

/** Starts warm programs (`warmUp`). Stops those that run past their gate (`shutOut`) or are unwanted (`beginStop`). */
export function warmStandbys(group: GroupFacts, primary: NodeFacts): Effect[] {
  return othersThan(group.nodes, primary).flatMap((node) => {
    const units = unitsOn(node.host);
    const pastGate = units.filter((unit) =>
      ignoresItsGate(group, specOf(group, unit.name) ?? {}, unit, node.memory.unitRuns?.[unit.name]),
    );
    const keepsNone = node.isDrained || rolloutAt(group.status, 'Stop', node.name) !== undefined;
    const unwanted = units.filter(
      (unit) =>
        isWaiting(unit) &&
        (keepsNone || !isWarm(group, unit.name) || (!pastGate.includes(unit) && mayWork(group, node, unit))),
    );
    const isDue = backoffLeftMs(node.memory.warmUps, group.now) === 0 && !isStoppingRedis(node);
    const isProven = ({ name }: UnitView): boolean =>
      isWarm(group, name) && mayWarmUp(group.status, node.name, name);
    const cold = isDue && !keepsNone ? units.filter((unit) => isProven(unit) && canWarmUp(unit)) : [];
    return [
      ...unitAction('shutOut', node, pastGate),
      ...unitAction('beginStop', node, unwanted),
      ...unitAction('warmUp', node, cold),
    ];
  });
}

/** Watches the gates of the warm programs that lack a proof, on the standbys too: any of them may start one next. */
export function gateWatches({ nodes, spec, status }: GroupFacts): Effect[] {
  return nodes.flatMap((node) => {
    const unwatched = unitsOn(node.host).filter(
      (unit) =>
        unit.isGateWatched === false &&
        specOf({ spec }, unit.name)?.standby === 'Warm' &&
        !mayWarmUp(status, node.name, unit.name) &&
        (isUnitDown(unit) || (unit.gate === 'open' && node.name === status.currentPrimary)),
    );
    return node.isLeaving ? [] : unitAction('watchGate', node, unwatched);
  });
}

/**
 * Prepends a stop of the waiting programs if `rotation` revokes the old password, which they read when they started.
 */
export function withWaitingRestarted(
  group: GroupFacts,
  primary: NodeFacts,
  rotation: readonly Effect[],
): readonly Effect[] {
  if (!rotation.some((action) => action.kind === 'rotatePassword' && action.stage === 'retire'))
    return rotation;
  const stops = othersThan(group.nodes, primary).flatMap((node) =>
    unitAction('beginStop', node, unitsOn(node.host).filter(isWaiting)),
  );
  // A waiting program may not have logged in yet. Stop first: a controller that died in between would forget the stop.
  return [...stops, ...rotation];
}

/** With Requires=, the start of a program would cancel the stop of Redis, or start it again. */
const isStoppingRedis = ({ host, isLeaving, data }: NodeFacts): boolean =>
  isLeaving || (data === undefined && ['stopping', 'stopped'].includes(redisUnitOn(host)?.state ?? ''));

/** True if the unit is behind its gate, with processes that nothing is stopping yet. */
const isWaiting = (unit: UnitView): boolean =>
  isBehindGate(unit) && (unit.state !== 'stopping' || unit.endedAs !== undefined);

const isWarm = (group: GroupFacts, name: string): boolean =>
  specOf(group, name)?.standby === 'Warm' && !isHeld(group, name);

const specOf = ({ spec }: Pick<GroupFacts, 'spec'>, name: string): UnitSpec | undefined =>
  spec.units.find((unit) => unit.name === name);

/** True if the unit is down, and its host has a gate for it that it has not ignored before. */
const canWarmUp = (unit: UnitView): boolean =>
  unit.gate !== undefined &&
  unit.gate !== 'ignored' &&
  unit.runsOnce !== true &&
  !isStopInDoubt(unit) &&
  isUnitDown(withoutLeftovers(unit));

/** Whether a copy that is behind its gate lacks the proof that it will wait there. */
function mayWork(group: GroupFacts, node: NodeFacts, { name, gate }: UnitView): boolean {
  if (gate === 'waiting' || mayWarmUp(group.status, node.name, name)) return false;
  const fault = gateFaultOn(group.status, node.name, name);
  return fault?.cause !== 'Crashed' || group.now - pastInstantOf(group, fault.time) >= restartGraceMs;
}
