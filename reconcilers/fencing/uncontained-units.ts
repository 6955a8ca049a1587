/** Finds programs that a node's watchdog cannot stop, because it cannot kill their containers. */
import { say } from '../facts/advice.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { confirmOff } from '../facts/operator-command.ts';
import { containerGuide } from '../facts/programs/container-faults.ts';
import { worded } from '../facts/wording.ts';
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
