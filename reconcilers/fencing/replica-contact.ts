/**
 * Tracks until when a primary may have had a replica, since a replica keeps it accepting writes and extends its lease. There
 * are two measures: "contact" uses `master_last_io_seconds_ago`, and "reception" uses the replica's offset.
 */
import type { NodeFacts } from '../facts/group-facts.ts';
import type { Reception, ReplicaContact } from '../facts/memory.ts';
import { endedUnit } from '../facts/process-evidence.ts';
import type { History } from '../lineage/history.ts';

/** A replica that heard its primary less than this long ago (ms) may still acknowledge writes. */
const recentMs = 2_000;

/** Until when each other node may have acknowledged what `node` writes. */
export function replicaContactNow(
  node: NodeFacts,
  others: readonly NodeFacts[],
  now: number,
): ReplicaContact {
  const { replicaContact: before } = node.memory;
  const contact: Record<string, ReplicaContact[string]> = {};
  for (const other of others) contact[other.name] = contactWith(node, other, before?.[other.name], now);
  return contact;
}

function contactWith(
  node: NodeFacts,
  other: NodeFacts,
  known: ReplicaContact[string] | undefined,
  now: number,
): ReplicaContact[string] {
  const heardAt = mayHearUntil(other, node, now);
  if (heardAt !== undefined) return { until: heardAt, isOver: now - heardAt >= recentMs };
  // A link that was alive at the last probe may have lasted until now, however long ago that probe was.
  return { until: known?.isOver === true ? known.until : now, isOver: true };
}

/** Until when (ms) a replica may have acknowledged the node's writes, satisfying `min-replicas-to-write` and watchdog. */
export const lastReplicaContact = ({ memory }: NodeFacts, now: number): number =>
  latestOf(memory.replicaContact, now);

const latestOf = (byNode: ReplicaContact | Reception | undefined, now: number): number =>
  byNode === undefined ? now : Math.max(...Object.values(byNode).map(({ until }) => until));

/** The last time (ms) that `other` may have heard the node; undefined when it is certainly not its replica now. */
function mayHearUntil(other: NodeFacts, { name }: NodeFacts, now: number): number | undefined {
  // An unreachable node may still be its replica: the same network failure may have cut off both.
  // safeguard: missing-replica
  if (mayRunUnseen(other)) return now;
  const { replica, follows } = other;
  if (replica === undefined || replica.link === 'down' || follows !== name) return undefined;
  return now - (replica.lastIoSeconds ?? 0) * 1000;
}

function mayRunUnseen(node: NodeFacts): boolean {
  return node.data === undefined && endedUnit(node) === undefined && node.off === undefined;
}

/** An unreachable node that may still be a replica, and so keep its primary accepting writes; undefined if there is none. */
export function missingNode(others: readonly NodeFacts[]): string | undefined {
  return others.find(mayRunUnseen)?.name;
}

/** Like `missingNode`, for BestEffort: a closed port counts as a Redis that has exited. */
export const unreachedNode = (others: readonly NodeFacts[]): string | undefined =>
  missingNode(others.filter(({ redis }) => redis.state !== 'refused'));

type Known = Reception[string];

/** Returns until when each other node may have received the replication stream of `node`. */
export function receptionNow(node: NodeFacts, others: readonly NodeFacts[], now: number): Reception {
  const reception: Record<string, Known> = {};
  for (const other of others)
    reception[other.name] = receptionBy(other, node.name, node.memory.reception?.[other.name], now);
  return reception;
}

/** Until when `other` may have received the stream of `source`, with its position if it is a replica of `source`. */
function receptionBy(other: NodeFacts, source: string, known: Known | undefined, now: number): Known {
  if (mayRunUnseen(other)) return { until: now, position: 'unknown' };
  const { data, redisAt = now } = other;
  const position =
    data !== undefined && other.follows === source
      ? { replicationId: data.replicationId, offset: data.offset }
      : undefined;
  // An unchanged offset is proof. The replica's count of idle seconds depends on its wall clock, and ends with its link.
  const until = known !== undefined && isUnmoved(known.position, data, position) ? known.until : redisAt;
  return position === undefined ? { until } : { until, position };
}

/** True if the other node's position shows that it has received nothing from the source since the previous probe. */
function isUnmoved(before: Known['position'], data: History | undefined, now: History | undefined): boolean {
  if (before === undefined) return now === undefined;
  if (before === 'unknown' || data === undefined) return false;
  if (data.replicationId === before.replicationId) return data.offset === before.offset;
  // It was promoted or repointed: its new replication ID begins at the offset where the old one had stopped.
  const branchedThere =
    data.previousReplicationId === before.replicationId && data.previousEndOffset === before.offset + 1;
  return now === undefined && branchedThere;
}

/** The last time (ms) that any other node may have received something from the node. */
export const lastReception = ({ memory }: NodeFacts, now: number): number => latestOf(memory.reception, now);
