/** What the primary's host knows of stops that no probe saw (docs/design/status.md#outages). */
import type { Internal } from '../../../crd/status/internal-status.ts';
import type { Status } from '../../../crd/status.ts';
import type { NodeFacts } from '../../facts/group-facts.ts';
import { Reason } from '../../reasons.ts';

/** Writes were stopped at least between these times (ms). */
export interface UnseenStop {
  readonly cause: string;
  readonly since: number;
  readonly until: number;
}

/** The record by which each stop counts once. */
export function primaryRun({ name, host, data }: NodeFacts, { internal }: Status): Internal['primaryRun'] {
  const known = internal?.primaryRun?.node === name ? internal.primaryRun : undefined;
  if (host.state !== 'answers' || host.uptimeSeconds === undefined) return known;
  const runId = data?.runId ?? known?.runId ?? '';
  return { node: name, bootId: host.bootId, runId, refusedFrom: host.refusal?.from ?? 0 };
}

/** The boot, refusal by the watchdog or start of Redis that status has no record of. */
export function unseenStop(
  { name, host, data }: NodeFacts,
  { internal }: Status,
  now: number,
): UnseenStop | undefined {
  const known = internal?.primaryRun;
  if (known?.node !== name || host.state !== 'answers' || host.uptimeSeconds === undefined) return undefined;
  const { refusal, redisUnit, uptimeSeconds } = host;
  const at = (uptime: number): number => now - (uptimeSeconds - uptime) * 1000;
  const startedAt = now - (redisUnit?.startedSeconds ?? uptimeSeconds) * 1000;
  if (host.bootId !== known.bootId) return { cause: Reason.PrimaryHostDown, since: at(0), until: startedAt };
  if (refusal !== undefined && refusal.from !== known.refusedFrom)
    return { cause: Reason.PrimaryRefusesWrites, since: at(refusal.from), until: at(refusal.until) };
  const hasRestarted =
    redisUnit?.startedSeconds !== undefined && (data?.runId ?? known.runId) !== known.runId;
  return hasRestarted ? { cause: Reason.PrimaryProcessDead, since: startedAt, until: startedAt } : undefined;
}
