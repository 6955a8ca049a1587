import type { Status } from '../../crd/status.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { othersThan } from '../facts/group-facts.ts';
import type { PrimaryView, ServerView } from '../facts/observation.ts';
import type { History } from '../facts/replication/replication-history.ts';
import { holdsMoreThan, relate } from '../facts/replication/replication-history.ts';
import { appendOnlyFileIsWhole } from './append-only-proof.ts';

/** The server was a replica of the recorded primary `name` and is a primary now: its history continues the recorded one. */
export function branchedOff(status: Status, view: ServerView, name: string): boolean {
  const own = status.primaryReplicationId;
  return own !== undefined && status.currentPrimary === name && view.previousReplicationId === own;
}

/**
 * Whether the node came back with less data than one of its replicas still has. As soon as that replica syncs, it loses the
 * better copy. A restarted primary always has a new replication id, and continues the old one only up to its last snapshot
 * (Redis 7 keeps id and offset in the RDB, not in the AOF).
 */
export function isStale(group: GroupFacts, node: NodeFacts): boolean {
  const { name, primary } = node;
  const { status, progress } = group;
  const isCurrent = status.currentPrimary === name;
  const isPromoted = status.transition?.to === name;
  // safeguard: stale-after-promotion
  if (primary === undefined || !(isCurrent || isPromoted)) return false;
  if (isPromoted && goesOnAs(progress?.promotedWith, primary)) return false;
  return othersThan(group.nodes, node).some(({ data, follows }) => {
    if (data === undefined || (!isCurrent && isLeftBehind(group, data, primary))) return false;
    const own = data.role === 'replica' ? follows === name : branchedOff(status, data, name);
    // safeguard: stale-primary
    return own && holdsLostData(group, data, node);
  });
}

/** The primary continues the history that this process promoted it with: it has lost nothing since. */
function goesOnAs(held: History | undefined, primary: PrimaryView): boolean {
  const { previousReplicationId, previousEndOffset: end } = primary;
  return held !== undefined && held.replicationId === previousReplicationId && (end ?? 0) > held.offset;
}

/** After a failover, another node may have more of the old history than the new primary. That is no loss by a restart. */
function isLeftBehind(
  { status, nodes }: Pick<GroupFacts, 'status' | 'nodes'>,
  view: ServerView,
  primary: PrimaryView,
): boolean {
  const { transition: open, primaryReplicationId: old } = status;
  if (open?.kind !== 'Failover' || view.replicationId !== old) return false;
  if (primary.previousReplicationId === old) return true;
  // The old one came back just before, and the new one took up that life of it: what came before is in there.
  const returned = nodes.find(({ name }) => name === open.from)?.data;
  if (returned === undefined || returned.replicationId !== primary.previousReplicationId) return false;
  const { previousReplicationId, previousEndOffset: end } = returned;
  return previousReplicationId === old && end !== undefined && view.offset < end;
}

/** Whether the server has data of the recorded primary's history that the primary `node` no longer has. */
export function holdsLostData(group: GroupFacts, view: ServerView, node: NodeFacts): boolean {
  const { primaryReplicationId: own } = group.status;
  const { primary, memory } = node;
  if (own === undefined || primary === undefined || primary.replicationId === own) return false;
  if (view.replicationId !== own && view.previousReplicationId !== own) return false;
  // safeguard: whole-aof
  if (appendOnlyFileIsWhole(group, node, view)) return false;
  // safeguard: continued-history
  if (wentOnThroughSeenLife(memory.seenBefore, primary, view)) return false;
  // safeguard: further-offset
  if (hasComeFurther(primary, view)) return false;
  const { maxLagBytes } = group.spec.failover;
  return holdsMoreThan(view, primary) && !isLeftBehindBy(own, view, { primary, maxLagBytes });
}

/**
 * The primary restarted twice while the store accepted no writes, and this process saw it in between. The history in between
 * contains all that the replica has, and the present history contains all of that one. So nothing is lost.
 */
function wentOnThroughSeenLife(
  seenBefore: History | undefined,
  primary: PrimaryView,
  view: ServerView,
): boolean {
  if (seenBefore === undefined) return false;
  return relate(view, seenBefore).kind === 'prefix' && relate(seenBefore, primary).kind === 'prefix';
}

/**
 * The primary restarted more than once, so nothing links its history to the replica's, but their offsets still show who has
 * more. Example: the offset in primary a's snapshot was 214 MB, and replica b stopped at 121 MB. Promoting b would lose more
 * than it could save, and stop a healthy primary.
 */
function hasComeFurther(primary: PrimaryView, view: ServerView): boolean {
  return relate(view, primary).kind === 'unrelated' && (primary.previousEndOffset ?? 0) > view.offset;
}

/**
 * Whether the server left the recorded history too early to take over. The primary never had the writes that this server
 * accepted after that, so it has not lost them.
 */
function isLeftBehindBy(
  recorded: string,
  { role, previousReplicationId: left, previousEndOffset: end }: ServerView,
  { primary, maxLagBytes }: { readonly primary: PrimaryView; readonly maxLagBytes: number },
): boolean {
  const { previousReplicationId, previousEndOffset: kept } = primary;
  if (left !== recorded || left !== previousReplicationId) return false;
  // A node that was promoted by hand may lack up to maxLagBytes and still stay primary. A replica may lack nothing.
  const allowed = role === 'primary' ? maxLagBytes : 0;
  return end !== undefined && kept !== undefined && kept - end > allowed;
}
