import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { pastInstantOf, stampSecond } from '../facts/time/wall-clock.ts';
import { type Finding, Reason } from '../reasons.ts';
import { isOfDrill } from '../transition/drill.ts';
import { isWatchdogStop } from '../transition/history.ts';
import { isOwnRestart } from '../transition/restart-loss.ts';
import { analyse } from './analysis.ts';
import { evidenceOf } from './evidence.ts';

/** When (ms) the cooldown after the last failover ends. undefined: there is none now. */
export function cooldownEnd({ spec, status, now, wall }: GroupFacts): number | undefined {
  const last = [status.lastTransition, ...(status.history ?? [])].find(
    (record) =>
      record !== undefined &&
      !isOwnRestart(record) &&
      !isWatchdogStop(record) &&
      !isOfDrill(status, record, wall),
  );
  if (last?.kind !== 'Failover') return undefined;
  const end = pastInstantOf({ now, wall }, last.completionTime) + spec.failover.cooldownSeconds * 1000;
  return now < end ? end : undefined;
}

/** The cooldown as a finding. It is no obstacle to a failover, so it belongs to no condition. */
export function cooldownFindings(group: GroupFacts): Finding[] {
  const end = cooldownEnd(group);
  if (end === undefined) return [];
  const message = `After the last failover, the group cools down until ${stampSecond(group.wall, end)} (failover.cooldownSeconds). A crashed primary is still replaced at once, and an unresponsive one after twice the usual wait.`;
  return [{ reason: Reason.CoolingDown, message }];
}

/**
 * The longer wait for a primary that is only unresponsive: it may recover, and what stalled the last primary may stall the
 * next one too. One that has exited or is powered off cannot recover, so waiting for it would only add downtime.
 */
export function cooldownWait(group: GroupFacts, primary: NodeFacts): Finding | undefined {
  const end = cooldownEnd(group);
  if (end === undefined || primary.off !== undefined) return undefined;
  const { failover } = group.spec;
  const { decidesInMs = 0 } = analyse(evidenceOf(group, primary), {
    ...failover,
    unreachableAfterSeconds: 2 * failover.unreachableAfterSeconds,
    blockedAfterSeconds: 2 * failover.blockedAfterSeconds,
  });
  // safeguard: dead-in-cooldown
  if (decidesInMs === 0) return undefined;
  return {
    reason: Reason.CoolingDown,
    message:
      'It may recover, and the last failover was a short while ago, so the controller waits twice as long as usual (failover.cooldownSeconds).',
    retryInMs: Math.min(decidesInMs, end - group.now),
  };
}
