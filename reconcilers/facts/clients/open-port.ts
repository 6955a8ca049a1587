/**
 * A port that accepts connections and drops them without a reply does not prove that Redis is down. A tunnel
 * such as stunnel does that after its Redis has exited, but so does a live Redis with TLS at maxclients.
 *
 * Two witnesses can tell these apart: systemd (`withUnitEvidence`) and the replicas
 * (`replicasLostLinkWithPort`). See docs/design/failover.md.
 */
import { type GroupFacts, type NodeFacts, othersThan } from '../group-facts.ts';
import { maxProbeGapMs, type PortMemory } from '../memory.ts';
import { acknowledging, type RedisView } from '../observation.ts';
import { hasUnitEnded } from '../process-evidence.ts';

export const dropsConnections = (redis: RedisView | undefined): boolean =>
  redis?.state === 'unusable' && redis.connection === 'dropped';

/** Treats the port as closed (`refused`) if systemd shows Redis stopped or starting, unless Redis itself replied. */
export function withUnitEvidence(node: NodeFacts): NodeFacts {
  const { redis, host } = node;
  const failedWithoutReply = redis.state === 'unusable' && redis.connection !== undefined;
  if (!failedWithoutReply || host.state !== 'answers') return node;
  const isStarting = dropsConnections(redis) && host.redisUnit?.state === 'starting';
  return hasUnitEnded(host) || isStarting ? { ...node, redis: { state: 'refused', byUnit: true } } : node;
}

/**
 * True if the replicas confirm that a primary which drops connections is down: one was connected before the
 * drops began, and none has heard from the primary since.
 *
 * A link that was lost earlier proves nothing. A Redis at maxclients keeps its existing links, but rejects a
 * replica that reconnects.
 */
export function replicasLostLinkWithPort({ nodes }: GroupFacts, primary: NodeFacts): boolean {
  const { drops } = primary.memory;
  if (drops === undefined) return false;
  const others = othersThan(nodes, primary);
  return (
    others.some((other) => wasConnected(other, primary)) &&
    !others.some((other) => hasHeardAfter(other, primary, drops.since + maxProbeGapMs))
  );
}

function wasConnected({ data, replica, recorded }: NodeFacts, primary: NodeFacts): boolean {
  // A replica that has restarted, and never connected since, did not see the link fail.
  const hasRestarted = replica?.link === 'down' && replica.linkDownSeconds === undefined;
  if (data === undefined || hasRestarted) return false;
  // A controller that has just started has no memory of the primary, so it relies on status.
  return primary.memory.hadReplica ?? recorded?.inSync === true;
}

const hasHeardAfter = ({ follows, memory: { heard } }: NodeFacts, primary: NodeFacts, at: number): boolean =>
  follows === primary.name && heard !== undefined && heard.at > at;

/** How long (ms) a tunnel may still drop connections after systemd reports Redis as running, until Redis listens. */
const listensWithinMs = 2_000;

export const mayBeAboutToListen = ({ redis, memory: { drops } }: NodeFacts): boolean =>
  dropsConnections(redis) && drops !== undefined && drops.until - drops.since < listensWithinMs;

/** Returns what the next pass must remember of the probe that began at `probedAt` (ms). */
export function nextPortMemory(node: NodeFacts, probedAt: number): PortMemory {
  return { hadReplica: hadReplicaAtLastReply(node), drops: dropPeriod(node, probedAt) };
}

/** A replica acknowledges every second, and INFO rounds to whole seconds. */
const maxAckAgeSeconds = 2;

function hadReplicaAtLastReply({ data, primary, memory }: NodeFacts): PortMemory['hadReplica'] {
  if (data === undefined) return memory.hadReplica;
  return primary === undefined ? undefined : acknowledging(primary, maxAckAgeSeconds) > 0;
}

function dropPeriod({ redis, memory: { drops } }: NodeFacts, probedAt: number): PortMemory['drops'] {
  if (dropsConnections(redis)) return { since: drops?.since ?? probedAt, until: probedAt };
  // A timeout does not end the period: a tunnel may drop the connection only after the probe has given up.
  return redis.state === 'silent' ? drops : undefined;
}
