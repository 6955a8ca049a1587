import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { pastInstantOf, stampSecond } from '../facts/time/wall-clock.ts';
import { worded } from '../facts/wording.ts';
import { type Finding, Reason } from '../reasons.ts';
import { isOfDrill } from '../transition/drill.ts';
import { isWatchdogStop } from '../transition/history.ts';
import { isOwnRestart } from '../transition/restart-loss.ts';
import { analyse } from './analysis.ts';
import { evidenceOf } from './evidence.ts';

/** Returns when (ms) `failover.cooldownSeconds` after the last failover ends, or undefined outside a cooldown. */
export function cooldownEnd({ spec, status, now, wall }: GroupFacts): number | undefined {
  // Skip drills, and records in which the primary did not change.
  const lastChange = [status.lastTransition, ...(status.history ?? [])].find(
    (record) =>
      record !== undefined &&
      !isOwnRestart(record) &&
      !isWatchdogStop(record) &&
      !isOfDrill(status, record, wall),
  );
  if (lastChange?.kind !== 'Failover') return undefined;
  const end = pastInstantOf({ now, wall }, lastChange.completionTime) + spec.failover.cooldownSeconds * 1000;
  return now < end ? end : undefined;
}

/** Reports a running cooldown. It does not prevent a failover, so it affects no status condition. */
export function cooldownFindings(group: GroupFacts): Finding[] {
  const end = cooldownEnd(group);
  if (end === undefined) return [];
  const fact = `After the last failover, the group cools down until ${stampSecond(group.wall, end)} (failover.cooldownSeconds).`;
  const why =
    'A crashed primary is still replaced at once, and an unresponsive one after twice the usual wait.';
  return [worded({ reason: Reason.CoolingDown, fact, why })];
}

/**
 * Doubles the wait for an unresponsive primary in a cooldown: it may recover, and the same cause may stall
 * the next one.
 */
export function cooldownWait(group: GroupFacts, primary: NodeFacts): Finding | undefined {
  const end = cooldownEnd(group);
  // A primary that is powered off cannot recover, so a longer wait would only add downtime.
  if (end === undefined || primary.off !== undefined) return undefined;
  const { failover } = group.spec;
  // A Redis that is known to have exited gets no longer wait either: its rows in analysis.ts use neither timeout.
  const { decidesInMs = 0 } = analyse(evidenceOf(group, primary), {
    ...failover,
    unreachableAfterSeconds: 2 * failover.unreachableAfterSeconds,
    blockedAfterSeconds: 2 * failover.blockedAfterSeconds,
  });
  // safeguard: dead-in-cooldown
  if (decidesInMs === 0) return undefined;
  const fact = 'The controller waits twice as long as usual (failover.cooldownSeconds).';
  const why = 'The primary may recover, and the last failover was a short while ago.';
  return worded({ reason: Reason.CoolingDown, fact, why, retryInMs: Math.min(decidesInMs, end - group.now) });
}
