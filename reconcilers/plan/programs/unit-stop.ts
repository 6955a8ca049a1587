/** Stops systemd units, and tracks how long a stop may still take. */

import { forCount } from '../../../crd/plural.ts';
import type { Effect, EffectOf } from '../../action.ts';
import { runOn, say } from '../../facts/advice.ts';
import type { NodeFacts } from '../../facts/group-facts.ts';
import { type UnitView, unitsOn } from '../../facts/observation.ts';
import { type Clocks, stampSecond } from '../../facts/time/wall-clock.ts';
import { worded } from '../../facts/wording.ts';
import { type Finding, Reason } from '../../reasons.ts';

export const isOrAre = (units: readonly unknown[]): string => forCount(units.length, 'is', 'are');

/** How long (ms) a host may take to kill a unit after its TimeoutStopSec has passed. */
const killGraceMs = 5_000;

/**
 * Returns a "still stopping" finding if the node has active units, and all are stopping within their TimeoutStopSec.
 */
export function stillStopping(node: NodeFacts, { now, wall }: Clocks): Finding | undefined {
  const { name, host, activeUnits: active = [] } = node;
  if (host.state !== 'answers' || active.length === 0) return undefined;
  const stopping = host.units.filter((unit) => active.includes(unit.name));
  const deadlines = stopping.map((unit) => killDeadline(node, unit));
  if (deadlines.some((at) => at <= now)) return undefined;
  const time = stampSecond(wall, Math.max(...deadlines));
  // A timer has no processes of its own.
  const services = stopping.map((unit) => unit.job?.name ?? unit.name);
  const isLocal = node.spec?.local !== undefined;
  const kill = runOn(name, 'systemctl', 'kill', '-s', 'KILL', ...services);
  return worded({
    reason: Reason.UnitsStopping,
    subject: name,
    fact: `${active.join(', ')} ${isOrAre(active)} still stopping on ${name}.`,
    why: `${isLocal ? 'What still runs is killed' : 'systemd kills what still runs'} by ${time} at the latest (TimeoutStopSec).`,
    step: isLocal ? undefined : say`To do so now, run on ${name}: ${kill}`,
    retryInMs: 1_000,
  });
}

/** Plans to stop `units` on a node that is allowed to run them, so nothing has to wait for their exit. */
export function endUnits(
  node: NodeFacts,
  units: readonly string[],
  now: number,
): EffectOf<'beginStop' | 'stopUnits'>[] {
  const { host, activeUnits: active = [] } = node;
  const targets = unitsOn(host).filter((unit) => units.includes(unit.name) && active.includes(unit.name));
  const notYetStopping = targets.filter(({ state }) => state !== 'stopping');
  // A unit that outlives its stop timeout has left processes behind, and only `stopUnits` kills those.
  const overdue = targets.filter((unit) => unit.state === 'stopping' && killDeadline(node, unit) <= now);
  return [...unitAction('beginStop', node, notYetStopping), ...unitAction('stopUnits', node, overdue)];
}

export const unitAction = <Kind extends Effect['kind']>(
  kind: Kind,
  { name }: NodeFacts,
  units: readonly UnitView[],
): { kind: Kind; node: string; units: string[] }[] =>
  units.length === 0 ? [] : [{ kind, node: name, units: units.map((unit) => unit.name) }];

/** Returns the time (ms) by which the host will have killed a stopping unit, or 0 if it is not known to be stopping. */
function killDeadline({ memory }: NodeFacts, { name, state, stopSeconds }: UnitView): number {
  const since = memory.unitRuns?.[name]?.stoppingSince;
  if (state !== 'stopping' || stopSeconds === undefined || since === undefined) return 0;
  // safeguard: stop-timeout
  return since + stopSeconds * 1000 + killGraceMs;
}
