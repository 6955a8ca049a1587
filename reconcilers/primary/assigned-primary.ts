/** The primary as the nodes' start records remember it (docs/design/requests.md#when-status-is-lost). */
import { fenceNamed, isClosedSinceStart, requiredReplicas } from '../facts/closed-to-writes.ts';
import { assignmentOf, type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { showsPromotion } from '../facts/replication/node-journal.ts';

export const assignedEpoch = (node: NodeFacts): number => assignmentOf(node)?.epoch ?? 0;

export const runsPrograms = ({ activeUnits = [] }: NodeFacts): boolean => activeUnits.length > 0;

/**
 * The node that was assigned as the primary in the highest epoch, if it answers as one and no node shows a later change.
 * A node that cannot be asked shows nothing: the caller decides whether to wait for it.
 */
export function assignedPrimary({ nodes }: Pick<GroupFacts, 'nodes'>): NodeFacts | undefined {
  const [latest] = nodes
    .filter((node) => assignmentOf(node)?.role === 'primary')
    .sort((one, other) => assignedEpoch(other) - assignedEpoch(one));
  if (latest?.primary === undefined || !areOfOneGroup(nodes)) return undefined;
  // Clients have been left to another primary since.
  if (fenceNamed(requiredReplicas(latest.primary)) === 'closedByController') return undefined;
  return othersThan(nodes, latest).some((node) => mayBeLater(node, latest)) ? undefined : latest;
}

/** The epochs of two groups cannot be compared. */
function areOfOneGroup(nodes: readonly NodeFacts[]): boolean {
  const marks = new Set(nodes.flatMap(({ data }) => data?.guard?.groupId ?? []));
  return marks.size <= 1 && !nodes.some(({ redis }) => 'isForeign' in redis);
}

/** Whether the node shows a change that came after the assignment of `latest`. A change by hand raises no epoch. */
function mayBeLater(node: NodeFacts, latest: NodeFacts): boolean {
  const { primary, replica, follows, host } = node;
  if (follows === latest.name) return false;
  const epochsAhead = assignedEpoch(node) - assignedEpoch(latest);
  if (epochsAhead > 0) return true;
  if (replica !== undefined) return false;
  // Both are left by `take-over`, which promotes nothing on a node that is a primary already.
  if (showsPromotion(host)) return true;
  if (runsPrograms(node) && !runsPrograms(latest)) return true;
  const role = assignmentOf(node)?.role;
  if (role === 'primary') return epochsAhead === 0;
  // A replaced primary starts closed. Any other has a promotion that was never saved, or no start hook.
  return primary !== undefined && (role === undefined || !isClosedSinceStart(primary));
}
