/** Estimates for how long the old primary (`from`) accepted writes that a standby (`node`) did not receive. */
import { fenceDelayMs } from '../facts/closed-to-writes.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { lastSeenAheadOf, lastSeenOnRecord } from '../facts/last-seen.ts';
import { maxProbeGapMs } from '../facts/memory.ts';
import { addressOf, redisUnitOn, type ServerView } from '../facts/observation.ts';
import { observedMs } from '../facts/time/observed-time.ts';
import { type Clocks, instantOf, pastInstantOf, type Wall } from '../facts/time/wall-clock.ts';
import { hasWatchdog, refusesWritesAt } from './lease.ts';
import { lastReplicaContact } from './replica-contact.ts';
import { leaseTimes } from './watchdog-times.ts';

/** redis.conf, repl-timeout: a replication link without traffic is closed after this long (s). */
const replTimeoutSeconds = 60;
/** Tolerance (ms): INFO shows whole seconds, and systemd and Redis do not start counting at the same moment. */
const roundingMs = 2_000;
/** The time (ms) between two probes of an idle loop, plus the rounding in INFO. */
const probeGapMs = 4_000;
/** The time (ms) between two replication PINGs of an idle primary. */
const pingMs = 1_000;

type Group = Pick<GroupFacts, 'now' | 'wall' | 'spec' | 'status'>;

/**
 * How long (ms) `from` may have accepted writes that neither `node` nor a probe saw. Infinity: the start is unknown.
 */
export function unreplicatedMs(node: NodeFacts, from: NodeFacts, group: Group, end = Infinity): number {
  if (node.data === undefined) return Number.POSITIVE_INFINITY;
  // Writes that a probe saw do not count here, because the offsets show whether `node` has them.
  // While the node was the primary itself, no other node accepted writes.
  const since = Math.max(
    receivedUntil(node, node.data, from, group),
    lastSeenAt(from, group),
    lastSeenAt(node, group),
  );
  return Math.max(0, Math.min(end, wroteUntil(from, group)) - since);
}

/**
 * Like `wroteUntil`, but also trusts when replicas say they lost the link. Fit to qualify a candidate, not for fencing.
 */
export function writesEndByLinks(group: GroupFacts, from: NodeFacts): number {
  const { now } = group;
  const { replicaContact, exitedSince } = from.memory;
  if (replicaContact === undefined) return now;
  const contacts = Object.entries(replicaContact).map(([name, { until }]) => {
    const { follows, replica } = group.nodes.find((node) => node.name === name) ?? {};
    // `master_link_down_since_seconds` is right however late the replica is probed, but depends on its wall clock.
    const downSeconds = follows === from.name && replica?.link === 'down' ? replica.linkDownSeconds : 0;
    return Math.min(until, now - (downSeconds ?? 0) * 1000 + roundingMs);
  });
  // Redis may have run again while the controller was absent.
  const exitedAt = now - observedMs(group, exitedSince ?? now);
  const aloneSince = Math.max(...contacts);
  return Math.min(refusedSince(from, group, aloneSince) ?? now, Math.max(exitedAt, aloneSince));
}

/** True if `node` was linked until `from` stopped accepting writes. After a clean stop, it then has every write. */
export function heardToTheEnd(node: NodeFacts, from: NodeFacts, group: Group): boolean {
  if (node.data === undefined) return false;
  return receivedUntil(node, node.data, from, group) >= wroteUntil(from, group) - roundingMs;
}

/** Like `heardToTheEnd`, but only up to when `from` was last known to run, since its final save may have taken long. */
export function heardSinceLastProbe(node: NodeFacts, from: NodeFacts, group: Group): boolean {
  const { replica } = node;
  const inMemory = from.memory.lastSeen;
  const probe = inMemory ?? lastSeenOnRecord(group.status, from.name);
  if (replica === undefined || probe === undefined) return false;
  if (inMemory !== undefined && inMemory.replicationId !== replica.replicationId) return false;
  // The probe in status may be hours old, and its time includes the wait for an unreachable host.
  const ranAt =
    (inMemory === undefined ? endedAt(from, group.now) : from.memory.redisHeardAt) ??
    pastInstantOf(group, probe.time);
  return receivedUntil(node, replica, from, group) >= ranAt - pingMs - roundingMs;
}

/** Until when (ms) `node` has certainly received everything that `from` wrote. -Infinity: no such time is known. */
function receivedUntil(
  node: NodeFacts,
  view: ServerView,
  from: NodeFacts,
  { now, spec, status, wall }: Group,
): number {
  // The node was promoted by hand, so it is no longer a replica. Its data is compared by replication ID and
  // offset instead.
  if (view.role === 'primary') return now;
  if (node.follows !== from.name || wasFarBehind(node, spec.failover.maxLagBytes))
    return Number.NEGATIVE_INFINITY;
  if (view.link !== 'down') return now - (view.lastIoSeconds ?? 0) * 1000;
  // The link was never up since Redis started (it shows -1, not a time), so the data is from the node's disk.
  if (view.linkDownSeconds === undefined) return Number.NEGATIVE_INFINITY;
  const lostAt = now - view.linkDownSeconds * 1000;
  const { heard, redisUnreachableAt } = node.memory;
  const heardAt = heard?.of === addressOf(view) ? heard.at : undefined;
  const missedProbe = lastSeenAheadOf(status, from.name, view);
  // If the primary's exit closed a working link, the replica has everything up to then. That does not hold if
  // the link had stalled earlier, as shown by when the replica last heard the primary, or by a write in
  // status that never arrived.
  const stalledSince = heardAt ?? (missedProbe && pastInstantOf({ now, wall }, missedProbe.time));
  const wasStalled = stalledSince !== undefined && stalledSince < lostAt - probeGapMs;
  if (!wasStalled && wasLostByExit(from, lostAt, now)) return lostAt;
  // A replica that hung notices a lost link only when it resumes, so `lostAt` may be far too late.
  const mayHaveHung = redisUnreachableAt !== undefined && lostAt >= redisUnreachableAt - roundingMs;
  if (mayHaveHung) return heardAt ?? Number.NEGATIVE_INFINITY;
  // Nothing else shows whether the link broke or timed out, so assume that it had stalled for the whole timeout.
  const timeoutMs = Number(view.config['repl-timeout'] ?? replTimeoutSeconds) * 1000;
  return Math.max(heardAt ?? Number.NEGATIVE_INFINITY, lostAt - timeoutMs);
}

/** True if the replication link was probably lost at `lostAt` (ms) because the primary's process exited. */
function wasLostByExit(from: NodeFacts, lostAt: number, now: number): boolean {
  const exitTime = endedAt(from, now);
  // A replica that hung or was cut off at the time would have noticed the exit only much later.
  if (exitTime !== undefined) return lostAt >= exitTime - roundingMs && lostAt <= exitTime + probeGapMs;
  const restartTime = restartedAt(from, now);
  // safeguard: ended-by-restart
  if (restartTime !== undefined) return lostAt <= restartTime + probeGapMs;
  return hasExited(from);
}

/** True if Redis refuses connections and its host does not report it running. This does not show when it exited. */
export function hasExited({ redis, host }: NodeFacts): boolean {
  const isRunning = redisUnitOn(host)?.state === 'running';
  return redis.state === 'refused' && !isRunning;
}

/** Whether the node was last seen far behind. It may never have caught up, so what it received last may be old. */
function wasFarBehind({ recorded }: NodeFacts, maxLagBytes: number): boolean {
  return recorded?.inSync === false && (recorded.lagBytes ?? 0) > maxLagBytes;
}

function lastSeenAt({ lastSeen }: NodeFacts, clocks: Clocks): number {
  return lastSeen === undefined ? Number.NEGATIVE_INFINITY : pastInstantOf(clocks, lastSeen.time);
}

/**
 * Until when (ms) `from` may have accepted writes: its exit, power-off, fencing or reload, whichever is first, or now.
 */
export function wroteUntil(from: NodeFacts, clocks: Clocks): number {
  const { now, wall } = clocks;
  const ends = [
    endedAt(from, now),
    offSince(from, wall),
    refusedSince(from, clocks, lastReplicaContact(from, now)),
    from.memory.loadingSince,
  ];
  return Math.min(now, ...ends.filter((end) => end !== undefined));
}

/** When (ms) the node's Redis exited, as its host reports. */
function endedAt({ host }: NodeFacts, now: number): number | undefined {
  const { state, endedSeconds } = redisUnitOn(host) ?? {};
  return endedSeconds === undefined || state === 'running' ? undefined : now - endedSeconds * 1000;
}

/** When (ms) a Redis that is still loading its data started. The previous process had exited by then. */
function restartedAt({ redis }: NodeFacts, now: number): number | undefined {
  return redis.state === 'loading' && redis.uptimeSeconds !== undefined
    ? now - redis.uptimeSeconds * 1000
    : undefined;
}

function offSince({ off, fence }: NodeFacts, wall: Wall): number | undefined {
  return off === undefined || fence === undefined ? undefined : instantOf(wall, fence.time);
}

/** When (ms) `from` has certainly begun to refuse writes, because of `min-replicas-to-write` or its watchdog. */
function refusedSince(from: NodeFacts, clocks: Clocks, lastContact: number): number | undefined {
  if (from.lastSeen?.refusesAlone !== true) return refusesWritesAt(from, clocks.now);
  const aloneAt = lastContact + fenceDelayMs;
  if (!hasWatchdog(from)) return aloneAt;
  // The write fence may be dormant. The watchdog turns it on `fenceHoldMs` after the last renewal that found Redis up.
  return Math.max(
    aloneAt,
    (from.memory.redisDownSince ?? instantOf(clocks.wall, from.lastSeen.time)) +
      maxProbeGapMs +
      leaseTimes.fenceHoldMs,
  );
}
