import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { pastOf } from '../facts/last-seen.ts';
import { isDataAccepted } from '../facts/situation.ts';
import { holdsMore } from '../lineage/ranking.ts';
import { type Finding, Reason } from '../reasons.ts';
import { whyNotTakeOver } from './candidate.ts';
import { isStale } from './stale-primary.ts';

/**
 * The best node to take over from a dead `from` (or `from` itself, if it was only demoted). First counts who has the most
 * data, as far as it can be compared: any write may have been confirmed to WAIT. Among equals `asked` wins, and then
 * the order of preference.
 */
export function chooseSuccessor(
  group: GroupFacts,
  from: NodeFacts,
  asked?: string,
): { readonly name: string } | { readonly refusals: readonly Finding[] } {
  const isDemoted = from.replica !== undefined && from.spec !== undefined;
  const refused: { readonly node: NodeFacts; readonly finding: Finding }[] = [];
  const allowed: NodeFacts[] = [];
  for (const node of [...othersThan(group.nodes, from), ...(isDemoted ? [from] : [])]) {
    const finding = whyNotTakeOver({ group, node, from, planned: false });
    if (finding === undefined) allowed.push(node);
    else refused.push({ node, finding });
  }
  const refusals = refused.map(({ finding }) => finding);
  const stale = refused.filter(({ finding }) => finding.reason === Reason.CandidateStalenessUnknown);
  const current = allowed.filter(
    (node) => isDataAccepted(group, node.name) || !stale.some((other) => isBehind(group, node, other.node)),
  );
  // The replica of a node that was promoted by hand has no more data than that node, and its promotion would be refused.
  const eligible = current.filter(
    ({ inSyncWith }) => !current.some(({ name, primary }) => primary && name === inSyncWith),
  );
  const isChosenByPerson = eligible.some(({ name }) => name === asked || isDataAccepted(group, name));
  const rescuers = isChosenByPerson ? [] : drainedRescuers(group, from, eligible);
  const preferred = byPreference(group, [...eligible, ...rescuers], from);
  const most = withMostData(group, preferred);
  if (most === undefined) return { refusals };
  // safeguard: most-data
  const equals = preferred.filter((node) => !outranks(group, most, node));
  const best =
    equals.find(({ name }) => name === asked) ??
    equals.find(({ data }) => data?.diskFailing !== true) ??
    most;
  return { name: best.name };
}

/** A drained node takes over only if another node would otherwise serve older data. The drain then moves the primary on. */
function drainedRescuers(group: GroupFacts, from: NodeFacts, eligible: readonly NodeFacts[]): NodeFacts[] {
  const others = from.replica === undefined ? eligible : [...eligible, from];
  if (others.length === 0 && !isStale(group, from)) return [];
  return othersThan(group.nodes, from).filter(
    (node) =>
      node.isDrained &&
      others.every((other) => outranks(group, node, other)) &&
      whyNotTakeOver({ group, node, from, planned: false, despiteDrain: true }) === undefined,
  );
}

/**
 * The node has less of the same replication stream than the other. If that one may be missing recent writes, so may
 * this one: after a long script, Redis says that its link was lost just now.
 */
function isBehind(group: GroupFacts, node: NodeFacts, other: NodeFacts): boolean {
  return node.data?.replicationId === other.data?.replicationId && outranks(group, other, node);
}

function withMostData(group: GroupFacts, [first, ...rest]: readonly NodeFacts[]): NodeFacts | undefined {
  if (first === undefined) return undefined;
  return rest.reduce((most, node) => (outranks(group, node, most) ? node : most), first);
}

const outranks = (group: GroupFacts, { data: one }: NodeFacts, { data: other }: NodeFacts): boolean =>
  one !== undefined && (other === undefined || holdsMore(pastOf(group), one, other));

/**
 * The one order in which nodes are offered the primary, whatever the cause of the change: a working disk, the target of the
 * open change, `from` itself, the lower replica-priority, spec.primary, and the order in the spec.
 */
export function byPreference(
  { spec, status }: Pick<GroupFacts, 'spec' | 'status'>,
  nodes: readonly NodeFacts[],
  from?: Pick<NodeFacts, 'name'>,
): NodeFacts[] {
  const ranks: readonly ((node: NodeFacts) => boolean | number)[] = [
    ({ data }) => data?.diskFailing === true,
    ({ name }) => name !== status.transition?.to,
    ({ name }) => name !== from?.name,
    // Priority 0 means never, and an unreachable node has none.
    ({ data }) => data?.priority || Number.MAX_SAFE_INTEGER,
    ({ name }) => name !== spec.primary,
  ];
  return nodes.toSorted((one, other) =>
    ranks.reduce((order, rank) => order || Number(rank(one)) - Number(rank(other)), 0),
  );
}

/** The nodes that a planned change may choose from, the preferred one first. */
export const successorsOf = (group: GroupFacts, from: Pick<NodeFacts, 'name'>): NodeFacts[] =>
  byPreference(group, othersThan(group.nodes, from));

/** The preferred standby that is in sync. One that is fit to take over comes before one that is not. */
export function preferredStandby(group: GroupFacts, from: NodeFacts): NodeFacts | undefined {
  const synced = successorsOf(group, from).filter(({ inSyncWith }) => inSyncWith === from.name);
  return (
    synced.find((node) => whyNotTakeOver({ group, node, from, planned: true }) === undefined) ?? synced[0]
  );
}
