/** Raises an alert for programs that are down, even while no finding says so (docs/design/status.md#notifications). */

import type { Outage } from '../../crd/status/outage-status.ts';
import { openOutage } from '../facts/situation.ts';
import { worded } from '../facts/wording.ts';
import { toReportedFinding } from '../findings/reported.ts';
import { Reason } from '../reasons.ts';
import { causeText } from '../report/change-lines.ts';
import { lacksWrites } from '../report/downtime/faults.ts';
import { formatTime } from '../report/quantities.ts';
import { isPlanned } from '../transition/change.ts';
import { type Context, orderOf } from './alert-record.ts';
import { isAlarming, topicOf } from './alerts.ts';

/** Outages with these causes have notifications of their own. */
const announced: readonly string[] = [Reason.RestoreInProgress, Reason.ProgramHung, Reason.StoppedByWatch];

/**
 * True if the outage needs no alert from here: a switchover, drill or rollout explains it, or it is reported already.
 */
function isAnnounced(outage: Outage, { status, wall }: Context): boolean {
  const { transition, lastTransition, drills, rollouts, notices } = status;
  const switchover = lastTransition && isPlanned(lastTransition) ? lastTransition : undefined;
  const wasPlanned = [switchover, drills?.last, rollouts?.last].some(
    (work) => orderOf(wall, work?.completionTime) >= orderOf(wall, outage.startTime),
  );
  const hasAlert = notices?.troubles?.some(
    ({ subject, as }) => (subject === 'primary' || subject === 'programs') && as?.severity === 'critical',
  );
  const isPlannedNow =
    (transition !== undefined && isPlanned(transition)) || (drills?.open ?? rollouts?.open) !== undefined;
  return isPlannedNow || wasPlanned || hasAlert || announced.includes(outage.cause);
}

/**
 * Lets the programs' alert count from the start of an outage in which Redis accepts writes. A program that still starts
 * or loads has no alarming finding, so one is made up here. It only raises the alert, and is not stored in `findings`.
 */
export function withProgramOutage(context: Context): Context {
  const { status, statusCommand } = context;
  const { findings = [], currentPrimary = '' } = status;
  const outage = openOutage(status);
  if (outage === undefined || lacksWrites(outage)) return context;
  const isWaitingForStop = findings.some(({ reason }) => reason === Reason.UnitsStopping);
  if (!isWaitingForStop && isAnnounced(outage, context)) return context;
  const withDownSince = { ...context, programsDownSince: outage.startTime };
  const unitFindings = findings.filter((one) => ['units', 'programs'].includes(topicOf(one).subject ?? ''));
  // Only a program that was started counts. One that has kept running may just be between two heartbeats.
  const isStarting =
    outage.unitsStartTime !== undefined || unitFindings.some(({ reason }) => reason === Reason.UnitsStarting);
  if (!isStarting || unitFindings.some(isAlarming)) return withDownSince;
  const finding = worded({
    // With the reason of a real fault, that fault would count as notified when it is found.
    reason: Reason.UnitsStarting,
    subject: currentPrimary,
    severity: 'critical',
    condition: 'UnitsPlaced',
    fact: `A program on ${currentPrimary} is still starting or loading.`,
    why: `The outage began at ${formatTime(outage.startTime)}, because ${causeText(outage.cause, outage.node)}.`,
    step: `To see which, run: ${statusCommand}`,
  });
  return { ...withDownSince, status: { ...status, findings: [...findings, toReportedFinding({}, finding)] } };
}
