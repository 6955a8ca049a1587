import { type GroupFacts, ledgerOf, type NodeFacts } from '../facts/group-facts.ts';
import { sightBeforeRestart } from '../facts/last-seen.ts';
import type { PrimaryView, ServerView } from '../facts/observation.ts';
import { appendOnlySurplus, hasMoreKeys, missingBytes, seemsFurther } from '../lineage/estimate.ts';
import { type History, hasOnlyItsDisk, mayBeFlushed } from '../lineage/history.ts';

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
  const isFuller = hasMoreKeys(data, primary, differsSinceStart ? 1 : 2);
  const own = group.status.primaryReplicationId;
  const isNameless = data.replicationId !== own && data.previousReplicationId !== own;
  // It has restarted too, so either may have lost the last writes.
  const lead = isNameless || hasOnlyItsDisk(data) ? leadInBytes(group, data, primary) : 0;
  if (lead !== 0) return lead > 0;
  if (isNameless) return wasInSync && isFuller;
  // safeguard: further-offset
  if (hasComeFurther(primary, data)) return false;
  if (data.keys === 0 && (!differsSinceStart || mayBeFlushed(data))) return false;
  if (wasInSync && isFuller) return true;
  const surplus =
    appendOnlySurplus(
      { ledger: ledgerOf(group), recorded: group.status.primaryLastSeen, now: group.now },
      primary,
      data,
    ) ?? -1;
  // A larger file shows writes that never reached the standby. One of the expected size is refuted by its content.
  // safeguard: whole-aof
  if (surplus > 0 || (surplus === 0 && !differsSinceStart)) return false;
  return true;
}

/** An estimate of how much more `one` has than `other` of what the recorded primary had before it restarted; 0 if unknown. */
export function leadInBytes(group: GroupFacts, one: History, other: History): number {
  const seen = sightBeforeRestart(group);
  const [own, others] = [one, other].map((data) => seen && missingBytes(ledgerOf(group), seen, data));
  return own === undefined || others === undefined ? 0 : others - own;
}

/** Whether every node has restarted as a replica, as with old config files, and this one seems to have lost the least. */
export function hasLostLeast(group: GroupFacts, own: ServerView): boolean {
  const seen = sightBeforeRestart(group);
  const missing = (data: ServerView | undefined): number | undefined =>
    seen && data && hasOnlyItsDisk(data) ? missingBytes(ledgerOf(group), seen, data) : undefined;
  const least = missing(own);
  return least !== undefined && group.nodes.every(({ data }) => least <= (missing(data) ?? -1));
}

/**
 * The primary restarted more than once, so nothing links its history to the replica's, but their offsets still show who has
 * more. Example: the offset in primary a's snapshot was 214 MB, and replica b stopped at 121 MB. Promoting b would lose more
 * than it could save, and stop a healthy primary.
 */
const hasComeFurther = ({ previousEndOffset = 0 }: PrimaryView, standby: ServerView): boolean =>
  seemsFurther({ offset: previousEndOffset }, standby);
