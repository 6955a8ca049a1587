/** Computes an upper bound on a failover's loss: for how many seconds the old primary may have accepted writes alone. */
import type { LastSeen, Transition } from '../../crd/status.ts';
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

const toSecondsCeil = (milliseconds: number): number => Math.ceil(Math.max(0, milliseconds) / 100) / 10;

/** Returns the time span of writes that neither the new primary nor the old one's last probe shows, if it can be known. */
export function unreplicatedSeconds(
  group: GroupFacts,
  change: Change,
  latest: LastSeen | undefined,
): number | undefined {
  const { kind, from, to, cause } = change;
  if (kind !== 'Failover' || from === to) return undefined;
  const [old, successor] = [nodeOf(group, from), nodeOf(group, to)];
  const probe = latest && probeOfStream(group, from, successor, latest);
  // A clean stop waits for its replicas (redis.conf: shutdown-timeout).
  if (cause === Reason.PrimaryStopped && heardToTheEnd(successor, old, group)) return 0;
  // Two bounds: how long it could write after its last probe (unseen), and after the replica last heard it (unheard).
  const unseenMs =
    wroteUntil(old, group) -
    (probe === undefined ? Number.NEGATIVE_INFINITY : pastInstantOf(group, probe.time));
  const unheardMs = old.data === undefined ? unreplicatedMs(successor, old, group) : unseenMs;
  const milliseconds = Math.min(unseenMs, unheardMs + maxLagMs);
  if (streamEndedCauses.includes(cause) && unheardMs <= 2 * maxLagMs && wasIdle(probe, successor, group))
    return 0;
  return Number.isFinite(milliseconds) ? toSecondsCeil(Math.max(1, milliseconds)) : undefined;
}

/** Returns the last probe of the stream that the successor replicated. A probe after a restart misses its last writes. */
function probeOfStream(group: GroupFacts, from: string, { data }: NodeFacts, latest: LastSeen): LastSeen {
  const recorded = lastSeenOnRecord(group.status, from);
  if (recorded === undefined || [recorded.replicationId, data?.replicationId].includes(latest.replicationId))
    return latest;
  return endedHistories(group, from).find((one) => one.replicationId === recorded.replicationId) ?? recorded;
}

/** True if neither the last probe nor the replica saw a write. A dying process still sends what it has acknowledged. */
const wasIdle = (probe: LastSeen | undefined, { memory: { run } }: NodeFacts, clocks: Clocks): boolean =>
  probe?.idleFrom !== undefined &&
  run?.written !== undefined &&
  run.written.at <= pastInstantOf(clocks, probe.time);

/** Extends the bound by the time after the failover began: the old primary may have accepted writes until it was fenced. */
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
