/** Computes how long a node's watchdog may need to stop writes and programs, and the worst downtime that results. */
import type { FailoverGroupSpec } from '../../crd/failover-group.ts';
import type { LeaseClosing, Status } from '../../crd/status.ts';
import { maxProbeGapMs } from '../facts/memory.ts';
import { isDependable } from '../facts/power-fence.ts';

/** The longest times (ms) that the steps of a node's watchdog (deploy/node/watchdog) can take. */
export const leaseTimes = {
  /** The node's clock may be slower by this much during a lease. */
  slackMs: 1_000,
  /** A replica's acknowledgement extends a short lease, one no longer than `heardMs`, by this much. */
  shortExtensionMs: 5_000,
  /** A replica or a controller that was heard this long ago may count as connected. */
  heardMs: 7_000,
  /** Only older scripts: the time between two checks, by which they may notice the end late. */
  pollMs: 2_000,
  /** Units that have not stopped by then are killed, unless the spec says sooner. */
  stopDeadlineMs: 3_000,
  killMs: 1_000,
  /**
   * From expiry to the SIGTERM of a Redis that cannot be made to refuse writes, if every command before that times out. If
   * Redis rejects the watchdog's connection, it takes little more than a second.
   */
  redisStopMs: 10_000,
  /**
   * A renewal keeps the watchdog from activating a dormant write fence for this long. The last one is sent at most
   * `maxProbeGapMs` after Redis counts as down, so with `slackMs` the fence is active within the 5 s that a failover waits.
   */
  fenceHoldMs: 2_500,
} as const;

export const killAfterSecondsOf = ({ killAfterSeconds }: FailoverGroupSpec['failover']): number =>
  killAfterSeconds ?? leaseTimes.stopDeadlineMs / 1000;

export interface Watchdog {
  readonly seconds: number;
  /** Absent: an older script, which counts any acknowledgement, even one that proves no round trip. */
  readonly killAfterSeconds?: number | undefined;
  /** Set if Redis may reject the watchdog's connection. Says whether the watchdog can stop that Redis instead. */
  readonly closing?: LeaseClosing | undefined;
}

/** Older scripts count a replica as attached for this long (ms) after its last acknowledgement. */
const attachedMs = 3_000;

/** How long (ms) a watchdog extends the lease after a replica's last acknowledgement. `endsAt`: the renewal's expiry. */
export function leaseExtensionMs(lease: Watchdog & { readonly endsAt: number }, heardAt: number): number {
  const isShort = lease.seconds * 1000 <= leaseTimes.heardMs;
  if (isShort && lease.killAfterSeconds !== undefined) return leaseTimes.shortExtensionMs;
  // A replica that was connected at expiry may be restarting while the controller is away, so it gets a whole lease.
  const outlivedLease = heardAt + attachedMs >= lease.endsAt;
  // safeguard: replica-patience
  return outlivedLease ? Math.max(leaseTimes.heardMs, lease.seconds * 1000) : leaseTimes.heardMs;
}

/** How long (ms) after the lease expires a program may still run, until the watchdog has stopped or killed it. */
export function endingMs({ killAfterSeconds }: Watchdog): number {
  const { pollMs, stopDeadlineMs, killMs } = leaseTimes;
  return (killAfterSeconds === undefined ? pollMs + stopDeadlineMs : killAfterSeconds * 1000) + killMs;
}

/** How long (ms) after the lease expires Redis may still accept writes. It is longer if the watchdog may have to stop it. */
export const closingMs = (watchdog: Watchdog): number =>
  Math.max(endingMs(watchdog), watchdog.closing === undefined ? 0 : leaseTimes.redisStopMs);

/** How long (ms) after a partition the lease proves that Redis refuses writes. */
export function refusalByLeaseMs(watchdog: Watchdog): number {
  const renewalMs = probeMs + watchdog.seconds * 1000 + leaseTimes.slackMs;
  return Math.max(renewalMs, maxProbeGapMs + leaseTimes.heardMs) + closingMs(watchdog);
}

/** The worst-case downtime from a power loss of the primary's machine until the programs start on another node. */
export interface WorstDowntime {
  readonly node: string;
  /** The downtime if the failover waits for the lease to expire. Absent: the node has no lease. */
  readonly byLeaseSeconds?: number;
  /** The time until the power-off is sent, whose own duration comes on top. Absent: no working power fence. */
  readonly byFenceSeconds?: number;
}

const probeMs = 1_000;
/** The time for the promotion and the command that starts the programs, once fencing is proved. */
const actingMs = 500;
/** The first probe that a host misses times out after this. */
const missedProbeMs = 1_400;

/** Adds up the waits of a failover, from the failure. undefined: the group has no programs, or waits for an operator. */
export function worstDowntime(
  { failover, nodes, units, paused }: FailoverGroupSpec,
  { currentPrimary: node, nodes: recorded, powerFences }: Status,
): WorstDowntime | undefined {
  if (node === undefined || units.length === 0 || paused || failover.mode === 'Manual') return undefined;
  const detectionMs = Math.max(failover.unreachableAfterSeconds * 1000, missedProbeMs) + probeMs;
  const lease = recorded?.find(({ name }) => name === node)?.lease;
  const hasLease = lease !== undefined && lease.state !== 'absent';
  const fenceStatus = powerFences?.find((fence) => fence.node === node) ?? { state: 'Unchecked' };
  const hasFence =
    isDependable(fenceStatus) && nodes.some(({ name, fence }) => name === node && fence !== undefined);
  if (!hasLease && !hasFence) return undefined;
  return {
    node,
    ...(hasLease ? { byLeaseSeconds: Math.ceil((byLeaseMs(lease, detectionMs) + actingMs) / 1000) } : {}),
    ...(hasFence ? { byFenceSeconds: Math.ceil(detectionMs / 1000) } : {}),
  };
}

/** The time from the failure until the lease lets the programs move. It assumes no write fence, the slower case. */
function byLeaseMs(watchdog: Watchdog, detectionMs: number): number {
  const promotionMs = Math.max(detectionMs, refusalByLeaseMs(watchdog));
  if (watchdog.killAfterSeconds !== undefined) return promotionMs;
  // The wait for an older script begins again when its replica is promoted.
  return promotionMs + leaseExtensionMs({ ...watchdog, endsAt: 0 }, 0) + endingMs(watchdog);
}
