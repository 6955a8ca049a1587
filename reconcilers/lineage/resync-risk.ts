import { compare, extraBytesOf } from './compare.ts';
import { missingBytes, restartsBehind } from './estimate.ts';
import { branchOf, isOnlyProtocol, type Ledger, mayBeFlushed, pingBytes, type Server } from './history.ts';

/**
 * True if a resync from `source` may destroy data that only `node` has. Checked before every REPLICAOF or permitted resync.
 * False needs a proof: a position that is not ahead, equal content, or neither keys nor deletions to preserve.
 */
export function mayLoseData(ledger: Ledger, node: Server, source: Server): boolean {
  // The primary of a replication ID has all of its writes. A greater offset elsewhere was only read a moment later.
  const ids = [node.replicationId, node.loaded?.replicationId];
  if (source.role === 'primary' && ids.includes(source.replicationId)) return false;
  if (node.keys === 0) return holdsDeletions(ledger, node, source);
  // Without a replication backlog, Redis may not count writes in its offset.
  if (node.hasNoBacklog === true && node.loaded === undefined) return true;
  const relation = compare(ledger, node, source);
  if (relation.kind === 'behind') return false;
  // A paused primary may send one more PING between the last check of a handover and its demotion. No write is that short.
  return node.role === 'primary' || extraBytesOf(relation) !== pingBytes;
}

/** True if the node is empty because it replicated deletions that `other` lacks, so that being empty is the newer data. */
export function holdsDeletions(ledger: Ledger, node: Server, other: Server): boolean {
  if (node.keys > 0 || other.keys === 0 || node.replicationId === other.replicationId) return false;
  const hasOwnWrites = node.role === 'primary' && node.offset > branchOf(node).offset;
  const positions = [
    ...(hasOwnWrites || mayBeFlushed(node) ? [] : [node]),
    ...restartsBehind(ledger, node).filter(({ keys, lostBytes }) => keys === 0 && lostBytes === 0),
  ];
  return positions.some(
    (position) => !isOnlyProtocol(missingBytes(ledger, position, other) ?? 0, Number.POSITIVE_INFINITY),
  );
}
