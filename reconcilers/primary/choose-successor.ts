import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { pastOf } from '../facts/last-seen.ts';
import { isDataAccepted } from '../facts/situation.ts';
import { hasLongerAof, holdsMore } from '../lineage/ranking.ts';
import { type Finding, Reason } from '../reasons.ts';
import { whyNotTakeOver } from './candidate.ts';
import { isStale } from './stale-primary.ts';

/** Chooses the node to promote in place of the failed primary `from`, or returns why each node is refused. */
export function chooseSuccessor(
  group: GroupFacts,
  from: NodeFacts,
  requested?: string,
): { readonly name: string } | { readonly refusals: readonly Finding[] } {
  // If `from` has only become a replica, it is a candidate itself.
  const isDemoted = from.replica !== undefined && from.spec !== undefined;
  const refused: { readonly node: NodeFacts; readonly finding: Finding }[] = [];
  const allowed: NodeFacts[] = [];
  for (const node of [...othersThan(group.nodes, from), ...(isDemoted ? [from] : [])]) {
    const finding = whyNotTakeOver({ group, node, from, planned: false });
    if (finding === undefined) allowed.push(node);
    else refused.push({ node, finding });
  }
  const refusals = refused.map(({ finding }) => finding);
  // A node that is behind one refused as possibly stale is stale too, so drop it unless `accept-data-of` names it. It
  // may have passed only because, after a long script, Redis reports that its replication link was lost just now.
  const stale = refused.filter(({ finding }) => finding.reason === Reason.CandidateStalenessUnknown);
  const upToDate = allowed.filter(
    (node) =>
      isDataAccepted(group, node.name) || !stale.some((other) => lagsOnStream(group, node, other.node)),
  );
  // Drop replicas of a manually promoted candidate: they have no more data, and their promotion would be refused.
  const eligible = upToDate.filter(
    ({ inSyncWith }) => !upToDate.some(({ name, primary }) => primary && name === inSyncWith),
  );
  // An operator's choice also wins over a drained node with more data.
  const isChosenByPerson = eligible.some(({ name }) => name === requested || isDataAccepted(group, name));
  const drainedNodes = isChosenByPerson ? [] : drainedRescuers(group, from, eligible);
  // The most data wins, since any write may have been confirmed to WAIT. Ties go to `requested`, then by preference.
  const preferred = byPreference(group, [...eligible, ...drainedNodes], from);
  const freshest = withMostData(group, preferred);
  if (freshest === undefined) return { refusals };
  // safeguard: most-data
  const tiedNodes = preferred.filter((node) => !hasMoreData(group, freshest, node));
  const best =
    tiedNodes.find(({ name }) => name === requested) ??
    tiedNodes.find(({ data }) => data?.diskFailing !== true) ??
    freshest;
  return { name: best.name };
}

/**
 * Returns the drained nodes with more data than all candidates. They may take over; the drain then moves the
 * primary on.
 */
function drainedRescuers(group: GroupFacts, from: NodeFacts, eligible: readonly NodeFacts[]): NodeFacts[] {
  const others = from.replica === undefined ? eligible : [...eligible, from];
  if (others.length === 0 && !isStale(group, from)) return [];
  return othersThan(group.nodes, from).filter(
    (node) =>
      node.isDrained &&
      others.every((other) => hasMoreData(group, node, other)) &&
      whyNotTakeOver({ group, node, from, planned: false, despiteDrain: true }) === undefined,
  );
}

function lagsOnStream(group: GroupFacts, node: NodeFacts, other: NodeFacts): boolean {
  return node.data?.replicationId === other.data?.replicationId && hasMoreData(group, other, node);
}

function withMostData(group: GroupFacts, [first, ...rest]: readonly NodeFacts[]): NodeFacts | undefined {
  if (first === undefined) return undefined;
  return rest.reduce((freshest, node) => (hasMoreData(group, node, freshest) ? node : freshest), first);
}

function hasMoreData(group: GroupFacts, one: NodeFacts, other: NodeFacts): boolean {
  if (one.data === undefined || other.data === undefined) return one.data !== undefined;
  const past = pastOf(group);
  if (hasLongerAof(past, other, one)) return false;
  return hasLongerAof(past, one, other) || holdsMore(past, one.data, other.data);
}

/** Sorts nodes by preference as the next primary, whatever the cause of the change. Ties keep their order. */
export function byPreference(
  { spec, status }: GroupFacts,
  nodes: readonly NodeFacts[],
  from?: Pick<NodeFacts, 'name'>,
): NodeFacts[] {
  // The first criterion that differs decides. False, or the lower number, wins.
  const ranks: readonly ((node: NodeFacts) => boolean | number)[] = [
    ({ data }) => data?.diskFailing === true,
    ({ name }) => name !== status.transition?.to,
    ({ name }) => name !== from?.name,
    // `replica-priority` 0 means never, and an unreachable node has no priority.
    ({ data }) => data?.priority || Number.MAX_SAFE_INTEGER,
    ({ name }) => name !== spec.primary,
  ];
  return nodes.toSorted((one, other) =>
    ranks.reduce((order, rank) => order || Number(rank(one)) - Number(rank(other)), 0),
  );
}

/** Returns the possible targets of a switchover, the preferred one first. */
export const successorsOf = (group: GroupFacts, from: Pick<NodeFacts, 'name'>): NodeFacts[] =>
  byPreference(group, othersThan(group.nodes, from));

export function preferredStandby(group: GroupFacts, from: NodeFacts): NodeFacts | undefined {
  const synced = successorsOf(group, from).filter(({ inSyncWith }) => inSyncWith === from.name);
  return (
    synced.find((node) => whyNotTakeOver({ group, node, from, planned: true }) === undefined) ?? synced[0]
  );
}
