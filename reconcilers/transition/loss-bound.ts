/**
 * Bounds, in seconds, the writes that a failover may have lost unnoticed. Writes that a probe of the old
 * primary saw are counted in bytes, by their offset (lost-writes.ts). Later ones cannot be counted, so this
 * reports how long they went on.
 */
import type { LastSeen, Transition } from '../../crd/status.ts';
import { isClosedSinceStart } from '../facts/closed-to-writes.ts';
import { nodeOf } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { endedHistories, lastSeenOnRecord } from '../facts/last-seen.ts';
import { type Clocks, instantOf, pastInstantOf } from '../facts/time/wall-clock.ts';
import { heardToTheEnd, unreplicatedMs, wroteUntil } from '../fencing/unreplicated-writes.ts';
import { Reason } from '../reasons.ts';
import type { Change } from './change.ts';

/** With these causes, the old primary had stopped extending its replication stream before the change began. */
const streamEndedCauses: readonly string[] = [
  Reason.PrimaryStopped,
  Reason.PrimaryDemoted,
  Reason.PrimaryProcessDead,
  Reason.PrimaryRestartedStale,
];

/** A connected replica is taken to lag by at most this (ms). */
const maxLagMs = 1_000;
/** A working link can seem idle for this long (ms): the primary pings once a second, and INFO shows whole seconds. */
const maxIdleLinkMs = 2_000;

const toSecondsCeil = (milliseconds: number): number => Math.ceil(Math.max(0, milliseconds) / 100) / 10;

/**
 * Returns for how long the old primary may have accepted writes that no probe saw and the successor did not receive.
 * Such a write came after the last probe, and also after the successor's last contact (less its lag), so the shorter
 * span is the bound. 0: there is no such write. undefined: neither time is known, or the change is no failover.
 */
export function unreplicatedSeconds(
  group: GroupFacts,
  change: Change,
  newestProbe: LastSeen | undefined,
): number | undefined {
  const { kind, from, to, cause } = change;
  if (kind !== 'Failover' || from === to) return undefined;
  const [old, successor] = [nodeOf(group, from), nodeOf(group, to)];
  const probe = newestProbe && probeOfStream(group, from, successor, newestProbe);
  // A clean stop waits for its replicas (redis.conf: shutdown-timeout).
  if (cause === Reason.PrimaryStopped && heardToTheEnd(successor, old, group)) return 0;
  const afterProbeMs =
    Math.min(wroteUntil(old, group), lastWriterExitAt(old) ?? group.now) -
    (probe === undefined ? Number.NEGATIVE_INFINITY : pastInstantOf(group, probe.time));
  // If the old primary answers, the successor's last contact may be with a restarted process, so only the probe counts.
  const afterContactMs = old.data === undefined ? unreplicatedMs(successor, old, group) : afterProbeMs;
  const boundMs = Math.min(afterProbeMs, afterContactMs + maxLagMs);
  const wasHeardAtItsEnd = streamEndedCauses.includes(cause) && afterContactMs <= maxIdleLinkMs;
  if (wasHeardAtItsEnd && wasIdle(probe, successor, group)) return 0;
  // At least 1 ms, which rounds up to 0.1 s, because 0 would report that no write can be missing.
  return Number.isFinite(boundMs) ? toSecondsCeil(Math.max(1, boundMs)) : undefined;
}

/** If the node has restarted and accepted no write since, returns by when (ms) its previous process had exited. */
function lastWriterExitAt({ data, memory: { run, previousExitAt } }: NodeFacts): number | undefined {
  if (data === undefined || data.runId !== run?.runId) return undefined;
  const hasStayedEmpty = data.keys === 0 && run.hasChanged !== true;
  return isClosedSinceStart(data) || hasStayedEmpty ? previousExitAt : undefined;
}

/** Returns the old primary's last probe of the stream that the successor replicated. */
function probeOfStream(group: GroupFacts, from: string, { data }: NodeFacts, newest: LastSeen): LastSeen {
  const recorded = lastSeenOnRecord(group.status, from);
  if (recorded === undefined || [recorded.replicationId, data?.replicationId].includes(newest.replicationId))
    return newest;
  // `newest` has another ID, so it shows a restarted process, and would hide the last writes of the one before.
  return endedHistories(group, from).find((one) => one.replicationId === recorded.replicationId) ?? recorded;
}

/**
 * True if the probed primary was idle, and the replica got no later write. A dying Redis sends what it acknowledged.
 */
const wasIdle = (probe: LastSeen | undefined, { memory: { run } }: NodeFacts, clocks: Clocks): boolean =>
  probe?.idleFrom !== undefined &&
  run?.written !== undefined &&
  run.written.at <= pastInstantOf(clocks, probe.time);

/**
 * Extends the bound by the time after the failover began: the old primary may have accepted writes until it was fenced.
 */
export function totalUnreplicated(
  group: GroupFacts,
  open: Transition,
): Pick<Transition, 'unreplicatedSeconds'> {
  const { from, cause, startTime, unreplicatedSeconds: before } = open;
  if (before === undefined || from === undefined) return {};
  const laterMs = streamEndedCauses.includes(cause)
    ? 0
    : wroteUntil(nodeOf(group, from), group) - instantOf(group.wall, startTime);
  return { unreplicatedSeconds: toSecondsCeil(Math.round(before * 1000) + Math.max(0, laterMs)) };
}
