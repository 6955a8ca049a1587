import type { NodeFacts } from '../facts/group-facts.ts';
import type { Reception } from '../facts/memory.ts';
import type { History } from '../lineage/history.ts';
import { isMissing } from './replica-contact.ts';

type Known = Reception[string];

/**
 * Until when each other node may have received the replication stream of `node`. Offsets prove it, where a replica's own
 * count of idle seconds depends on its wall clock, and ends with its link.
 */
export function receptionNow(node: NodeFacts, others: readonly NodeFacts[], now: number): Reception {
  const reception: Record<string, Known> = {};
  for (const other of others)
    reception[other.name] = receptionBy(other, node.name, node.memory.reception?.[other.name], now);
  return reception;
}

/** A node that is not a replica of `source` has no position. */
function receptionBy(other: NodeFacts, source: string, known: Known | undefined, now: number): Known {
  if (isMissing(other)) return { until: now, position: 'unknown' };
  const { data, redisAt = now } = other;
  const position =
    data !== undefined && other.follows === source
      ? { replicationId: data.replicationId, offset: data.offset }
      : undefined;
  const until = known !== undefined && hasStood(known.position, data, position) ? known.until : redisAt;
  return position === undefined ? { until } : { until, position };
}

function hasStood(before: Known['position'], data: History | undefined, now: History | undefined): boolean {
  if (before === undefined) return now === undefined;
  if (before === 'unknown' || data === undefined) return false;
  if (data.replicationId === before.replicationId) return data.offset === before.offset;
  // It was promoted or repointed: its new history begins where the old one stood.
  const branchedThere =
    data.previousReplicationId === before.replicationId && data.previousEndOffset === before.offset + 1;
  return now === undefined && branchedThere;
}

/** The last time (ms) that any other node may have received something from the node. */
export function lastReception({ memory: { reception } }: NodeFacts, now: number): number {
  return reception === undefined ? now : Math.max(...Object.values(reception).map(({ until }) => until));
}
