/**
 * Tracks until when an unreachable primary may have had a replica, which satisfies its `min-replicas-to-write` and
 * extends its lease. There are two measures, each kept per peer and updated at every probe (`…Now`):
 * - Contact is the replica's own report, `master_last_io_seconds_ago`. It depends on that node's wall clock, and ends
 *   with the link. It times the write fence (plan/fence-old-primary.ts) and lost writes (unreplicated-writes.ts).
 * - Reception is the last probe at which the replica's offset may have moved. It needs no clock on the node, and the
 *   watchdog extends the lease on the same event. So lease expiry must count from the later of the two (lease.ts).
 */
import type { NodeFacts } from '../facts/group-facts.ts';
import type { Reception, ReplicaContact } from '../facts/memory.ts';
import { endedUnit } from '../facts/process-evidence.ts';
import type { History } from '../lineage/history.ts';

/** A replica that heard its primary less than this long ago (ms) may still acknowledge writes. */
const recentMs = 2_000;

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
  // It is not the node's replica now. Unless the contact was already over at the last probe, it may have
  // lasted until now.
  return { until: known?.isOver === true ? known.until : now, isOver: true };
}

/** Contact: the last time (ms) that any replica may have acknowledged the node's writes. `now` if nothing is known. */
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

/**
 * Names an unreachable node that may still be a replica. Safe for proofs: only its host or a power-off rules it out.
 */
export function missingNode(others: readonly NodeFacts[]): string | undefined {
  return others.find(mayRunUnseen)?.name;
}

/**
 * A weaker `missingNode`, only for `fencing: BestEffort`: it also takes a refused connection to mean that Redis exited.
 */
export const bestEffortMissingNode = (others: readonly NodeFacts[]): string | undefined =>
  missingNode(others.filter(({ redis }) => redis.state !== 'refused'));

type Known = Reception[string];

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
  const until = known !== undefined && isUnmoved(known.position, data, position) ? known.until : redisAt;
  return position === undefined ? { until } : { until, position };
}

/**
 * True if the peer has received nothing from the source between two probes. No position: it was not its replica then.
 */
function isUnmoved(last: Known['position'], data: History | undefined, next: History | undefined): boolean {
  if (last === undefined) return next === undefined;
  if (last === 'unknown' || data === undefined) return false;
  if (data.replicationId === last.replicationId) return data.offset === last.offset;
  // It was promoted or repointed: its new replication ID begins at the offset where the old one had stopped.
  const branchedThere =
    data.previousReplicationId === last.replicationId && data.previousEndOffset === last.offset + 1;
  return next === undefined && branchedThere;
}

/** Reception: the last time (ms) that any other node's offset may have advanced in this node's replication stream. */
export const lastReception = ({ memory }: NodeFacts, now: number): number => latestOf(memory.reception, now);
