/** Holds back the programs whose containers may still run on another node, and says why. */
import { say } from '../facts/advice.ts';
import { lastingError, unitsOfFailed } from '../facts/causes/failed-commands.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { unitsOn } from '../facts/observation.ts';
import { confirmOff } from '../facts/operator-command.ts';
import { containerGuide, nameTheContainer } from '../facts/programs/container-faults.ts';
import { asSentence, paragraph, worded } from '../facts/wording.ts';
import { type Finding, Reason } from '../reasons.ts';

/** Returns the node as the other programs see it: they do not wait for a stop that is in doubt. */
export function withoutStopsInDoubt(node: NodeFacts): NodeFacts {
  const { activeUnits, stopsInDoubt } = node;
  if (stopsInDoubt.length === 0) return node;
  return {
    ...node,
    activeUnits: activeUnits?.filter((name) => !stopsInDoubt.includes(name)),
    stopsInDoubt: [],
  };
}

/** Why a program that has ended on a reachable node starts nowhere, or may run beside the copy on another node. */
export function whyStopInDoubt(group: GroupFacts, node: NodeFacts): Finding | undefined {
  const { name, stopsInDoubt } = node;
  // The first stop asks the engine again, which usually ends the doubt. An idle group gets no stop.
  const lasting = group.whyIdle === undefined ? unitsOfFailed(node, 'stopUnits', stopsInDoubt) : stopsInDoubt;
  if (lasting.length === 0) return undefined;
  const error = lastingError(node, 'stopUnits', group.now);
  const more = paragraph(error && `The stop keeps failing: ${asSentence(error)}`, `See ${containerGuide}.`);
  for (const other of othersThan(group.nodes, node).map(withoutStopsInDoubt)) {
    const twice = stopsInDoubt.filter((unit) => other.activeUnits?.includes(unit));
    if (twice.length > 0)
      return worded({
        reason: Reason.UnitsMisplaced,
        fact: `${twice.join(', ')} may be running twice: on ${other.name}, and in a container on ${name}.`,
        step: `Stop that container on ${name} now, if it runs.`,
        more,
      });
  }
  return worded({
    reason: Reason.UnitsNotRunning,
    fact: `${stopsInDoubt.join(', ')} ended on ${name}, but may still be running in a container there.`,
    why: 'A start could make a second copy, so it waits until that end is confirmed.',
    more,
  });
}

/** What the operator must know who confirms that a node with such a container is off. */
export const bootWarning = (node: string): string =>
  `If the program's container is on ${node} and has a restart policy, the next boot may start a second copy. In that case, keep ${node} off the network until you have stopped the container.`;

/** Why some programs do not start on `node`, whatever the other nodes' leases say. */
export function whyUncontained(group: GroupFacts, node: NodeFacts): Finding | undefined {
  const other = othersThan(group.nodes, node).find(({ uncontainedUnits }) => uncontainedUnits.length > 0);
  if (other === undefined) return undefined;
  return worded({
    reason: Reason.UnitsNotProvedStopped,
    fact: `${other.uncontainedUnits.join(', ')} may still be running in a container on ${other.name}.`,
    why: 'The watchdog there cannot kill that container, so the end of its lease proves nothing.',
    step: say`Bring that host back. Or make sure that ${other.name} is off, and run: ${confirmOff(group, other.name)}`,
    more: `${bootWarning(other.name)} See ${containerGuide}.`,
  });
}

/** Finds the primary's programs that would wait for an operator if its machine were lost. */
export const unclearContainers = ({ name, host, stopsInDoubt }: NodeFacts): Finding[] =>
  unitsOn(host)
    .filter((unit) => unit.hasUnclearContainer === true && !stopsInDoubt.includes(unit.name))
    .map((unit) =>
      worded({
        reason: Reason.ContainerUnclear,
        subject: `${name}/${unit.name}`,
        fact: `It is unclear which container on ${name} is the program of ${unit.name}.`,
        why: `If ${name} lost power, the program would not move, and the engine could start it again at the boot. A switchover works only if the unit's stop ends that container.`,
        step: nameTheContainer,
      }),
    );
