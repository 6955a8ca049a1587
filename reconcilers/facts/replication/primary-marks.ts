/** Tracks until when a standby is proved to have every acknowledged write, however far it lags. */
import { hasPassed, hasReached } from '../../lineage/compare.ts';
import { nodeOf } from '../derive.ts';
import { type GroupFacts, ledgerOf, type NodeFacts } from '../group-facts.ts';
import type { PrimaryMark } from '../memory.ts';

/**
 * Returns at most three marks, oldest first: the last one that the standby has reached, the next one that it will
 * reach, and that of this probe.
 */
export function primaryMarksNow(
  { status, nodes, begunAt }: GroupFacts,
  { name, data, memory }: NodeFacts,
): readonly PrimaryMark[] | undefined {
  if (name === status.currentPrimary) return undefined;
  const primary = nodes.find((node) => node.name === status.currentPrimary)?.primary;
  // Under another replication ID, the primary may itself lack earlier writes.
  if (primary === undefined || primary.replicationId !== status.primaryReplicationId)
    return memory.primaryMarks;
  const earlier = memory.primaryMarks ?? [];
  const reached = earlier.findLastIndex((mark) => data !== undefined && hasReached(data, mark));
  const latest = { replicationId: primary.replicationId, offset: primary.offset, at: begunAt };
  return [...earlier.slice(Math.max(0, reached)).slice(0, 2), latest];
}

/** True if replication IDs and offsets prove that the node has every write up to the mark. */
export function holdsMark(group: GroupFacts, node: string, mark: Omit<PrimaryMark, 'at'>): boolean {
  const { data } = nodeOf(group, node);
  return data !== undefined && hasPassed(ledgerOf(group), data, mark);
}
