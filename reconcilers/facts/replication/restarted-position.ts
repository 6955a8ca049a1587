/**
 * Relates a primary that was restarted instead of replaced to a standby that has not resynced since. An AOF has no
 * replication ID, so without this a second crash would leave no node that may take over.
 */
import type { RestartFirst } from '../../../crd/status/failover-status.ts';
import type { LastSeen } from '../../../crd/status.ts';
import { compare } from '../../lineage/compare.ts';
import { appendedSince, type History } from '../../lineage/history.ts';
import { type GroupFacts, ledgerOf, type NodeFacts } from '../group-facts.ts';
import { lastSeenOf } from '../last-seen.ts';

export function restartOnRecord({ status }: GroupFacts, { name }: NodeFacts): RestartFirst | undefined {
  const restart = status.internal?.restartFirst;
  return restart?.node === name && status.currentPrimary === name ? restart : undefined;
}

/**
 * Estimates the primary's last position under the replication ID from before its restart. undefined: its last probe
 * can be compared with `standby` as it is, or nothing says how much it has written since.
 */
export function positionAcrossRestart(
  group: GroupFacts,
  primary: NodeFacts,
  standby: History,
): LastSeen | undefined {
  const [restart, seen] = [restartOnRecord(group, primary), lastSeenOf(group.status, primary)];
  if (restart === undefined || seen === undefined) return undefined;
  if (compare(ledgerOf(group), standby, seen).kind !== 'unknown') return undefined;
  const { kept } = restart;
  const appended = appendedSince(kept, seen.aofBytes);
  if (appended === undefined) return undefined;
  const { time, aofBytes } = seen;
  return appended === 0
    ? { ...kept, time }
    : { replicationId: kept.replicationId, offset: kept.offset + appended, aofBytes, time };
}
