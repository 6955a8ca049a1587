/**
 * Finds units that `understudy node install` has not set up on a node. The controller cannot start or stop them there.
 */

import type { FailoverGroupSpec } from '../../crd/failover-group.ts';
import { forCount } from '../../crd/plural.ts';
import type { NodeStatus } from '../../crd/status.ts';
import { say } from '../facts/advice.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { isBehindGate, type UnitView } from '../facts/observation.ts';
import { installNode } from '../facts/operator-command.ts';
import { listedUnits } from '../facts/programs/removed-units.ts';
import { uncontainedState } from '../facts/programs/uncontained.ts';
import { worded } from '../facts/wording.ts';
import { type Finding, Reason } from '../reasons.ts';

interface UnmanagedUnit {
  readonly name: string;
  readonly mayRun: boolean;
}

/** The status of an unmanaged unit that may run. Lease expiry does not stop it, so an unreachable node may run it. */
const unmanagedState = 'unmanaged';

/**
 * Returns the state that status shows for a unit. A warm program that is not released yet is `loading` or `waiting`.
 */
export function recordedState(unit: UnitView): string {
  if (isBehindGate(unit)) return unit.gate === 'waiting' ? 'waiting' : 'loading';
  if (unit.notSetUp === true && mayRun(unit)) return unmanagedState;
  return unit.isUncontained === true ? uncontainedState : unit.state;
}

/** The units that status keeps for an unreachable host. */
export const unmanagedUnits = (before: NodeStatus | undefined): NodeStatus['units'] =>
  before?.units?.filter(({ state }) => state === unmanagedState || state === uncontainedState);

/** True if status has the node's units from a host that answers the controller. */
export const showsAnsweringHost = (recorded: NodeStatus | undefined): boolean =>
  (recorded?.units ?? []).length > 0 && recorded?.unitsAreStale !== true;

export const mayRun = ({ state }: UnitView): boolean =>
  state !== 'stopped' && state !== 'failed' && state !== 'unknownUnit';

function unmanagedOn({ host, off, recorded }: NodeFacts, spec: FailoverGroupSpec): readonly UnmanagedUnit[] {
  const isWanted = ({ name }: { name: string }) => listedUnits(spec).some((unit) => unit.name === name);
  if (host.state === 'answers')
    return host.units
      .filter((unit) => unit.notSetUp === true && isWanted(unit))
      .map((unit) => ({ name: unit.name, mayRun: mayRun(unit) }));
  if (off !== undefined) return [];
  return (recorded?.units ?? [])
    .filter((unit) => unit.state === unmanagedState && isWanted(unit))
    .map(({ name }) => ({ name, mayRun: true }));
}

/**
 * Units that must not start on a node: they are not set up there, or they run on another node that cannot stop them.
 */
export function unitsOutOfReach(group: GroupFacts, node: NodeFacts): readonly string[] {
  const { spec, nodes } = group;
  const uncontained = othersThan(nodes, node).flatMap((other) => [
    ...other.uncontainedUnits,
    ...other.stopsInDoubt,
  ]);
  const running = othersThan(nodes, node).flatMap((other) =>
    unmanagedOn(other, spec).filter((unit) => unit.mayRun),
  );
  return [...unmanagedOn(node, spec), ...running].map(({ name }) => name).concat(uncontained);
}

/** Why some units cannot be moved to a node, with the command that changes that. */
export function whyNotSetUp(group: GroupFacts, node: NodeFacts): Finding | undefined {
  const { spec, nodes } = group;
  const unitsHere = unmanagedOn(node, spec);
  if (unitsHere.length > 0) return notSetUpFinding(group, node, unitsHere, `not set up on ${node.name}`);
  for (const other of othersThan(nodes, node)) {
    const running = unmanagedOn(other, spec).filter((unit) => unit.mayRun);
    if (running.length > 0)
      return notSetUpFinding(group, other, running, `running on ${other.name} and not set up there`);
  }
  return undefined;
}

function notSetUpFinding(
  group: GroupFacts,
  node: NodeFacts,
  units: readonly UnmanagedUnit[],
  what: string,
): Finding {
  const names = units.map(({ name }) => name).join(', ');
  const fact = `${names} ${forCount(units.length, 'is', 'are')} ${what}.`;
  const step = say`To set ${forCount(units.length, 'it', 'them')} up, run: ${installNode(group, node.name)}`;
  return worded({ reason: Reason.UnitNotSetUp, fact, step });
}
