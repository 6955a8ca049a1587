/**
 * Tracks blackouts, in which no Redis is reachable. They count against no single node: the network may have been down.
 */

import type { GroupFacts } from '../group-facts.ts';
import type { Blackout } from '../memory.ts';
import { observedMs } from './observed-time.ts';

/**
 * Time for nodes to return after a blackout: switch ports come up one by one, and a connect is retried only after 1 s.
 */
const maxGraceMs = 3_000;

/** Updates the latest blackout with this probe. It is forgotten once every node is reachable again. */
export function blackoutNow({ nodes, memory: { blackout }, now }: GroupFacts): Blackout | undefined {
  const unreachable = nodes.filter(({ redis }) => redis.state === 'silent').length;
  if (unreachable === 0) return undefined;
  const isOngoing = blackout !== undefined && blackout.to === undefined;
  if (unreachable === nodes.length) return isOngoing ? blackout : { from: now };
  return isOngoing ? { ...blackout, to: now } : blackout;
}

/**
 * How long (ms) nodes have had to return since the blackout, after a grace period. A short blackout earns a
 * short grace.
 */
export function pastBlackoutMs(group: Pick<GroupFacts, 'memory' | 'now' | 'absences'>): number {
  if (group.memory.blackout === undefined) return Number.POSITIVE_INFINITY;
  const { from, to = group.now } = group.memory.blackout;
  return observedMs(group, to) - Math.min(to - from, maxGraceMs);
}
