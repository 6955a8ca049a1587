/** Advises a value for a Redis setting, as an edit of the spec: the controller applies it, and makes it last. */
import type { GroupFacts, NodeFacts } from '../../facts/group-facts.ts';
import { costOf, loadOf } from './setting-costs.ts';

export const specEdit = (name: string, value: string): string =>
  `set spec.redis.config.${name} to ${/^\d+$/.test(value) ? value : `"${value}"`}`;

/**
 * Says what the value would cost now, or returns undefined. It checks every node, because the spec applies to
 * all. `valueOn`: for settings that a probe does not read.
 */
export function presentCost(
  { nodes, status }: Pick<GroupFacts, 'nodes' | 'status'>,
  name: string,
  wanted: string,
  valueOn = (node: NodeFacts): string | undefined => node.data?.config[name],
): string | undefined {
  const primary = nodes.find((node) => node.name === status.currentPrimary)?.data;
  for (const node of nodes) {
    const cost = costOf(name, valueOn(node) ?? wanted, wanted, loadOf(node.data, primary));
    if (cost !== undefined) return `With ${name} "${wanted}", Redis on ${node.name} would ${cost.effect}.`;
  }
  return undefined;
}
