import type { Effect } from '../action.ts';
import { closedToWrites, isClosedToWrites } from '../facts/closed-to-writes.ts';
import { type GroupFacts, highestEpoch, type NodeFacts } from '../facts/group-facts.ts';
import { assignedPrimary } from '../primary/assigned-primary.ts';
import { isManaged } from './settings/imposed-settings.ts';

/** Limits a split brain while the primary is undecided: makes all writable primaries but one refuse writes. */
export function closeRivals(group: GroupFacts, expected: string | undefined): Effect[] {
  const { nodes, spec, status } = group;
  const writable = nodes.filter(({ primary }) => primary !== undefined && !isClosedToWrites(primary));
  // Servers that no controller has ever managed keep their clients.
  if (writable.length < 2 || (highestEpoch(group) === 0 && !writable.some(isManaged))) return [];
  // Which primary stays writable: the first criterion that any of them meets decides.
  const criteria: readonly ((node: NodeFacts) => boolean)[] = [
    ({ name }) => name === expected,
    (node) => status.currentPrimary === undefined && node === assignedPrimary(group),
    ({ activeUnits = [] }) => activeUnits.length > 0,
    ({ name }) => nodes.some(({ inSyncWith }) => inSyncWith === name),
    // Prefer another node to `status.currentPrimary`: that one was away, and the clients have moved.
    ({ name }) => status.currentPrimary !== undefined && name !== status.currentPrimary,
    ({ name }) => name === spec.primary,
  ];
  const [kept = writable[0]] = criteria.flatMap((criterion) => writable.filter(criterion));
  const refuseWrites = {
    kind: 'applyConfig',
    settings: closedToWrites,
    replicationLogin: false,
    mayPass: true,
  } as const;
  return writable.filter((node) => node !== kept).map(({ name }) => ({ ...refuseWrites, node: name }));
}
