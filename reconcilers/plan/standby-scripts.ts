/** Ends a Lua script or function that blocks a standby, which can neither replicate nor be promoted meanwhile. */
import type { Effect } from '../action.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { observedMs } from '../facts/time/observed-time.ts';
import type { PrimaryVerdict } from '../primary/decide-primary.ts';
import { Reason } from '../reasons.ts';

/** A script gets as long as on the primary, unless that is down. Redis refuses to kill one that has written. */
export function endStandbyScripts(group: GroupFacts, { current, blocked }: PrimaryVerdict): Effect[] {
  const { spec, nodes, now } = group;
  if (spec.paused || blocked?.reason === Reason.OtherFailoverAgent) return [];
  const isNeeded = nodes.some((node) => node.name === current && isDown(group, node));
  const limitMs = isNeeded ? 0 : (spec.failover.blockedAfterSeconds * 1000) / 2;
  const isDue = ({ name, redis, memory, recorded, isDrained }: NodeFacts): boolean => {
    if (name === current || redis.state !== 'busy') return false;
    // A node that may not take over is left to its readers.
    if (isDrained || recorded?.replicaPriority === 0) return false;
    return observedMs(group, memory.busySince ?? now) >= limitMs;
  };
  return nodes.filter(isDue).map(({ name }) => ({ kind: 'endScript', node: name }));
}

function isDown(group: GroupFacts, { redis, memory: { redisDownSince } }: NodeFacts): boolean {
  if (redis.state === 'refused') return true;
  const limitMs = group.spec.failover.unreachableAfterSeconds * 1000;
  return redisDownSince !== undefined && observedMs(group, redisDownSince) >= limitMs;
}
