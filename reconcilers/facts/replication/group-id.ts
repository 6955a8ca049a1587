import type { Status } from '../../../crd/status.ts';
import type { GroupFacts, NodeFacts } from '../group-facts.ts';

/** An older node script would neither start Redis with the mark, nor remove it in a `take-over`. */
const canCarryMark = ({ data, host, spec }: NodeFacts): boolean =>
  data?.guard?.canCarryMark === true &&
  (spec?.ssh === undefined || (host.state === 'answers' && host.keepsMark === true));

/** The ID that marks the group's servers: the one on record, the one that they carry, or a new one. */
export function groupIdOnRecord({ status, nodes }: GroupFacts): Pick<Status, 'groupId'> {
  const primary = nodes.find(({ name }) => name === status.currentPrimary);
  if (status.groupId !== undefined || primary === undefined) return {};
  const [carried] = [primary, ...nodes].flatMap(({ data }) => data?.guard?.groupId ?? []);
  // A run ID is random, and two controllers that start together read the same one.
  const groupId = carried ?? (nodes.every(canCarryMark) ? primary.data?.runId.slice(0, 16) : undefined);
  return groupId === undefined ? {} : { groupId };
}
