/**
 * Chooses the group's ID, or "mark". Each Redis carries it in `masterauth`, to be told from servers of other groups.
 */
import type { Status } from '../../../crd/status.ts';
import type { GroupFacts, NodeFacts } from '../group-facts.ts';

/** Whether the node supports the mark. Its script has to start Redis with it, and remove it in a `take-over`. */
const canCarryMark = ({ data, host, spec }: NodeFacts): boolean =>
  data?.guard?.canCarryMark === true &&
  (spec?.ssh === undefined || (host.state === 'answers' && host.isUnsupported !== true));

/** Returns the ID that all nodes carry, if the group seems to have lost its status and moved to other addresses. */
export function markOfMovedNodes({
  status,
  nodes,
}: Pick<GroupFacts, 'status' | 'nodes'>): string | undefined {
  // The mark also has a hash of the node's address. A server at another one is foreign: `silent`, but with its ID.
  if (status.groupId !== undefined || !nodes.some(({ redis }) => 'isForeign' in redis)) return undefined;
  const ids = nodes.map(({ redis, data }) => (redis.state === 'silent' ? redis : data?.guard)?.groupId);
  return new Set(ids).size === 1 ? ids[0] : undefined;
}

/** Returns the `status.groupId` to record, if there is none yet: the ID that the servers carry, or else a new one. */
export function groupIdOnRecord({ status, nodes, overrides }: GroupFacts): Pick<Status, 'groupId'> {
  const movedId = markOfMovedNodes({ status, nodes });
  // A clone looks like a moved group. So require the `accept-mark` annotation, or one node at its old address.
  if (movedId !== undefined && (overrides.acceptedMark === movedId || nodes.some(({ data }) => data)))
    return { groupId: movedId };
  const primary = nodes.find(({ name }) => name === status.currentPrimary);
  if (status.groupId !== undefined || primary === undefined) return {};
  const [carried] = [primary, ...nodes].flatMap(({ data }) => data?.guard?.groupId ?? []);
  // Derive a new ID from `run_id`: it is random, yet two controllers that start together read the same one.
  const groupId = carried ?? (nodes.every(canCarryMark) ? primary.data?.runId.slice(0, 16) : undefined);
  return groupId === undefined ? {} : { groupId };
}
