import { isAddressUnit } from '../../../crd/spec/address-spec.ts';
import type { GroupFacts, NodeFacts } from '../group-facts.ts';

type Wanted = (unit: string) => boolean;

const nodeWith = (node: NodeFacts, isWanted: Wanted): NodeFacts => {
  const { host, activeUnits } = node;
  return {
    ...node,
    activeUnits: activeUnits?.filter(isWanted),
    host:
      host.state === 'answers' ? { ...host, units: host.units.filter(({ name }) => isWanted(name)) } : host,
  };
};

/** The group as if it had some of its units only. */
const groupWith = (group: GroupFacts, isWanted: Wanted): GroupFacts => ({
  ...group,
  spec: { ...group.spec, units: group.spec.units.filter(({ name }) => isWanted(name)) },
  nodes: group.nodes.map((node) => nodeWith(node, isWanted)),
});

/** The group as it is once the units on that node have been stopped. */
export const withoutActive = (group: GroupFacts, name: string): GroupFacts => ({
  ...group,
  nodes: group.nodes.map((node) => (node.name === name ? stopped(node) : node)),
});

const stopped = (node: NodeFacts): NodeFacts => {
  const { host } = node;
  if (host.state !== 'answers') return node;
  const units = host.units.map((unit) => ({ ...unit, state: 'stopped' as const }));
  return { ...node, activeUnits: [], host: { ...host, units } };
};

/**
 * The unit that holds the clients' address, and the programs: in a change of primary the address does not wait until programs
 * have stopped. The first is undefined where the group has no address.
 */
export function addressAndPrograms(
  group: GroupFacts,
): readonly [address: GroupFacts | undefined, programs: GroupFacts] {
  if (!group.spec.units.some(({ name }) => isAddressUnit(name))) return [undefined, group];
  return [groupWith(group, isAddressUnit), groupWith(group, (unit) => !isAddressUnit(unit))];
}
