import type { FailoverGroupSpec } from '../../crd/failover-group.ts';
import type { Status } from '../../crd/status.ts';
import { longestUnseenMs } from '../facts/memory.ts';
import { endingMs, leaseTimes, replicaPatienceMs, type Watchdog } from './watchdog-times.ts';

/** What a power loss of the primary's machine costs at most, until the programs are started on another node. */
export interface WorstDowntime {
  readonly node: string;
  /** By its lease. Absent: it has none. */
  readonly byLeaseSeconds?: number;
  /** Until its fence is run, whose own time comes on top. Absent: it has none. */
  readonly byFenceSeconds?: number;
}

const probeMs = 1_000;
/** For the promotion and the order to start, once the proof is there. */
const actingMs = 500;
/** The first probe that a host misses ends after this. */
const missedProbeMs = 1_400;

/** The bounds of lease.ts, counted from the failure. undefined: the group has no programs, or waits for an operator. */
export function worstDowntime(
  { failover, nodes, units, paused }: FailoverGroupSpec,
  { currentPrimary: node, nodes: recorded }: Status,
): WorstDowntime | undefined {
  if (node === undefined || units.length === 0 || paused || failover.mode === 'Manual') return undefined;
  const detectionMs = Math.max(failover.unreachableAfterSeconds * 1000, missedProbeMs) + probeMs;
  const lease = recorded?.find(({ name }) => name === node)?.lease;
  const hasLease = lease !== undefined && lease.state !== 'absent';
  const hasFence = nodes.some(({ name, fence }) => name === node && fence !== undefined);
  if (!hasLease && !hasFence) return undefined;
  return {
    node,
    ...(hasLease ? { byLeaseSeconds: Math.ceil((byLeaseMs(lease, detectionMs) + actingMs) / 1000) } : {}),
    ...(hasFence ? { byFenceSeconds: Math.ceil(detectionMs / 1000) } : {}),
  };
}

/** With write fencing off, which is the slower case. */
function byLeaseMs(watchdog: Watchdog, detectionMs: number): number {
  const renewalMs = probeMs + watchdog.seconds * 1000 + leaseTimes.slackMs;
  const refusalMs = Math.max(renewalMs, longestUnseenMs + leaseTimes.heardMs) + endingMs(watchdog);
  const promotionMs = Math.max(detectionMs, refusalMs);
  if (watchdog.killAfterSeconds !== undefined) return promotionMs;
  // The wait for an older script begins again when its replica is promoted.
  return promotionMs + replicaPatienceMs({ ...watchdog, endsAt: 0 }, 0) + endingMs(watchdog);
}
