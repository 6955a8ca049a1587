import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import type { PrimaryView, ServerView } from '../facts/observation.ts';
import { mayBeFlushed } from '../lineage/history.ts';
import { appendOnlySurplus } from './append-only-estimate.ts';

/**
 * Chooses between a restarted primary and a standby where their histories cannot tell. This is an estimate: the node that is
 * not chosen is preserved before it resyncs.
 */
export function seemsNewer(group: GroupFacts, standby: NodeFacts, node: NodeFacts): boolean {
  const { data, content, recorded } = standby;
  const { primary } = node;
  if (data === undefined || primary === undefined) return false;
  const wasInSync = recorded?.inSync === true;
  const differsSinceStart = wasInSync && content?.state === 'different' && content.isPrimaryUnchanged;
  const hasMoreKeys = (differsSinceStart && data.keys > primary.keys) || data.keys > 2 * primary.keys;
  const own = group.status.primaryReplicationId;
  // It has restarted too, so either may have lost the last writes.
  if (data.replicationId !== own && data.previousReplicationId !== own) return wasInSync && hasMoreKeys;
  // safeguard: further-offset
  if (hasComeFurther(primary, data)) return false;
  if (data.keys === 0 && (!differsSinceStart || mayBeFlushed(data))) return false;
  if (wasInSync && hasMoreKeys) return true;
  const surplus = appendOnlySurplus(group, node, data) ?? -1;
  // A larger file shows writes that never reached the standby. One of the expected size is refuted by its content.
  // safeguard: whole-aof
  if (surplus > 0 || (surplus === 0 && !differsSinceStart)) return false;
  return true;
}

/**
 * The primary restarted more than once, so nothing links its history to the replica's, but their offsets still show who has
 * more. Example: the offset in primary a's snapshot was 214 MB, and replica b stopped at 121 MB. Promoting b would lose more
 * than it could save, and stop a healthy primary.
 */
const hasComeFurther = ({ previousEndOffset = 0 }: PrimaryView, { offset }: ServerView): boolean =>
  previousEndOffset > offset;
