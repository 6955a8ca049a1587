/**
 * Interprets a port that accepts connections and drops them without a reply. A tunnel does that when its
 * Redis has exited, and so does a Redis with TLS at maxclients. Only the host or a replica can tell the two
 * apart (docs/design/failover.md).
 */
import { type GroupFacts, type NodeFacts, othersThan } from '../group-facts.ts';
import { maxProbeGapMs, type PortMemory } from '../memory.ts';
import { acknowledging, type RedisView } from '../observation.ts';
import { hasUnitEnded } from '../process-evidence.ts';

export const dropsConnections = (redis: RedisView | undefined): boolean =>
  redis?.state === 'unusable' && redis.connection === 'dropped';

/** Treats the port as closed (`refused`) if systemd shows Redis stopped or starting, unless Redis itself replied. */
export function withPortOfUnit(node: NodeFacts): NodeFacts {
  const { redis, host } = node;
  if (redis.state !== 'unusable' || redis.connection === undefined || host.state !== 'answers') return node;
  const isStarting = dropsConnections(redis) && host.redisUnit?.state === 'starting';
  return hasUnitEnded(host) || isStarting ? { ...node, redis: { state: 'refused', byUnit: true } } : node;
}

/** A replica acknowledges every second, and INFO rounds to whole seconds. */
const maxAckAgeSeconds = 2;

/** Tracks `hadReplica`, and since when the port drops. A timeout keeps `drops`: a tunnel may close after the probe. */
export function dropsNow({ redis, data, primary, memory }: NodeFacts, begunAt: number): PortMemory {
  const hadReplica =
    data === undefined ? memory.hadReplica : primary && acknowledging(primary, maxAckAgeSeconds) > 0;
  if (dropsConnections(redis))
    return { hadReplica, drops: { since: memory.drops?.since ?? begunAt, until: begunAt } };
  return { hadReplica, drops: redis.state === 'silent' ? memory.drops : undefined };
}

/**
 * After systemd reports Redis as running, its tunnel may still drop connections for this long (ms), until
 * Redis listens.
 */
const listensWithinMs = 2_000;

export const mayBeAboutToListen = ({ redis, memory: { drops } }: NodeFacts): boolean =>
  dropsConnections(redis) && drops !== undefined && drops.until - drops.since < listensWithinMs;

/**
 * Whether a replica's lost link is evidence that a primary which drops connections is down. A Redis at
 * maxclients keeps its existing links, but rejects a replica that has lost its link for another reason. So a
 * replica must have been linked before the drops began, and none may have heard the primary since.
 * `hadReplica` shows such a link; without that memory, `inSync` in status does. A replica that has restarted
 * and never connected since is no witness.
 */
export function lostLinkWithPort({ nodes }: GroupFacts, node: NodeFacts): boolean {
  const { drops, hadReplica } = node.memory;
  if (drops === undefined) return false;
  const others = othersThan(nodes, node);
  const wasHeardSince = ({ follows, memory: { heard } }: NodeFacts): boolean =>
    follows === node.name && heard !== undefined && heard.at > drops.since + maxProbeGapMs;
  const wasLinked = ({ data, replica, recorded }: NodeFacts): boolean => {
    const hasRestarted = replica?.link === 'down' && replica.linkDownSeconds === undefined;
    return data !== undefined && !hasRestarted && (hadReplica ?? recorded?.inSync === true);
  };
  return others.some(wasLinked) && !others.some(wasHeardSince);
}
