import type { NodeFacts } from '../group-facts.ts';

/** Why a healthy program could not write its heartbeat to this node's Redis. */
export function whyKeyIsStuck({ name, data, primary, memory }: NodeFacts, since: number): string | undefined {
  if (data === undefined) return undefined;
  if (primary === undefined) return `Redis on ${name} is a replica, which takes no writes.`;
  if (primary.diskFailing) return `Redis on ${name} cannot save its data, so it may refuse writes.`;
  if (primary.writeBlock !== undefined) return `Redis on ${name} accepts no writes.`;
  if (memory.outOfMemoryAt !== undefined && memory.outOfMemoryAt >= since)
    return `Redis on ${name} refuses writes, since it has reached maxmemory.`;
  return primary.replicas.length < Number(primary.config['min-replicas-to-write'] ?? 0)
    ? `Redis on ${name} refuses writes, since it has too few replicas.`
    : undefined;
}
