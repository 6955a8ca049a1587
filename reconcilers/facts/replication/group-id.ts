import type { Status } from '../../../crd/status.ts';
import type { GroupFacts, NodeFacts } from '../group-facts.ts';

/** Whether the node supports the mark. An older script neither starts Redis with it, nor removes it in a `take-over`. */
const canCarryMark = ({ data, host, spec }: NodeFacts): boolean =>
  data?.guard?.canCarryMark === true &&
  (spec?.ssh === undefined || (host.state === 'answers' && host.keepsMark === true));

/** The ID that all nodes carry, if the group has none on record and some are foreign by their addresses alone. */
export function markOfMovedNodes({
  status,
  nodes,
}: Pick<GroupFacts, 'status' | 'nodes'>): string | undefined {
  if (status.groupId !== undefined || !nodes.some(({ redis }) => 'isForeign' in redis)) return undefined;
  const ids = nodes.map(({ redis, data }) => (redis.state === 'silent' ? redis : data?.guard)?.groupId);
  return new Set(ids).size === 1 ? ids[0] : undefined;
}

/** The ID that marks the group's servers: the one on record, the one that they carry, or a new one. */
export function groupIdOnRecord({ status, nodes, overrides }: GroupFacts): Pick<Status, 'groupId'> {
  const moved = markOfMovedNodes({ status, nodes });
  // One node at its old address shows whose they are. Clones of a whole group look like a group that has moved.
  if (moved !== undefined && (overrides.acceptedMark === moved || nodes.some(({ data }) => data)))
    return { groupId: moved };
  const primary = nodes.find(({ name }) => name === status.currentPrimary);
  if (status.groupId !== undefined || primary === undefined) return {};
  const [carried] = [primary, ...nodes].flatMap(({ data }) => data?.guard?.groupId ?? []);
  // A run ID is random, and two controllers that start together read the same one.
  const groupId = carried ?? (nodes.every(canCarryMark) ? primary.data?.runId.slice(0, 16) : undefined);
  return groupId === undefined ? {} : { groupId };
}
