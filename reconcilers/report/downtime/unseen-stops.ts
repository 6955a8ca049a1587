/** Reads from the primary's host what has stopped while no probe could see it (docs/design/status.md#outages). */
import type { Internal } from '../../../crd/status/internal-status.ts';
import type { NodeFacts } from '../../facts/group-facts.ts';
import { instantOf, stamp } from '../../facts/time/wall-clock.ts';
import { Reason } from '../../reasons.ts';
import { freshWatchdogStops } from '../../transition/history.ts';
import {
  type Fault,
  faultOf,
  faultOfWrites,
  isHostBack,
  justResumed,
  lastSignsOfLife,
  type Pass,
  programNames,
} from './faults.ts';

export interface UnseenStop extends Fault {
  /** Writes were still stopped at this time (ms). */
  readonly until: number;
}

/**
 * Returns the primary's boot ID, `run_id` and last write refusal, for status. `unseenStop` detects a change in them.
 */
export function primaryRun(
  { before, now, wall }: Pass,
  { name, host, data }: NodeFacts,
): Internal['primaryRun'] {
  const lastRun = before.internal?.primaryRun?.node === name ? before.internal.primaryRun : undefined;
  if (host.state !== 'answers' || host.uptimeSeconds === undefined) return lastRun;
  const runId = data?.runId ?? lastRun?.runId ?? '';
  const since = lastRun?.bootId === host.bootId ? lastRun.since : stamp(wall, now);
  return { node: name, bootId: host.bootId, since, runId, refusedFrom: host.refusal?.from ?? 0 };
}

/** Returns the write stop that a change since the stored `primaryRun` proves: a reboot, watchdog refusal or restart. */
export function unseenStop(pass: Pass, node: NodeFacts): UnseenStop | undefined {
  const { before, previous, now, wall } = pass;
  const { name, host, data } = node;
  const lastRun = before.internal?.primaryRun;
  if (lastRun?.node !== name || host.state !== 'answers' || host.uptimeSeconds === undefined)
    return undefined;
  if (!isHostBack(pass, name)) return undefined;
  const { refusal, redisUnit, uptimeSeconds } = host;
  const workingAt = previous.nodes[name]?.redisHeardAt;
  const stopped = (cause: string, downAt: number, until: number): UnseenStop => ({
    ...faultOfWrites(pass, node, cause, { downAt, workingAt }),
    until,
  });
  const at = (uptime: number): number => now - (uptimeSeconds - uptime) * 1000;
  // Uptime 0 is the boot. Ignore a boot before the recorded one: a container may show the uptime of its hypervisor.
  const bootedAt = at(0) > instantOf(wall, lastRun.since) ? at(0) : undefined;
  const redisAgeSeconds = redisUnit?.startedSeconds;
  const startedAt = redisAgeSeconds === undefined ? (bootedAt ?? now) : now - redisAgeSeconds * 1000;
  // If the controller was away too, the replicas may know that the earlier process was gone before the restart.
  const restart = (cause: string, since: number): UnseenStop =>
    stopped(
      cause,
      justResumed(pass) ? Math.min(since, lastSignsOfLife(pass, node).downAt) : since,
      startedAt,
    );
  if (host.bootId !== lastRun.bootId) return restart(Reason.PrimaryHostDown, bootedAt ?? startedAt);
  if (refusal !== undefined && refusal.from !== lastRun.refusedFrom)
    return stopped(Reason.PrimaryRefusesWrites, at(refusal.from), at(refusal.until));
  const hasRestarted = redisAgeSeconds !== undefined && (data?.runId ?? lastRun.runId) !== lastRun.runId;
  return hasRestarted ? restart(Reason.PrimaryProcessDead, startedAt) : undefined;
}

/** Returns the stop of the programs that the primary's watchdog turns out to have made. */
export function watchdogStop(pass: Pass, { name }: NodeFacts): Fault | undefined {
  const { before, status, previous, wall } = pass;
  const time = freshWatchdogStops(before, status).find(({ to }) => to === name)?.startTime;
  if (time === undefined) return undefined;
  const downAt = instantOf(wall, time);
  // An old stop looks fresh once it has left the history.
  if (before.lastTransition && downAt <= instantOf(wall, before.lastTransition.startTime)) return undefined;
  const [programs, workingAt] = [programNames(pass), previous.nodes[name]?.hostHeardAt];
  return programs.length === 0
    ? undefined
    : faultOf(pass, Reason.StoppedByWatch, programs, { downAt, workingAt });
}
