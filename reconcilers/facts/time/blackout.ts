/** A blackout, in which no Redis was reachable, is no evidence against any one node: the network may have been down. */

import type { GroupFacts } from '../group-facts.ts';
import type { Blackout } from '../memory.ts';
import { observedMs } from './observed-time.ts';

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

/** How long (ms) timeouts have counted against a node. The grace is at most the blackout, so a lost probe costs little. */
export function pastBlackoutMs(group: Pick<GroupFacts, 'memory' | 'now' | 'absences'>): number {
  if (group.memory.blackout === undefined) return Number.POSITIVE_INFINITY;
  const { from, to = group.now } = group.memory.blackout;
  return observedMs(group, to) - Math.min(to - from, longestGraceMs);
}
