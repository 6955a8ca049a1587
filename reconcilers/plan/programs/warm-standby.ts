/** Preloads the programs with `standby: Warm` on each standby, where they wait at a gate until the node is promoted. */
import type { UnitSpec } from '../../../crd/failover-group.ts';
import type { Effect } from '../../action.ts';
import { backoffLeftMs } from '../../backoff.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../../facts/group-facts.ts';
import {
  isBehindGate,
  isUnitDown,
  redisUnitOn,
  type UnitView,
  unitsOn,
  withoutLeftovers,
} from '../../facts/observation.ts';
import { isHeld } from '../../facts/programs/held-units.ts';
import { defaultStartupSeconds } from '../../facts/programs/loading.ts';
import { rolloutAt } from '../../facts/programs/rolling-out.ts';
import { processSince } from '../../facts/programs/unit-exit.ts';
import { observedMs } from '../../facts/time/observed-time.ts';
import { unitAction } from './unit-stop.ts';

/** Tolerance (ms) for a program that is not seen at its gate, because a debugger may hold it for a moment. */
const gateGraceMs = 5_000;

type Group = Pick<GroupFacts, 'nodes' | 'spec' | 'status' | 'held' | 'drained' | 'now'>;

/** Starts warm programs (`warmUp`). Stops those that run past their gate (`shutOut`) or are unwanted (`beginStop`). */
export function warmStandbys(group: Group, primary: NodeFacts): Effect[] {
  return othersThan(group.nodes, primary).flatMap((node) => {
    const units = unitsOn(node.host);
    const pastGate = units.filter((unit) => ignoresItsGate(group, node, unit));
    const keepsNone = node.isDrained || rolloutAt(group.status, 'Stop', node.name) !== undefined;
    const unwanted = units.filter((unit) => isWaiting(unit) && (keepsNone || !isWarm(group, unit.name)));
    const isDue = backoffLeftMs(node.memory.warmUps, group.now) === 0 && !isStoppingRedis(node);
    const cold =
      isDue && !keepsNone ? units.filter((unit) => isWarm(group, unit.name) && canWarmUp(unit)) : [];
    return [
      ...unitAction('shutOut', node, pastGate),
      ...unitAction('beginStop', node, unwanted),
      ...unitAction('warmUp', node, cold),
    ];
  });
}

/**
 * Prepends a stop of the waiting programs if `rotation` revokes the old password, which they read when they started.
 */
export function withWaitingRestarted(
  group: Group,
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

const isWarm = (group: Group, name: string): boolean =>
  specOf(group, name)?.standby === 'Warm' && !isHeld(group, name);

const specOf = ({ spec }: Pick<GroupFacts, 'spec'>, name: string): UnitSpec | undefined =>
  spec.units.find((unit) => unit.name === name);

/** True if the unit is down, and its host has a gate for it that it has not ignored before. */
const canWarmUp = (unit: UnitView): boolean =>
  unit.gate !== undefined &&
  unit.gate !== 'ignored' &&
  unit.runsOnce !== true &&
  isUnitDown(withoutLeftovers(unit));

/** Whether the program has had time to load but does not wait at its gate, so it may be working on a standby. */
function ignoresItsGate(group: Group, { memory }: NodeFacts, { name, state, gate }: UnitView): boolean {
  if (gate !== 'closed' || state !== 'running') return false;
  const { startupSeconds = defaultStartupSeconds } = specOf(group, name)?.heartbeat ?? {};
  const run = memory.unitRuns?.[name];
  // A process that was seen at its gate gets `gateGraceMs` from when it left. Any other gets `startupSeconds`.
  if (run?.gate !== undefined) return observedMs(group, run.gate.leftAt ?? group.now) > gateGraceMs;
  const since = run === undefined ? group.now : processSince(run);
  return observedMs(group, since) > startupSeconds * 1000;
}
