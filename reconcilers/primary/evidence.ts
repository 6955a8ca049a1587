import { dropsConnections, replicasLostLinkWithPort } from '../facts/clients/open-port.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { maxProbeGapMs, type NodeMemory } from '../facts/memory.ts';
import {
  addressOf,
  type RedisView,
  type ReplicaView,
  redisUnitOn,
  type ServerView,
} from '../facts/observation.ts';
import { type ProcessEvidence, processEvidence } from '../facts/process-evidence.ts';
import { pastBlackoutMs } from '../facts/time/blackout.ts';
import { observedMs } from '../facts/time/observed-time.ts';
import { hasWatchdog } from '../fencing/lease.ts';
import { hasExited } from '../fencing/unreplicated-writes.ts';
import { branchedOff, isStale, whyUnverified } from './stale-primary.ts';

/**
 * What three witnesses (the Redis port, the host, the replicas) say about the primary. analysis.ts gives the verdict.
 */
export interface Evidence {
  /** `dropped`: it closes each connection at once, and nothing suggests that this is a Redis at maxclients. */
  readonly port: ServerView['role'] | Exclude<RedisView['state'], 'answers'> | 'dropped';
  /**
   * `processWorks`: Redis is loading or using CPU time, though its port times out. `silent`: the host gave no report.
   */
  readonly host: ProcessEvidence | 'processWorks' | 'silent';
  /** The other nodes' replication links to it; unknown when no replica of it answers, unless the node is proved off. */
  readonly links: 'up' | 'down' | 'unknown';
  /** A replica that was in sync holds data that the node, restarted, no longer has. */
  readonly stale: boolean;
  /** It has restarted, and the controller waits to learn whether a replica has newer data. */
  readonly unverified?: boolean;
  readonly diskFailing: boolean;
  /**
   * How long (ms) the probes have shown the same for each witness. For the port: time loading or with no usable reply.
   */
  readonly lastedMs: { readonly port: number; readonly host: number; readonly links: number };
}

/** Whether the node is proved off. A port that refuses connections shows that the machine is on again. */
const isOff = ({ off, redis }: NodeFacts): boolean =>
  off !== undefined && (redis.state === 'silent' || dropsConnections(redis));

const forever: Evidence['lastedMs'] = {
  port: Number.POSITIVE_INFINITY,
  host: Number.POSITIVE_INFINITY,
  links: Number.POSITIVE_INFINITY,
};

export function evidenceOf(group: GroupFacts, node: NodeFacts): Evidence {
  const { now } = group;
  const { data } = node;
  // Our own power-off during a failover changes what the witnesses say. That must not restart the timeouts.
  const isPoweredOff = node.off === 'PoweredOff' && group.status.transition?.from === node.name;
  return {
    port: portEvidence(group, node),
    host: hostEvidence(node),
    links: linksEvidence(group, node),
    stale: isStale(group, node),
    unverified: whyUnverified(group, node) !== undefined,
    diskFailing: data?.diskFailing ?? false,
    lastedMs: isPoweredOff
      ? forever
      : {
          port: observedMs(group, portSince(node, now)),
          host: observedMs(group, hostSince(node, now)),
          links: linksDownMs(group, node),
        },
  };
}

/**
 * How long the replicas have had no contact. If no Redis was reachable (a blackout), the count may start over after it.
 */
function linksDownMs(group: GroupFacts, node: NodeFacts): number {
  const { lostSince: lost } = node.memory;
  if (lost === undefined && isOff(node)) return Number.POSITIVE_INFINITY;
  const downMs = observedMs(group, lost ?? group.now) - resyncDelayMs(group.nodes, node.name);
  const mayBeCutOff = node.redis.state === 'silent' && !isOff(node);
  return mayBeCutOff ? Math.min(downMs, pastBlackoutMs(group)) : downMs;
}

function portEvidence(group: GroupFacts, node: NodeFacts): Evidence['port'] {
  const { redis } = node;
  if (redis.state === 'answers') return redis.role;
  if (redis.state === 'silent' && countsAsClosed(group, node)) return 'refused';
  return dropsConnections(redis) && (isOff(node) || replicasLostLinkWithPort(group, node))
    ? 'dropped'
    : redis.state;
}

/** Updates `closedAt`. A replica with a link shows that Redis runs, and that only the controller was refused. */
export function closedAtNow({ nodes, now }: GroupFacts, node: NodeFacts): number | undefined {
  const { name, redis, memory } = node;
  if (node.data !== undefined) return undefined;
  if (nodes.some(({ follows, replica }) => follows === name && replica?.link !== 'down')) return undefined;
  if (hasExited(node)) return now;
  return redis.state === 'silent' ? memory.closedAt : undefined;
}

/**
 * How long (ms) after the grace a closed port still counts. Redis may restart unseen, so the proof must not get old.
 */
const closedForMs = 15_000;

/**
 * Whether a port that was closed a moment ago still shows that Redis has exited. A container's address vanishes soon
 * after its process. A host's report, a lease or a power fence is the better proof, where there is one.
 */
function countsAsClosed({ spec, now }: GroupFacts, node: NodeFacts): boolean {
  const { closedAt } = node.memory;
  if (closedAt === undefined || hasWatchdog(node) || node.powerFence !== undefined) return false;
  const { fencing, stoppedGraceSeconds, unreachableAfterSeconds } = spec.failover;
  // Where silence alone allows a failover, a longer grace must not delay it.
  if ((fencing === 'BestEffort' || isOff(node)) && stoppedGraceSeconds > unreachableAfterSeconds)
    return false;
  const isRecent = now - closedAt < stoppedGraceSeconds * 1000 + closedForMs;
  return isRecent && (processEvidence(node.host) ?? 'none') === 'none';
}

/** For how long (ms) a failover may still wait, if only a port that was closed a moment ago shows Redis's exit. */
export function closedPortCountsForMs(group: GroupFacts, node: NodeFacts): number {
  const { closedAt } = node.memory;
  if (closedAt === undefined || node.redis.state !== 'silent' || !countsAsClosed(group, node))
    return Infinity;
  const endsAt = closedAt + group.spec.failover.stoppedGraceSeconds * 1000 + closedForMs;
  return endsAt - 2 * maxProbeGapMs - group.now;
}

/** Returns since when (ms) the port has been in its current state. Earlier timeouts do not count as loading or busy. */
function portSince({ redis, memory }: NodeFacts, now: number): number {
  const { redisDownSince: down = now, loadingSince = down, busySince = down } = memory;
  if (redis.state === 'loading') return loadingSince;
  if (redis.state === 'busy') return busySince;
  if (dropsConnections(redis)) return memory.drops?.since ?? now;
  // Count from the last LOADING or BUSY reply, so that one missed reply after it does not make Redis dead.
  return Math.max(down, memory.reportedBusyAt ?? Number.NEGATIVE_INFINITY);
}

function hostEvidence({ host, memory }: NodeFacts): Evidence['host'] {
  const reported = processEvidence(host);
  if (reported === undefined) return 'silent';
  // systemd counts a Redis as starting for as long as it loads its data.
  const isLoading = redisUnitOn(host)?.state === 'starting';
  return reported === 'processThere' && (isLoading || memory.cpu?.works === true) ? 'processWorks' : reported;
}

/** Since when (ms) the host has reported the same about the process, or has been unreachable. */
function hostSince({ memory }: NodeFacts, now: number): number {
  const { redisProcess, hostUnreachableSince, hostHeardAt, cpu } = memory;
  // Restart the clock when CPU use changes. A process that has just ended a long command will answer in a
  // moment, and a process that was idle before it began to compute was cut off during that time, not blocked.
  const changedAt = cpu?.works === true ? cpu.worksSince : cpu?.idleSince;
  if (hostUnreachableSince === undefined)
    return Math.max(redisProcess?.since ?? now, changedAt ?? Number.NEGATIVE_INFINITY);
  // The host failed after its last reply, and counts as failed for at most one probe interval before the first miss.
  return hostHeardAt === undefined
    ? hostUnreachableSince
    : Math.max(hostHeardAt, hostUnreachableSince - maxProbeGapMs);
}

function linksEvidence(group: GroupFacts, node: NodeFacts): Evidence['links'] {
  const lost = lostContactTimes(group, node);
  if (lost.length === 0) return isOff(node) ? 'down' : 'unknown';
  // safeguard: replica-witness
  return lost.includes('heard') ? 'up' : 'down';
}

/** Returns, for each replica of the node, when (ms) it lost contact, or 'heard' if it still has contact. */
function lostContactTimes({ nodes, status, now }: GroupFacts, node: NodeFacts): (number | 'heard')[] {
  return othersThan(nodes, node).flatMap((other): (number | 'heard')[] => {
    const { data, replica, memory } = other;
    if (replica !== undefined) {
      if (other.follows !== node.name) return [];
      return [other.hearsPrimary ? 'heard' : unheardSince(other, replica, now)];
    }
    // A replica that was promoted by hand no longer hears the primary.
    return data !== undefined && branchedOff(status, data, node.name) ? [heardUntil(memory, now)] : [];
  });
}

/** On a working link, a replica has heard from its primary at most this long (ms) before a probe. */
const maxPingGapMs = 2_000;

/** When (ms) a replica that was promoted by hand since the last probe last heard from its primary: perhaps just now. */
function heardUntil({ heard, redisHeardAt = 0 }: NodeMemory, now: number): number {
  if (heard === undefined) return 0;
  const hadContact = redisHeardAt - heard.at <= maxPingGapMs && redisHeardAt > 0;
  // safeguard: heard-until-promoted
  return hadContact ? Math.max(heard.at, now - maxProbeGapMs) : heard.at;
}

/** A ping may be this late (ms) without counting as lost contact. */
const latePingMs = 500;

/** The link's idle time. INFO subtracts whole seconds, so pings just over a second apart can show 2 for a moment. */
const idleMs = ({ lastIoSeconds = 0 }: ReplicaView): number =>
  lastIoSeconds * 1000 - (lastIoSeconds === 2 ? latePingMs : 0);

/** When (ms) the replica lost contact. INFO may show 1 s for a link that has just failed, so a probe is more exact. */
function unheardSince({ memory }: NodeFacts, replica: ReplicaView, now: number): number {
  if (replica.link !== 'down') return now - idleMs(replica);
  const { heard } = memory;
  const probedAt = heard?.of === addressOf(replica) ? heard.at : Number.NEGATIVE_INFINITY;
  return Math.max(now - (replica.linkDownSeconds ?? 0) * 1000, probedAt);
}

/** Returns since when (ms) no replica has heard from the node. undefined while one does, or if no replica answers. */
export function lostSince(group: GroupFacts, node: NodeFacts): number | undefined {
  if (node.data !== undefined) return undefined;
  const lost = lostContactTimes(group, node);
  // safeguard: heard-is-not-lost
  if (lost.length === 0 || lost.includes('heard')) return undefined;
  // Keep the remembered time, because the replicas' own counters restart whenever a link flaps.
  if (node.memory.lostSince !== undefined) return node.memory.lostSince;
  // A replica that has just become unreachable may have heard from the node until then.
  const lastContacts = othersThan(group.nodes, node).flatMap(({ data, memory }) =>
    data === undefined && memory.heard !== undefined ? [memory.heard.at] : [],
  );
  return Math.max(...lost.filter((at) => at !== 'heard'), ...lastContacts);
}

/**
 * Returns how much link downtime (ms) may only be the wait for a full resync, during which INFO shows the link as down.
 */
export function resyncDelayMs(nodes: readonly NodeFacts[], primary: string): number {
  // The 3 s on top of the sync delay are one for the replica to connect, and two for the transfer to begin.
  const waits = nodes.flatMap(({ replica, follows }) =>
    replica?.isInHandshake === true && follows === primary
      ? [Number(replica.config['repl-diskless-sync-delay'] ?? 5) * 1000 + 3000]
      : [],
  );
  return Math.max(0, ...waits);
}
