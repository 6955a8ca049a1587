import type { LastSeen, Status } from '../../../crd/status.ts';
import { compare, mayLoseData } from '../../lineage/compare.ts';
import { historyOf } from '../../lineage/history.ts';
import type { GroupFacts, NodeFacts } from '../group-facts.ts';
import { ledgerOf } from '../group-facts.ts';
import { isoTime } from '../iso-time.ts';
import { copyHolding } from './kept-copies.ts';

const mostHistories = 3;

/**
 * Data that the replicas of a node were seen with, but the node itself was not. Either the node does not answer, or it came
 * back with less data, which its replicas now copy. Kept until the recorded primary was seen at a later time. A node that
 * nobody reaches may restart more than once: then its replicas held several histories, and it names only the latest.
 */
export function heldByReplicas(group: GroupFacts, node: NodeFacts): readonly LastSeen[] | undefined {
  const held = heldNow(group, node);
  const before = (node.memory.heldByReplicas ?? []).filter((one) => isUnrecorded(group.status, one));
  if (held === undefined) return before.length === 0 ? undefined : before;
  // More of the same history takes its place.
  const others = before.filter((one) => compare(ledgerOf(group), one, held).kind !== 'behind');
  return [...others.slice(1 - mostHistories), held];
}

/** Whether the data was seen later than the recorded primary: then a loss of it since is not recorded either. */
export function isUnrecorded(status: Status, { time }: LastSeen): boolean {
  return time > (status.primaryLastSeen?.time ?? '');
}

function heldNow(group: GroupFacts, { name, primary }: NodeFacts): LastSeen | undefined {
  const [most] = group.nodes
    .flatMap(({ replica, follows }) => (replica !== undefined && follows === name ? [replica] : []))
    .filter(
      (replica) =>
        replica.keys > 0 && (primary === undefined || mayLoseData(ledgerOf(group), replica, primary)),
    )
    .filter((replica) => copyHolding(group, replica) === undefined)
    .sort((one, other) => other.offset - one.offset);
  if (most === undefined) return undefined;
  const file = most.aofBytes === undefined ? {} : { aofBytes: most.aofBytes };
  return { ...historyOf(most), keys: most.keys, ...file, time: isoTime(group.now) };
}
