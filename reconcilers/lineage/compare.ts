/**
 * Decides which of two data sets has which writes. A `History` is a replication position: a replication ID
 * and an offset. The `Ledger` records which earlier ID each ID continues, because Redis itself remembers only
 * one (`master_replid2`).
 */
import { endOfHistory, entryOf, type History, type Ledger } from './history.ts';

/** How the data of a node relates to that of a reference. `extraBytes`: what only the node has. */
export type Relation =
  /** The reference has every write of the node, and perhaps no more. */
  | { readonly kind: 'behind' }
  /** The node has every write of the reference, and more. */
  | { readonly kind: 'contains'; readonly extraBytes: number }
  /** Each has writes that the other lacks, after a shared past. */
  | { readonly kind: 'diverged'; readonly extraBytes: number }
  /** No shared past can be shown. */
  | { readonly kind: 'unknown' };

/** The writes of one replication ID up to an offset. */
type Prefix = Pick<History, 'replicationId' | 'offset'>;

/** Compares two data sets by replication IDs and offsets. The result is a proof, or else `unknown`. */
export function compare(ledger: Ledger, node: History, reference: History): Relation {
  const extraBytes = bytesBeyond(ledger, node, reference);
  if (extraBytes === undefined) return { kind: 'unknown' };
  if (extraBytes === 0) return { kind: 'behind' };
  return { kind: bytesBeyond(ledger, reference, node) === 0 ? 'contains' : 'diverged', extraBytes };
}

export type Position = { readonly replicationId?: string | undefined; readonly offset: number };

/** True if `dataSet` is at the position, or later under the same replication ID. */
export const hasReached = (dataSet: Position, position: Position): boolean =>
  dataSet.replicationId === position.replicationId && dataSet.offset >= position.offset;

/** True if `dataSet` is before the position, under the same replication ID. */
export const isShortOf = (dataSet: Position, position: Position): boolean =>
  dataSet.replicationId === position.replicationId && dataSet.offset < position.offset;

/** True if `dataSet` has every write up to that position, under any later ID. A shared ancestor is not enough. */
export const hasPassed = (ledger: Ledger, dataSet: History, { replicationId, offset }: Prefix): boolean =>
  (offsetsById(ledger, dataSet).get(replicationId) ?? -1) >= offset;

export const extraBytesOf = (relation: Relation): number =>
  'extraBytes' in relation ? relation.extraBytes : 0;

/** Returns how many bytes of the replication stream `node` has and `reference` lacks; undefined if they share no ID. */
function bytesBeyond(ledger: Ledger, node: History, reference: History): number | undefined {
  // A node without writes since its start is compared by the files it loaded. If their end is unknown, so is
  // any excess.
  const extraInFiles = node.loaded && bytesBeyond(ledger, node.loaded, reference);
  if (extraInFiles === 0 || (extraInFiles !== undefined && node.loaded?.offset !== endOfHistory))
    return extraInFiles;
  const offsets = offsetsById(ledger, reference);
  for (const { replicationId, offset } of ancestry(ledger, node)) {
    const end = offsets.get(replicationId);
    if (end !== undefined) return node.offset - Math.min(offset, end);
  }
  return undefined;
}

/** Returns the position, then where it left each earlier replication ID. Offsets continue through all of them. */
function ancestry(ledger: Ledger, history: History): Prefix[] {
  const chain: Prefix[] = [history];
  let { offset } = history;
  for (let parent = parentOf(ledger, history); parent !== undefined;) {
    const { replicationId } = parent;
    if (chain.some((ancestor) => ancestor.replicationId === replicationId)) break;
    offset = Math.min(offset, parent.offset);
    chain.push({ replicationId, offset });
    parent = entryOf(ledger, replicationId)?.parent;
  }
  return chain;
}

/** Returns the previous replication ID and the last offset shared with it: from INFO, or from the ledger if higher. */
function parentOf(ledger: Ledger, history: History): Prefix | undefined {
  const { previousReplicationId: replicationId, previousEndOffset: end } = history;
  const recorded = entryOf(ledger, history.replicationId)?.parent;
  if (replicationId === undefined || end === undefined) return recorded;
  const isRecordedLater = recorded?.replicationId === replicationId && recorded.offset >= end;
  return isRecordedLater ? recorded : { replicationId, offset: end - 1 };
}

/** Maps each ID to the offset up to which the data set has its writes: its ancestors, and IDs proved to be included. */
export function offsetsById(ledger: Ledger, history: History): ReadonlyMap<string, number> {
  const offsets = new Map<string, number>();
  const pending = ancestry(ledger, history);
  for (const { replicationId, offset } of pending) {
    if (offset <= (offsets.get(replicationId) ?? -1)) continue;
    offsets.set(replicationId, offset);
    for (const included of entryOf(ledger, replicationId)?.includes ?? [])
      if (included.since <= offset) pending.push(...ancestry(ledger, included));
  }
  return offsets;
}
