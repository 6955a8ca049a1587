/**
 * Tracks the "only copy": a primary that a restore has left without a replica (docs/design/restore.md#the-only-copy).
 */
import { type OnlyCopy, type Restore, type UpTo, upToSchema } from '../../crd/requests/restore-request.ts';
import { nodeOf } from '../facts/derive.ts';
import { type GroupFacts, ledgerOf, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { isOriginal, isSidelined } from '../facts/replication/restoring.ts';
import { proofOfFence } from '../fencing/proofs.ts';
import { hasReached } from '../lineage/compare.ts';
import { branchOf, endOfHistory, entryOf, hasOnlyItsDisk } from '../lineage/history.ts';
import { verdictOn } from '../lineage/verdict.ts';

/** Returns the `onlyCopy` record of the node that was primary before the restore. `upTo` is its last known position. */
export function onlyCopyDuring(group: GroupFacts, restore: Restore): OnlyCopy | undefined {
  const recordedCopy = group.status.internal?.onlyCopy;
  const { original, ahead, directory } = restore;
  // A serving primary loses its standby to the restore only if `ahead`, an early backup of the current data, exists.
  if (ahead === undefined) return recordedCopy;
  const { node, replicationId } = original;
  const probes = [
    recordedCopy?.upTo,
    entryOf(ledgerOf(group), replicationId)?.last,
    nodeOf(group, node).memory.lastSeen,
  ];
  const [latest] = probes
    .flatMap((probe) => (probe?.replicationId === replicationId ? [probe] : []))
    .sort((one, other) => other.offset - one.offset);
  // This node has the very data that the restore replaces, so its newest backup is both `backup` and `before`.
  const backup = restore.before ?? ahead;
  const upTo = latest === undefined ? { replicationId, offset: endOfHistory } : positionOf(latest);
  return { ...original, backup, before: backup, upTo, ...(directory !== undefined && { directory }) };
}

const positionOf = (probe: UpTo): UpTo =>
  Object.fromEntries(
    Object.entries(probe).filter(([name, value]) => name in upToSchema.shape && value !== undefined),
  ) as UpTo;

/** True if the node still has the data: Redis has not restarted, or has reloaded the data from before the restore. */
export function isIntact(group: GroupFacts, copy: OnlyCopy): boolean {
  const { data } = nodeOf(group, copy.node);
  if (data === undefined) return false;
  // The same process also counts as a replica that has never connected, because a pod starts as a replica of itself.
  if (data.runId === copy.runId && (data.role === 'primary' || hasOnlyItsDisk(data))) return true;
  // Restored data is never trusted after a restart, because the disk may still hold the data that it replaced.
  if (!isOriginal(copy)) return false;
  const { upTo } = copy;
  const { kind } = verdictOn(ledgerOf(group), data, upTo);
  // An AOF has no replication ID, so `unknown` passes if its size and keys show no loss, or if there were no keys.
  const hasItsAof = upTo.aofBytes !== undefined && data.aofBytes !== undefined;
  return kind === 'whole' || (kind === 'unknown' && (hasItsAof || upTo.keys === 0));
}

/**
 * True if the node has the original data up to `upTo`, apart from tolerated lag, so an ordinary failover can use it.
 */
function canTakeOver({ status, spec }: GroupFacts, node: NodeFacts, upTo: UpTo): boolean {
  const { name, data, replica } = node;
  if (data === undefined || isSidelined(status, name) || (replica && node.isNeverPromoted)) return false;
  const { replicationId, offset } = replica ?? branchOf(data);
  const lagBytes = hasOnlyItsDisk(data) ? 0 : spec.failover.maxLagBytes;
  const hasKeys = data.keys > 0 || upTo.keys === 0;
  return hasReached({ replicationId, offset: offset + lagBytes }, upTo) && hasKeys;
}

/**
 * Returns the only copy if it is lost: its process has exited or is fenced, and no server is known to have its data.
 */
export function lostCopy(group: GroupFacts): OnlyCopy | undefined {
  const copy = group.status.internal?.onlyCopy;
  if (copy === undefined || isIntact(group, copy)) return undefined;
  const node = nodeOf(group, copy.node);
  if (isOriginal(copy) && othersThan(group.nodes, node).some((other) => canTakeOver(group, other, copy.upTo)))
    return undefined;
  const hasExited = node.data !== undefined || ['refused', 'loading'].includes(node.redis.state);
  return hasExited || proofOfFence(node, group.now) !== undefined ? copy : undefined;
}
