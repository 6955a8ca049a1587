/**
 * Finds the primary from the role and epoch that each host has stored (docs/design/requests.md#when-status-is-lost).
 */
import { fenceNamed, isClosedSinceStart, requiredReplicas } from '../facts/closed-to-writes.ts';
import { assignmentOf, type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { showsPromotion } from '../facts/replication/node-journal.ts';

export const assignedEpoch = (node: NodeFacts): number => assignmentOf(node)?.epoch ?? 0;

export const runsPrograms = ({ activeUnits = [] }: NodeFacts): boolean => activeUnits.length > 0;

/** Returns the node assigned as primary in the highest epoch, if it answers as one and no node shows a later change. */
export function assignedPrimary({ nodes }: GroupFacts): NodeFacts | undefined {
  const [latest] = nodes
    .filter((node) => assignmentOf(node)?.role === 'primary')
    .sort((one, other) => assignedEpoch(other) - assignedEpoch(one));
  if (latest?.primary === undefined || !areOfOneGroup(nodes)) return undefined;
  // A controller has since made it refuse writes, in favour of another primary.
  if (fenceNamed(requiredReplicas(latest.primary)) === 'closedByController') return undefined;
  // An unreachable node shows no change. The caller decides whether to wait for it.
  return othersThan(nodes, latest).some((node) => showsLaterChange(node, latest)) ? undefined : latest;
}

/** True unless a server carries another group's ID. The epochs of two groups cannot be compared. */
function areOfOneGroup(nodes: readonly NodeFacts[]): boolean {
  const groupIds = new Set(nodes.flatMap(({ data }) => data?.guard?.groupId ?? []));
  return groupIds.size <= 1 && !nodes.some(({ redis }) => 'isForeign' in redis);
}

/**
 * Whether this node may have become primary after `latest` did. A promotion by hand raises no epoch, so any
 * sign counts.
 */
function showsLaterChange(node: NodeFacts, latest: NodeFacts): boolean {
  const { primary, replica, follows, host } = node;
  if (follows === latest.name) return false;
  const epochsAhead = assignedEpoch(node) - assignedEpoch(latest);
  if (epochsAhead > 0) return true;
  if (replica !== undefined) return false;
  // Signs of `understudy-node take-over`: a promotion in the node's own log of Redis, or programs that run only there.
  if (showsPromotion(host)) return true;
  if (runsPrograms(node) && !runsPrograms(latest)) return true;
  const role = assignmentOf(node)?.role;
  if (role === 'primary') return epochsAhead === 0;
  // A replaced primary restarts closed to writes. An open one, or one without a stored role, may have been
  // promoted later.
  return primary !== undefined && (role === undefined || !isClosedSinceStart(primary));
}
