/**
 * Bounds how long an isolated primary may still accept writes and run programs. The controller renews its lease, and
 * the watchdog extends it while a replica is heard. It expires when both run out (docs/design/fencing.md#timeline).
 */
import type { FailoverGroupSpec } from '../../crd/failover-group.ts';
import type { LeaseClosing, NodeStatus, Status } from '../../crd/status.ts';
import { maxProbeGapMs } from '../facts/memory.ts';
import { isDependable } from '../facts/power-fence.ts';

/** Upper bounds (ms) for a node's watchdog (deploy/node/watchdog). The proofs in lease.ts wait at least this long. */
export const leaseTimes = {
  /** The node's clock may be slower by this much during a lease. */
  slackMs: 1_000,
  /** How far a replica extends a short lease, one of at most `heardMs`. No lease is shorter than this. */
  shortExtensionMs: 5_000,
  /**
   * How far a replica extends a long lease. Also how long Redis may be left open after the controller last reached it.
   */
  heardMs: 7_000,
  /** The lease of a primary that no standby could replace, unless the spec's is longer. */
  longLeaseMs: 30_000,
  /** Units that have not stopped by then are killed, unless the spec says sooner. */
  stopDeadlineMs: 3_000,
  killMs: 1_000,
  /**
   * From expiry to the SIGTERM of a Redis that cannot be closed, if every call times out. About 1 s if it rejects them.
   */
  redisStopMs: 10_000,
  /**
   * A renewal keeps the watchdog from activating a dormant write fence for this long. The last one is sent at most
   * `maxProbeGapMs` after Redis counts as down. A failover waits 5 s for the fence: this time, that gap and `slackMs`.
   */
  fenceHoldMs: 2_500,
} as const;

export const killAfterSecondsOf = ({ killAfterSeconds }: FailoverGroupSpec['failover']): number =>
  killAfterSeconds ?? leaseTimes.stopDeadlineMs / 1000;

export interface Watchdog {
  readonly seconds: number;
  /** The time from expiry until the programs are killed. */
  readonly killAfterSeconds: number;
  /** Set if Redis may reject the watchdog, as at `maxclients`. Says whether the watchdog can stop Redis instead. */
  readonly closing?: LeaseClosing | undefined;
}

/** Returns the watchdog on record, unless there is none or its lease proves nothing (`killAfterSecondsOnRecord`). */
export function provenLease(recorded: NodeStatus | undefined): Watchdog | undefined {
  const lease = recorded?.lease;
  if (lease?.killAfterSeconds === undefined || lease.state === 'absent') return undefined;
  return { seconds: lease.seconds, killAfterSeconds: lease.killAfterSeconds, closing: lease.closing };
}

/** A replica that acknowledged at most this long (ms) before the renewal expired may count as attached at expiry. */
const attachedMs = 3_000;

/**
 * How far (ms) past `heardAt` a replica that was heard then may extend the lease. `endsAt`: when the renewal expires.
 */
export function leaseExtensionMs(lease: Watchdog & { readonly endsAt: number }, heardAt: number): number {
  // This bounds `end_of_extension` in deploy/node/watchdog/extension.sh
  // (docs/design/fencing.md#length-of-an-extension).
  const isShort = lease.seconds * 1000 <= leaseTimes.heardMs;
  // The usual extension could outlast a short lease, and so delay a failover.
  if (isShort) return leaseTimes.shortExtensionMs;
  // Once the renewal has expired, only the replica keeps the primary running. It gets a whole lease, enough
  // for a restart.
  const outlivedLease = heardAt + attachedMs >= lease.endsAt;
  // safeguard: replica-patience
  return outlivedLease ? Math.max(leaseTimes.heardMs, lease.seconds * 1000) : leaseTimes.heardMs;
}

/** How long (ms) after the lease expires a program may still run, until the watchdog has stopped or killed it. */
export const endingMs = ({ killAfterSeconds }: Watchdog): number =>
  killAfterSeconds * 1000 + leaseTimes.killMs;

/**
 * How long (ms) after the lease expires Redis may still accept writes. It is longer if the watchdog may have
 * to stop it.
 */
export const closingMs = (watchdog: Watchdog): number =>
  Math.max(endingMs(watchdog), watchdog.closing === undefined ? 0 : leaseTimes.redisStopMs);

/** Forecasts `refusesWritesAt` (lease.ts): how long (ms) after a partition Redis has certainly been closed. */
export function refusalByLeaseMs(watchdog: Watchdog): number {
  // The first probe that fails may still deliver its renewal. A replica's extension ends within the maximum below.
  const renewalMs = probeMs + watchdog.seconds * 1000 + leaseTimes.slackMs;
  // The watchdog also leaves Redis open while the controller seems connected. That is at most `heardMs` from the last
  // probe that reached Redis, which may be up to `maxProbeGapMs` after the time from which Redis counts as down.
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

/**
 * Adds up the waits of a failover, from the failure. undefined: the group has no programs, or waits for an operator.
 */
export function worstDowntime(
  { failover, nodes, units, paused }: FailoverGroupSpec,
  { currentPrimary: node, nodes: recorded, powerFences }: Status,
): WorstDowntime | undefined {
  if (node === undefined || units.length === 0 || paused || failover.mode === 'Manual') return undefined;
  const detectionMs = Math.max(failover.unreachableAfterSeconds * 1000, missedProbeMs) + probeMs;
  const lease = provenLease(recorded?.find(({ name }) => name === node));
  const hasLease = lease !== undefined;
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
const byLeaseMs = (watchdog: Watchdog, detectionMs: number): number =>
  Math.max(detectionMs, refusalByLeaseMs(watchdog));
