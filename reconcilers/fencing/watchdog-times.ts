import type { FailoverGroupSpec } from '../../crd/failover-group.ts';

/** The longest times (ms) that the steps of a node's watchdog (deploy/node/watchdog) can take. */
export const leaseTimes = {
  /** The node's clock may be slower by this much during a lease. */
  slackMs: 1_000,
  /** A replica's acknowledgement extends a lease of up to `heardMs` by this much. */
  shortExtensionMs: 5_000,
  /** A replica or a controller that was heard this long ago may count as there. */
  heardMs: 7_000,
  /** Only older scripts: the time between two checks, by which they may notice the end late. */
  lookMs: 2_000,
  /** Units that have not ended by then are killed, unless the spec says sooner. */
  stopDeadlineMs: 3_000,
  killMs: 1_000,
} as const;

export const killAfterSecondsOf = ({ killAfterSeconds }: FailoverGroupSpec['failover']): number =>
  killAfterSeconds ?? leaseTimes.stopDeadlineMs / 1000;

export interface Watchdog {
  readonly seconds: number;
  /** Absent: an older script, which counts any acknowledgement, even one that proves no round trip. */
  readonly killAfterSeconds?: number | undefined;
}

/** Older scripts count a replica as attached for so long (ms) after its last word. */
const attachedMs = 3_000;

/**
 * How long (ms) a watchdog goes on after the last word of a replica. One that was still there when the controller's renewal
 * had run out (`endsAt`) may be restarting while the controller is away, so it has as long as a lease lasts to come back.
 */
export function replicaPatienceMs(lease: Watchdog & { readonly endsAt: number }, heardAt: number): number {
  const isShort = lease.seconds * 1000 <= leaseTimes.heardMs;
  if (isShort && lease.killAfterSeconds !== undefined) return leaseTimes.shortExtensionMs;
  const outlivedIt = heardAt + attachedMs >= lease.endsAt;
  // safeguard: replica-patience
  return outlivedIt ? Math.max(leaseTimes.heardMs, lease.seconds * 1000) : leaseTimes.heardMs;
}

/** How long (ms) a unit can outlive the lease. */
export function endingMs({ killAfterSeconds }: Watchdog): number {
  const { lookMs, stopDeadlineMs, killMs } = leaseTimes;
  return (killAfterSeconds === undefined ? lookMs + stopDeadlineMs : killAfterSeconds * 1000) + killMs;
}
