/**
 * Finds the node that has the group's data, for a command that connects to the nodes itself. A role alone does not show
 * it: a replaced primary returns as a primary, and stays one while the group is paused or no controller runs.
 */
import type { Status } from '../../../crd/status.ts';
import type { ServerView } from '../../../reconcilers/facts/observation.ts';
import { hasBranchedOff } from '../../../reconcilers/lineage/history.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import { backupFailure } from './failures.ts';

export interface ProbedNode {
  readonly node: GroupNode;
  readonly view: ServerView;
}

export async function answeringNodes(nodes: Iterable<GroupNode>): Promise<ProbedNode[]> {
  const probes = await Promise.all(
    [...nodes].map(async (node) => ({ node, view: await node.redis.observe() })),
  );
  return probes.flatMap(({ node, view }) => (view.state === 'answers' ? [{ node, view }] : []));
}

const isLinkedTo = ({ view }: ProbedNode, replicationId: string | undefined): boolean =>
  view.role === 'replica' && view.link === 'up' && view.replicationId === replicationId;

/**
 * Returns the nodes that may be the group's primary: the recorded one, and any that has taken over from it since.
 * Without a record, every primary counts, except an empty one beside one with data.
 */
export function actingPrimaries(answering: readonly ProbedNode[], status: Status): ProbedNode[] {
  const primaries = answering.filter(({ view }) => view.role === 'primary');
  if (status.currentPrimary === undefined) {
    const withData = primaries.filter(({ view }) => view.keys > 0);
    return withData.length > 0 ? withData : primaries.slice(0, 1);
  }
  const recorded = answering.find(({ node }) => node.name === status.currentPrimary);
  return primaries.filter(
    (one) =>
      one === recorded ||
      hasBranchedOff(one.view, status.primaryReplicationId) ||
      (recorded !== undefined && isLinkedTo(recorded, one.view.replicationId)),
  );
}

export const rivalsText = (primaries: readonly ProbedNode[]): string =>
  `${primaries.map(({ node }) => node.name).join(' and ')} each answer as a primary, so it is not clear which has the group's data.`;

/**
 * True if the primary has a new replication ID that the controller has not accepted, and may lack the recorded data.
 */
function mayHaveLostData({ view }: ProbedNode, answering: readonly ProbedNode[], status: Status): boolean {
  const { primaryReplicationId: recordedId, primaryLastSeen } = status;
  if (recordedId === undefined || view.replicationId === recordedId) return false;
  const isHeldElsewhere = answering.some((other) => other.view.replicationId === recordedId);
  return isHeldElsewhere || 2 * view.keys < (primaryLastSeen?.keys ?? 0);
}

/** Chooses the node to back up: a standby that replicates from the primary, or else that. Throws UnderstudyError. */
export function backupSource(answering: readonly ProbedNode[], status: Status): ProbedNode {
  const refusal = (why: string) => backupFailure(`${why} To back up one node anyway, add --from NODE.`);
  const primaries = actingPrimaries(answering, status);
  if (primaries.length > 1) throw refusal(rivalsText(primaries));
  const [primary] = primaries;
  if (primary !== undefined && mayHaveLostData(primary, answering, status))
    throw refusal(
      `${primary.node.name} has a replication ID that the controller has not accepted, so it may lack data.`,
    );
  // The primary may be unreachable only from here.
  const replicationId = primary?.view.replicationId ?? status.primaryReplicationId;
  const source = answering.find((one) => isLinkedTo(one, replicationId ?? one.view.replicationId)) ?? primary;
  if (source !== undefined) return source;
  const name = status.currentPrimary === undefined ? 'a primary' : `the primary ${status.currentPrimary}`;
  const message = `Neither ${name} nor a connected standby answered.`;
  throw answering.length === 0 ? backupFailure(message) : refusal(message);
}
