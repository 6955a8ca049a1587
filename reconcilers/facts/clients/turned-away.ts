/**
 * Detects a Redis that serves its existing clients but rejects new ones: it is at maxclients, or has another password.
 */

import type { LeaseClosing } from '../../../crd/status.ts';
import type { NodeFacts } from '../group-facts.ts';
import type { NodeMemory } from '../memory.ts';
import type { RedisView, ServerView } from '../observation.ts';
import { hasUnitEnded } from '../process-evidence.ts';

/**
 * True if Redis rejects the controller. Any unusable reply counts, because with TLS it sends no error at maxclients.
 */
export const turnsControllerAway = (redis: RedisView): boolean =>
  redis.state === 'unauthorised' || (redis.state === 'unusable' && redis.sameServerAs === undefined);

/** True if the rejection is a reply from Redis itself, which shows that it runs without any report from its host. */
export const repliesWithRejection = (redis: RedisView): boolean =>
  turnsControllerAway(redis) && (redis.state !== 'unusable' || redis.connection === undefined);

/** The share of `maxclients` that is in use. Redis counts its replicas too. */
export const clientShare = (view: ServerView): number =>
  ((view.clients ?? 0) + (view.role === 'primary' ? view.replicas.length : 0)) /
  Number(view.config.maxclients ?? Number.POSITIVE_INFINITY);

export const isAtMaxClients = (view: ServerView): boolean => clientShare(view) >= 1;

/**
 * True if Redis may be running with a dormant (inactive) write fence that nothing will activate. Either it rejects the
 * controller, or it is unreachable and the watchdog has lost the "waker", its connection for activating the fence.
 */
export function isFenceInDoubt({ redis, host, memory }: NodeFacts): boolean {
  if (turnsControllerAway(redis)) return true;
  if (redis.state !== 'silent' || memory.needsWaker !== true || host.state !== 'answers') return false;
  // safeguard: lost-waker
  return host.lease?.wakesFence !== true && !hasUnitEnded(host) && host.leaving === undefined;
}

export type WatchdogAccess = Pick<NodeMemory, 'turnsAway' | 'stopsRedis'>;

/** Updates what `closingOf` reads. A timeout is no rejection. `hasRejected`: `rejected_connections` grew lately. */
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
  // The watchdog logs in with the controller's credentials, and does not stop Redis if another node rejects them.
  const stopsRedis = nodes.every((one) => one.redis.state !== 'unauthorised') && canStop;
  if (data !== undefined) return { turnsAway: hasRejected || isAtMaxClients(data), stopsRedis };
  if (redis.state === 'refused') return { turnsAway: false, stopsRedis };
  return { turnsAway: isFenceInDoubt(node) || memory.turnsAway, stopsRedis };
}

/**
 * Says how the watchdog can end the writes of a Redis that may reject its connection: by stopping it, or not at all. A
 * failover then waits longer, or cannot rely on the lease. undefined: Redis accepts connections, so CONFIG SET will do.
 * A watchdog that cannot identify Redis can do neither.
 */
export function closingOf(
  { recorded, memory }: NodeFacts,
  access: WatchdogAccess = memory,
): LeaseClosing | undefined {
  if (recorded?.lease?.findsNoRedis === true) return 'impossible';
  const known = recorded?.lease?.closing;
  const { turnsAway = known !== undefined, stopsRedis = known === 'byStop' } = access;
  if (!turnsAway) return undefined;
  return stopsRedis ? 'byStop' : 'impossible';
}

/** Whether the watchdog has stopped Redis. That is fencing, not an operator's decision to keep it down. */
export function isStoppedByWatchdog({ host, data }: NodeFacts): boolean {
  // safeguard: watchdog-stop
  return data === undefined && host.state === 'answers' && host.redisStoppedByWatchdog === true;
}
