/** A Redis that serves the clients that it has, and no new connection: it is at maxclients, or has another password. */

import type { LeaseClosing } from '../../../crd/status.ts';
import type { NodeFacts } from '../group-facts.ts';
import type { NodeMemory } from '../memory.ts';
import type { RedisView, ServerView } from '../observation.ts';
import { hasUnitEnded } from '../process-evidence.ts';

/** With TLS, a Redis at maxclients gives no reason, so every unusable reply of the node's own server counts. */
export const turnsControllerAway = (redis: RedisView): boolean =>
  redis.state === 'unauthorised' || (redis.state === 'unusable' && redis.sameServerAs === undefined);

export function isFull(view: ServerView): boolean {
  const replicas = view.role === 'primary' ? view.replicas.length : 0;
  return (view.clients ?? 0) + replicas >= Number(view.config.maxclients ?? Number.POSITIVE_INFINITY);
}

/** Redis runs, and neither it nor a waker shows its write fence any more. A Redis that starts again has its fence awake. */
export function isFenceInDoubt({ redis, host, memory }: NodeFacts): boolean {
  if (turnsControllerAway(redis)) return true;
  if (redis.state !== 'silent' || memory.needsWaker !== true || host.state !== 'answers') return false;
  // safeguard: lost-waker
  return host.lease?.wakesFence !== true && !hasUnitEnded(host) && host.leaving === undefined;
}

export type WatchdogAccess = Pick<NodeMemory, 'turnsAway' | 'stopsRedis'>;

/** `hasRejected`: Redis has lately counted a rejected connection. Silence changes nothing. */
export function watchdogAccessNow(
  node: NodeFacts,
  nodes: readonly NodeFacts[],
  hasRejected: boolean,
): WatchdogAccess {
  const { redis, data, host, memory } = node;
  const canStop =
    host.state === 'answers'
      ? host.lease?.stopsRedis === true && host.redisUnit !== undefined
      : memory.stopsRedis;
  // The watchdog has our credentials, and stops nothing for a peer that rejects them.
  const stopsRedis = nodes.every((one) => one.redis.state !== 'unauthorised') && canStop;
  if (data !== undefined) return { turnsAway: hasRejected || isFull(data), stopsRedis };
  if (redis.state === 'refused') return { turnsAway: false, stopsRedis };
  return { turnsAway: isFenceInDoubt(node) || memory.turnsAway, stopsRedis };
}

/** What the watchdog does about a Redis that may turn it away. undefined: nothing shows that it would be turned away. */
export function closingOf(
  { recorded, memory }: Pick<NodeFacts, 'recorded' | 'memory'>,
  access: WatchdogAccess = memory,
): LeaseClosing | undefined {
  const known = recorded?.lease?.closing;
  const { turnsAway = known !== undefined, stopsRedis = known === 'byStop' } = access;
  if (!turnsAway) return undefined;
  return stopsRedis ? 'byStop' : 'impossible';
}

/** Such a stop is a fence of ours, and no wish of a person. */
export function isStoppedByWatchdog({ host, data }: Pick<NodeFacts, 'host' | 'data'>): boolean {
  // safeguard: watchdog-stop
  return data === undefined && host.state === 'answers' && host.redisStoppedByWatchdog === true;
}
