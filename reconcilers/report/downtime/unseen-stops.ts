/** Uses the primary's host report to reconstruct write downtime that no probe saw (docs/design/status.md#outages). */
import type { Internal } from '../../../crd/status/internal-status.ts';
import type { NodeFacts } from '../../facts/group-facts.ts';
import { instantOf, stamp } from '../../facts/time/wall-clock.ts';
import { Reason } from '../../reasons.ts';
import { type Fault, justResumed, lastAliveAt, type Pass } from './faults.ts';

/** Writes were stopped at least from `since` to `until` (ms). */
interface UnseenStop extends Fault {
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
  const { before, now, wall } = pass;
  const { name, host, data } = node;
  const lastRun = before.internal?.primaryRun;
  if (lastRun?.node !== name || host.state !== 'answers' || host.uptimeSeconds === undefined)
    return undefined;
  const { refusal, redisUnit, uptimeSeconds } = host;
  const at = (uptime: number): number => now - (uptimeSeconds - uptime) * 1000;
  // Uptime 0 is the boot. Ignore a boot before the recorded one: a container may show the uptime of its hypervisor.
  const bootedAt = at(0) > instantOf(wall, lastRun.since) ? at(0) : undefined;
  const redisAgeSeconds = redisUnit?.startedSeconds;
  const startedAt = redisAgeSeconds === undefined ? (bootedAt ?? now) : now - redisAgeSeconds * 1000;
  // If the controller was away too, the replicas may know that the earlier process was gone before the restart.
  const restart = (cause: string, since: number): UnseenStop => ({
    cause,
    since: justResumed(pass) ? Math.min(since, lastAliveAt(pass, node)) : since,
    until: startedAt,
  });
  if (host.bootId !== lastRun.bootId) return restart(Reason.PrimaryHostDown, bootedAt ?? startedAt);
  if (refusal !== undefined && refusal.from !== lastRun.refusedFrom)
    return { cause: Reason.PrimaryRefusesWrites, since: at(refusal.from), until: at(refusal.until) };
  const hasRestarted = redisAgeSeconds !== undefined && (data?.runId ?? lastRun.runId) !== lastRun.runId;
  return hasRestarted ? restart(Reason.PrimaryProcessDead, startedAt) : undefined;
}
