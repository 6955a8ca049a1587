/** Time in which the controller reached no Redis is no evidence against one of them: the network itself may have been down. */

import type { GroupFacts } from '../group-facts.ts';
import type { Blackout } from '../memory.ts';

/** The ports of a switch come back one after the other, and a connection attempt is repeated only after a second. */
const longestGraceMs = 3_000;

/** The latest blackout, for as long as some node has not returned. */
export function blackoutNow({ nodes, memory: { blackout }, now }: GroupFacts): Blackout | undefined {
  const unreachable = nodes.filter(({ redis }) => redis.state === 'silent').length;
  if (unreachable === 0) return undefined;
  const isOpen = blackout !== undefined && blackout.to === undefined;
  if (unreachable === nodes.length) return isOpen ? blackout : { from: now };
  return isOpen ? { ...blackout, to: now } : blackout;
}

/** From when (ms) a timeout counts against a node. The grace is no longer than the blackout, so a lost probe costs little. */
export function timeoutsCountFrom({ memory: { blackout }, now }: Pick<GroupFacts, 'memory' | 'now'>): number {
  if (blackout === undefined) return Number.NEGATIVE_INFINITY;
  const { from, to = now } = blackout;
  return to + Math.min(to - from, longestGraceMs);
}
