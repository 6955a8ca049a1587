/** Finds programs that a node's watchdog cannot stop, because it cannot kill their containers. */
import { say } from '../facts/advice.ts';
import { lastingError } from '../facts/causes/failed-commands.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { isStopInDoubt, unitsOn } from '../facts/observation.ts';
import { confirmOff } from '../facts/operator-command.ts';
import { containerGuide } from '../facts/programs/container-faults.ts';
import { asSentence, paragraph, worded } from '../facts/wording.ts';
import { type Finding, Reason } from '../reasons.ts';

/** The state of such a unit in status, where it stays while the host is unreachable. */
export const uncontainedState = 'uncontained';

/** The units that may run on an unreachable node even after its lease has expired. */
export function uncontainedOn({ host, off, recorded }: NodeFacts, { spec }: GroupFacts): string[] {
  if (host.state === 'answers' || off !== undefined || spec.failover.fencing !== 'Required') return [];
  return (recorded?.units ?? [])
    .filter(({ name, state }) => state === uncontainedState && spec.units.some((unit) => unit.name === name))
    .map(({ name }) => name);
}

/** The units that have ended on a reachable node, while their programs may still run there. They start nowhere. */
export const stopsInDoubtOn = ({ host, activeUnits = [] }: NodeFacts): string[] =>
  activeUnits.filter((name) => unitsOn(host).some((unit) => unit.name === name && isStopInDoubt(unit)));

/** Returns the node as the other programs see it: they do not wait for a stop that is in doubt. */
export function withoutStopsInDoubt(node: NodeFacts): NodeFacts {
  const inDoubt = stopsInDoubtOn(node);
  if (inDoubt.length === 0) return node;
  return { ...node, activeUnits: node.activeUnits?.filter((name) => !inDoubt.includes(name)) };
}

/** Why a program that has ended on a reachable node starts nowhere. */
export function whyStopInDoubt({ nodes, now }: GroupFacts): Finding | undefined {
  const node = nodes.find((one) => stopsInDoubtOn(one).length > 0);
  if (node === undefined) return undefined;
  const error = lastingError(node, 'stopUnits', now);
  return worded({
    reason: Reason.UnitsNotRunning,
    fact: `${stopsInDoubtOn(node).join(', ')} ended on ${node.name}, but may still be running in a container there.`,
    why: 'A start could make a second copy, so it waits until that end is confirmed.',
    more: paragraph(error && `The stop keeps failing: ${asSentence(error)}`, `See ${containerGuide}.`),
  });
}

/** Why some programs do not start on `node`, whatever the other nodes' leases say. */
export function whyUncontained(group: GroupFacts, node: NodeFacts): Finding | undefined {
  const other = othersThan(group.nodes, node).find((one) => uncontainedOn(one, group).length > 0);
  if (other === undefined) return undefined;
  return worded({
    reason: Reason.UnitsNotProvedStopped,
    fact: `${uncontainedOn(other, group).join(', ')} may still be running in a container on ${other.name}.`,
    why: 'The watchdog there cannot kill that container, so the end of its lease proves nothing.',
    step: say`Bring that host back. Or make sure that ${other.name} is off, and run: ${confirmOff(group, other.name)}`,
    more: `See ${containerGuide}.`,
  });
}
