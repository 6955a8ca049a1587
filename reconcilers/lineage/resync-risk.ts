import { compare, extraBytesOf } from './compare.ts';
import { missingBytes, restartsBehind } from './estimate.ts';
import { branchOf, isOnlyProtocol, type Ledger, mayBeFlushed, pingBytes, type Server } from './history.ts';

/** True unless a resync from `source` provably destroys nothing that only `node` has. Checked before every resync. */
export function mayLoseData(ledger: Ledger, node: Server, source: Server): boolean {
  // The primary of a replication ID has all of its writes. A greater offset elsewhere was only read a moment later.
  const ids = [node.replicationId, node.loaded?.replicationId];
  if (source.role === 'primary' && ids.includes(source.replicationId)) return false;
  if (node.keys === 0) return holdsDeletions(ledger, node, source);
  // Without a replication backlog, Redis may not count writes in its offset.
  if (node.hasNoBacklog === true && node.loaded === undefined) return true;
  // `behind` is proved by offsets, or by a key-by-key comparison that the ledger has recorded as equal.
  const relation = compare(ledger, node, source);
  if (relation.kind === 'behind') return false;
  // A demoted primary may be one PING ahead, which it sent after the last check of the handover. No write is
  // that short.
  return node.role === 'primary' || extraBytesOf(relation) !== pingBytes;
}

/**
 * True if the node is empty because it replicated deletions that `other` lacks, so that being empty is the
 * newer data. For example, a replica has received FLUSHALL, and its primary then restarts from an older RDB
 * that still has the keys.
 */
export function holdsDeletions(ledger: Ledger, node: Server, other: Server): boolean {
  if (node.keys > 0 || other.keys === 0 || node.replicationId === other.replicationId) return false;
  const hasOwnWrites = node.role === 'primary' && node.offset > branchOf(node).offset;
  // These are the positions at which replication had left the node empty: its present one, unless its own writes or a
  // resync may have emptied it, and the one before each restart from which it came back empty without a loss.
  const positions = [
    ...(hasOwnWrites || mayBeFlushed(node) ? [] : [node]),
    ...restartsBehind(ledger, node).filter(({ keys, lostBytes }) => keys === 0 && lostBytes === 0),
  ];
  // If `other` lacks more than PINGs up to such a position, the missing writes are taken to be the deletions.
  return positions.some(
    (position) => !isOnlyProtocol(missingBytes(ledger, position, other) ?? 0, Number.POSITIVE_INFINITY),
  );
}
