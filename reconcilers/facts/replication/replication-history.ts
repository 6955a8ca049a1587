import type { ServerView } from '../observation.ts';

/**
 * Arithmetic on Redis replication ids. A history is one id and an offset, and the id that it continued from
 * up to `previousEndOffset` (exclusive). Offsets compare only within one id.
 * Source: redis.io/docs/latest/operate/oss_and_stack/management/replication ("Replication ID explained").
 */
export interface History {
  readonly replicationId: string;
  readonly offset: number;
  readonly previousReplicationId?: string | undefined;
  readonly previousEndOffset?: number | undefined;
}

/** The history of a server, without the rest of its view. */
export const historyOf = ({
  replicationId,
  offset,
  previousReplicationId,
  previousEndOffset,
}: ServerView): History => ({
  replicationId,
  offset,
  ...(previousReplicationId === undefined ? {} : { previousReplicationId }),
  ...(previousEndOffset === undefined ? {} : { previousEndOffset }),
});

export type Relation =
  /** Everything that the node holds, the reference holds too. */
  | { readonly kind: 'prefix'; readonly behindBytes: number }
  /** Both share a past, and after it the node has `extraBytes` that the reference never had. */
  | { readonly kind: 'diverged'; readonly extraBytes: number }
  /** No shared past can be shown. */
  | { readonly kind: 'unrelated' };

/** The last offset of the shared past, or nothing when none can be shown. */
function commonOffset(node: History, reference: History): number | undefined {
  const nodeEnd = node.previousEndOffset === undefined ? undefined : node.previousEndOffset - 1;
  const referenceEnd =
    reference.previousEndOffset === undefined ? undefined : reference.previousEndOffset - 1;
  if (node.replicationId === reference.replicationId) return Math.min(node.offset, reference.offset);
  if (reference.previousReplicationId === node.replicationId && referenceEnd !== undefined)
    return Math.min(node.offset, referenceEnd);
  if (node.previousReplicationId === reference.replicationId && nodeEnd !== undefined)
    return Math.min(nodeEnd, reference.offset);
  const samePast =
    node.previousReplicationId !== undefined &&
    node.previousReplicationId === reference.previousReplicationId;
  if (samePast && nodeEnd !== undefined && referenceEnd !== undefined) return Math.min(nodeEnd, referenceEnd);
  return undefined;
}

/** Whether the node has more than this many bytes that the reference never had. */
export function isAheadBy(relation: Relation, bytes: number): boolean {
  return relation.kind === 'diverged' && relation.extraBytes > bytes;
}

/** Compares the data of `node` with the data of `reference`. */
export function relate(node: History, reference: History): Relation {
  const common = commonOffset(node, reference);
  if (common === undefined) return { kind: 'unrelated' };
  const extraBytes = node.offset - common;
  return extraBytes > 0
    ? { kind: 'diverged', extraBytes }
    : { kind: 'prefix', behindBytes: Math.max(0, reference.offset - node.offset) };
}

/**
 * Compares like `relate`. Redis names only its present history and the one before; an earlier sight of the reference reaches
 * one further back, where the reference still has what it had then.
 */
export function relateFurther(node: History, reference: History, seenBefore: History | undefined): Relation {
  const relation = relate(node, reference);
  if (relation.kind !== 'unrelated' || seenBefore === undefined) return relation;
  return relate(seenBefore, reference).kind === 'prefix' ? relate(node, seenBefore) : relation;
}

/** A PING as a primary writes it into its stream: `*1 $4 PING`, each with its end of line. */
export const pingBytes = 14;

/**
 * Whether PINGs alone explain that the offset of a primary that refuses writes has grown from `from` to `to`. It sends at
 * most one PING a second to its replicas, and PINGs are not data.
 */
export function isMovedByPings(from: number, to: number, withinMs: number): boolean {
  const grown = to - from;
  return grown <= 0 || (grown % pingBytes === 0 && grown / pingBytes <= Math.ceil(withinMs / 1000) + 1);
}

/** Whether making `node` a replica of `primary` would destroy data that only `node` has. */
export function holdsMoreThan(node: ServerView, primary: ServerView): boolean {
  if (node.keys === 0) return false;
  // The primary of a history always has all of it. A greater offset elsewhere was only read a moment later.
  if (primary.role === 'primary' && node.replicationId === primary.replicationId) return false;
  const relation = relate(node, primary);
  // A paused primary may send one more PING between the last check of a handover and its demotion. No write is that short.
  if (node.role === 'replica' && relation.kind === 'diverged') return relation.extraBytes !== pingBytes;
  return relation.kind !== 'prefix';
}

/** The part of an old primary's stream that the new primary never got. */
export interface LostBytes {
  readonly bytes: number;
  /** False: the old process died with its count, so there may be more. */
  readonly exact: boolean;
}

/**
 * Bytes that the old primary accepted and the new one never got. Exact if the old process is still alive. Otherwise counted
 * from the position where it was last seen, plus the growth of its append-only file since. The file contains no PINGs, but
 * the stream does, so that result is a lower bound.
 */
export function lostBytes(
  lastSeen: History & { readonly aofBytes?: number | undefined },
  current: History,
  returned?: History & { readonly aofBytes?: number | undefined },
): LostBytes {
  const sameProcess = returned?.replicationId === lastSeen.replicationId;
  // Includes the previous history: the new primary may have branched off there, before the old one became primary.
  const seen = relate({ ...lastSeen, offset: grownOffset(lastSeen, returned) }, current);
  const own = returned === undefined ? undefined : relate(returned, current);
  const extra = (relation: Relation | undefined): number =>
    relation?.kind === 'diverged' ? relation.extraBytes : 0;
  const isTold = own !== undefined && own.kind !== 'unrelated';
  return { bytes: Math.max(extra(seen), extra(own)), exact: sameProcess && isTold };
}

function grownOffset(
  lastSeen: { readonly offset: number; readonly aofBytes?: number | undefined },
  returned?: { readonly aofBytes?: number | undefined },
): number {
  const before = lastSeen.aofBytes;
  const after = returned?.aofBytes;
  // A smaller file was rewritten meanwhile: its size says nothing.
  return before === undefined || after === undefined || after < before
    ? lastSeen.offset
    : lastSeen.offset + after - before;
}
