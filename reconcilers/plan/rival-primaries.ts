import type { Effect } from '../action.ts';
import { closedToWrites, isClosedToWrites } from '../facts/closed-to-writes.ts';
import { type GroupFacts, highestEpoch, type NodeFacts } from '../facts/group-facts.ts';
import { assignedPrimary } from '../primary/assigned-primary.ts';
import { isManaged } from './settings/overrides.ts';

/**
 * While no primary is settled, closes all open primaries but the one that is assigned or most in use. Servers that have
 * never been a group keep their clients.
 */
export function closeRivals(group: GroupFacts, expected: string | undefined): Effect[] {
  const { nodes, spec, status } = group;
  const open = nodes.filter(({ primary }) => primary !== undefined && !isClosedToWrites(primary));
  if (open.length < 2 || (highestEpoch(group) === 0 && !open.some(isManaged))) return [];
  const criteria: readonly ((node: NodeFacts) => boolean)[] = [
    ({ name }) => name === expected,
    (node) => status.currentPrimary === undefined && node === assignedPrimary(group),
    ({ activeUnits = [] }) => activeUnits.length > 0,
    ({ name }) => nodes.some(({ inSyncWith }) => inSyncWith === name),
    // The recorded one was away, and the clients have moved.
    ({ name }) => status.currentPrimary !== undefined && name !== status.currentPrimary,
    ({ name }) => name === spec.primary,
  ];
  const [kept = open[0]] = criteria.flatMap((criterion) => open.filter(criterion));
  const closing = {
    kind: 'applyConfig',
    settings: closedToWrites,
    replicationLogin: false,
    mayPass: true,
  } as const;
  return open.filter((node) => node !== kept).map(({ name }) => ({ ...closing, node: name }));
}
