import {
  type HostView,
  isUnitDown,
  type NodeObservation,
  type RedisView,
  redisUnitOn,
  type UnitView,
} from './observation.ts';

/**
 * The host's report on its Redis process. `stopping`: it is saving its data before it exits; if that fails, it keeps
 * running and accepts writes again. `none`: the node has no host access, or its host does not know Redis's unit.
 */
export type ProcessEvidence = 'crashed' | 'stoppedCleanly' | 'stopping' | 'processThere' | 'none';

/**
 * Infers from systemd's unit state whether Redis runs, has crashed or was stopped. undefined: the host is unreachable.
 */
export function processEvidence(host: HostView): ProcessEvidence | undefined {
  if (host.state === 'none') return 'none';
  if (host.state !== 'answers') return undefined;
  return host.redisUnit === undefined || host.redisUnit.state === 'unknownUnit'
    ? 'none'
    : unitEvidence(host.redisUnit);
}

/** Whether the host sees the process of Redis. An active unit alone does not show that. */
export const isRedisKnownToRun = (host: HostView): boolean =>
  processEvidence(host) === 'processThere' && redisUnitOn(host)?.isUntracked !== true;

export function hasUnitEnded(host: HostView): boolean {
  const says = processEvidence(host);
  return says === 'crashed' || says === 'stoppedCleanly';
}

/**
 * Whether Redis was started by hand, in a container, or by another unit than spec.redis.unit: that unit is
 * down, yet the same process still answers a probe later. The unit's state must then be ignored. Otherwise a
 * hung Redis would count as stopped, and another node would be promoted beside it.
 */
export function runsOutsideUnit(
  host: HostView,
  runId: string | undefined,
  known: { readonly runBesideEndedUnit?: string | undefined; readonly wasOutside: boolean },
): boolean {
  if (host.state !== 'answers') return known.wasOutside;
  if (!hasUnitEnded(host)) return false;
  // safeguard: outside-unit
  return known.wasOutside || (runId !== undefined && runId === known.runBesideEndedUnit);
}

/**
 * systemd: Result says why the service's last run ended, and NRestarts counts the restarts by systemd itself.
 * A service that is starting again after a bad Result has crashed, whatever its state is now. One that somebody started
 * counts as running: with Type=notify its state is `starting` for as long as Redis loads its data.
 */
function unitEvidence(unit: UnitView): ProcessEvidence {
  if (unit.state === 'failed') return 'crashed';
  if (unit.state === 'running') return 'processThere';
  if (unit.result !== 'success') return 'crashed';
  // safeguard: still-stopping
  if (unit.state === 'stopping') return 'stopping';
  if (unit.state !== 'starting') return 'stoppedCleanly';
  return unit.restarts > 0 ? 'crashed' : 'processThere';
}

/** Returns Redis's unit if it is stopped or failed and the port is closed. `hasUnitEnded` relies on the host alone. */
export function endedUnit({ redis, host }: Pick<NodeObservation, 'redis' | 'host'>): UnitView | undefined {
  const unit = redisUnitOn(host);
  return redis.state === 'refused' && unit !== undefined && isUnitDown(unit) ? unit : undefined;
}

/** What the controller remembers of a host's reports on its Redis process. */
export interface WitnessMemory {
  /** When the last probe that the host answered began (ms). */
  readonly hostHeardAt?: number | undefined;
  /** The host's latest report, and since when (ms) it has been the same. It is kept while the host is unreachable. */
  readonly redisProcess?: ProcessReport | undefined;
  /** The run ID of a Redis that answered the latest probe, although the host reported no process in its unit. */
  readonly runBesideEndedUnit?: string | undefined;
  /**
   * The latest sample of Redis's CPU time: `seconds` used by the time `at` (ms). `works`: busy since the sample before.
   */
  readonly cpu?: CpuMeasure | undefined;
}

interface ProcessReport {
  readonly says: ProcessEvidence;
  readonly since: number;
}

interface CpuMeasure {
  readonly seconds: number;
  readonly at: number;
  readonly works: boolean;
  /** Redis answered that probe, so no long command had begun yet. */
  readonly answered?: boolean;
  /** Since when (ms) an unresponsive Redis has been idle. If it was busy before, its long command has finished. */
  readonly idleSince?: number | undefined;
  /**
   * When (ms) an unresponsive Redis became busy, if it was idle or unobserved before. Until then it was not blocked.
   */
  readonly worksSince?: number | undefined;
}

/** CPU usage cannot be measured over a shorter time, because the kernel counts in steps of 10 ms. */
const minSampleGapMs = 300;
/** The share of a core from which Redis counts as busy. A stopped process, or one that waits for a disk, uses none. */
const minBusyShare = 0.1;
/** A busy Redis that waits for its disk may be idle for less than this (ms) in the middle of a command. */
const longIdleMs = 5_000;

export function processNow(
  before: ProcessReport | undefined,
  says: ProcessEvidence | undefined,
  begunAt: number,
): ProcessReport | undefined {
  if (says === undefined || before?.says === says) return before;
  // Redis began to stop a while ago and has stopped now: both reports are about the same stop.
  const isSameStop = before?.says === 'stopping' && says === 'stoppedCleanly';
  return { says, since: isSameStop ? before.since : begunAt };
}

/**
 * Samples Redis's CPU time, to tell an unresponsive Redis that runs a long command (`works`) from one that
 * hangs. Failure detection (primary/evidence.ts) restarts its wait at `worksSince` or `idleSince`, when Redis
 * went from one to the other.
 */
export function cpuNow(
  before: CpuMeasure | undefined,
  { host, redis }: { readonly host: HostView; readonly redis: RedisView },
  now: number,
): CpuMeasure | undefined {
  const seconds = redisUnitOn(host)?.cpuSeconds;
  if (seconds === undefined) return before;
  // While Redis answers, only the newest figure is kept: CPU time from before it became unresponsive does not matter.
  if (redis.state === 'answers') return { seconds, at: now, works: false, answered: true };
  if (before === undefined || seconds < before.seconds) return { seconds, at: now, works: false };
  const elapsedMs = now - before.at;
  if (elapsedMs < minSampleGapMs) return before;
  // safeguard: busy-not-hung
  const works = (seconds - before.seconds) * 1000 >= minBusyShare * elapsedMs;
  // At the first timeout, count idle time from now: Redis may have served its clients until this probe.
  const isFirstTimeout = before.answered === true && redis.state === 'silent';
  const { idleSince = isFirstTimeout ? now : before.at, worksSince } = before;
  const sample = { seconds, at: now, works, worksSince };
  if (!works) return { ...sample, idleSince: before.works ? now : idleSince };
  if (before.works) return sample;
  // After a long gap between samples, the start of the work is unknown. It has lasted at least the CPU time
  // that it used.
  if (before.answered === true && elapsedMs >= longIdleMs)
    return { ...sample, worksSince: now - (seconds - before.seconds) * 1000 };
  // Work after a long idle time is a new command. After a short one, the same command goes on.
  return before.at - idleSince >= longIdleMs ? { ...sample, worksSince: before.at } : sample;
}
