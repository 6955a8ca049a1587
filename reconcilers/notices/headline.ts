/** Picks a group's worst problem, its cause and one next step, for `status`, the web UI, alerts and `kubectl get`. */

import type { ReportedFinding } from '../../crd/status/finding-status.ts';
import type { Status } from '../../crd/status.ts';
import { isLatent, isSameFinding } from '../findings/reported.ts';
import { unreadyReasons } from '../primary/standby-readiness.ts';
import { hasMoved, Reason } from '../reasons.ts';
import { isDisruption } from './alerts.ts';
import { type Headline, layOut } from './headline-layout.ts';
import { areWritesDown } from './writes-down.ts';

type Test = (finding: ReportedFinding) => boolean;

const idleReasons: readonly string[] = [
  Reason.NoController,
  Reason.ControllerStuck,
  Reason.ControllerElsewhere,
  Reason.OtherController,
  Reason.StoreUnavailable,
  Reason.Paused,
];

/** The controller does not act, so no other problem is repaired until this one is. */
const stopsController: Test = ({ reason }) => idleReasons.includes(reason);
const isOutage: Test = (one) => one.severity === 'critical' && !isLatent(one) && !stopsController(one);
/** Only `info`, as UnitsPlaced raises the alert. But that takes a few crashes on a new primary. */
const isFailedProgram: Test = ({ reason }) => reason === Reason.ProgramFailed;
/** This can last for hours, so it must not hide a fault. */
const waitsForWindow: Test = ({ reason }) => reason === Reason.WaitingForWindow;
/** The operator's own choice always stands, so it must not hide a fault either. */
const isManualMode: Test = ({ reason }) => reason === Reason.FailoverIsManual;
const isProgress: Test = ({ reason, severity }) => severity === 'info' && reason.endsWith('InProgress');

/** A change of primary does not wait for these: they are its cause, its result, or concern a later move. */
const besideChange: Test = ({ reason }) =>
  reason === Reason.NodeDrained || hasMoved(reason) || unreadyReasons.includes(reason);

/** What counts as a problem, the worst first. Among equals, the order of the findings decides. */
const ranks: readonly Test[] = [
  (one) => isOutage(one) && one.condition === 'PrimaryAvailable',
  isOutage,
  stopsController,
  isFailedProgram,
  (one) => one.condition === 'Ready' || isDisruption(one),
  ({ reason }) => reason === Reason.ProgramsOverlapped,
  (one) => one.condition === 'PrimaryAsRequested' && !hasMoved(one.reason) && !waitsForWindow(one),
  ({ severity }) => severity === 'critical',
  (one) => one.condition === 'FailoverReady' && !isManualMode(one),
  (one) => one.severity === 'warning' && !isManualMode(one),
  isManualMode,
  ({ reason }) => unreadyReasons.includes(reason),
  ({ condition }) => condition !== undefined,
];

/** Returns the problems, the worst first. A consequence is left out, since its cause has the advice. */
function problemsIn({ findings = [], conditions = [] }: Source): ReportedFinding[] {
  const isUnready = conditions.some(({ type, status }) => type === 'Ready' && status !== 'True');
  // An acknowledgement does not hide a pause, a node that may go off at any moment, or why the group is not ready.
  const counts: Test = (one) =>
    one.acknowledged !== true ||
    stopsController(one) ||
    one.reason === Reason.PowerOffPending ||
    (isUnready && isDisruption({ ...one, acknowledged: false }));
  const causes = findings.filter((one) => one.cause === undefined && counts(one));
  return [...new Set(ranks.flatMap((test) => causes.filter(test)))];
}

/** These trigger no failover, so resuming a paused group would not end them. */
const operatorFaults: readonly string[] = [Reason.PrimaryUnusable, Reason.PrimaryUnauthorised];

/** Returns what keeps the controller from ending the outage `worst`. That finding has the next step. */
function obstacleTo(
  worst: ReportedFinding,
  problems: readonly ReportedFinding[],
): ReportedFinding | undefined {
  const idle = problems.find(stopsController);
  if (idle?.reason === Reason.Paused && operatorFaults.includes(worst.reason)) return undefined;
  if (idle !== undefined || worst.condition !== 'PrimaryAvailable') return idle;
  const blocked = problems.findLast((one) => one !== worst && one.condition === 'PrimaryAvailable');
  if (blocked?.reason !== Reason.NoEligibleCandidate || blocked.fact !== undefined) return blocked;
  // This says only that no node can take over. The standby's own finding says why.
  return (
    problems.find((one) => one.condition === 'FailoverReady' && one.subject !== worst.subject) ?? blocked
  );
}

type Source = Pick<Status, 'currentPrimary' | 'transition' | 'conditions'> & {
  readonly findings?: readonly ReportedFinding[] | undefined;
};

const impacts = { yes: 'Writes are down.', maybe: 'Writes may be down.' } as const;

/** Says what a fault of the primary means for writes. In other outages, the fact itself says what is down. */
function impactOf(worst: ReportedFinding, { findings = [] }: Source): string {
  const writesDown = areWritesDown(worst, findings);
  return writesDown === undefined ? '' : impacts[writesDown];
}

/** What a finding means for a primary that works, by the condition that it affects. */
const caveats: Readonly<Record<string, string>> = {
  FailoverReady: ', but a failover is at risk',
  PrimaryAsRequested: ', but should hand over',
};

/** Returns undefined if the group is healthy. The findings must be sorted as in status, without the expired ones. */
export function headlineOf(status: Source): Headline | undefined {
  const { currentPrimary: primary, transition } = status;
  const problems = problemsIn(status);
  const [worst] = problems;
  if (worst !== undefined && isOutage(worst)) {
    const obstacle = obstacleTo(worst, problems);
    if (obstacle !== undefined) return layOut([impactOf(worst, status)], obstacle, worst);
  }
  if (transition !== undefined) {
    const { kind, from, to } = transition;
    const message = `${kind}${from === undefined ? '' : ` from ${from}`} to ${to} in progress.`;
    const short = `${kind}InProgress`;
    // Ready has this finding only while nothing else blocks it.
    const trial = problems.find((one) => isProgress(one) && one.condition === 'Ready');
    const isSmooth = !problems.some((one) => stopsController(one) || isFailedProgram(one));
    if (trial !== undefined && primary === to && kind !== 'Failover' && isSmooth)
      return { ...layOut([message], trial), short };
    // Add what the change may be waiting for, but no past event and no obstacle to a later failover.
    const delay = problems
      .filter((one) => !isProgress(one) && !besideChange(one))
      .find((one) => !one.until && (one.condition !== 'FailoverReady' || stopsController(one)));
    return delay === undefined ? { message, short, details: [] } : layOut([message], delay);
  }
  if (worst === undefined) return undefined;
  if (isOutage(worst)) return layOut([impactOf(worst, status)], worst);
  const isAboutPrimary =
    worst.condition === 'PrimaryAvailable' ||
    hasMoved(worst.reason) ||
    worst.reason === Reason.RolloutInProgress;
  if (primary === undefined || isAboutPrimary || stopsController(worst)) return layOut([''], worst);
  // After a rollback, the requested node has to be fixed first. Before the window, no handover is due.
  const isNotDue = worst.reason === Reason.SwitchoverFailed || waitsForWindow(worst);
  const caveat = isNotDue ? undefined : caveats[worst.condition ?? ''];
  return layOut([`${primary} is primary${caveat ?? ''}.`, `${primary} is primary.`], worst);
}

/** The findings for the list below a headline. Those that it names come first, without the parts that it shows. */
export const findingsBelow = (
  findings: readonly ReportedFinding[],
  details: Headline['details'] = [],
): ReportedFinding[] => [
  ...details,
  ...findings.filter((one) => !details.some((named) => isSameFinding(one, named))),
];
