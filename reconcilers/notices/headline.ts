/**
 * Picks a group's worst problem, its cause and one next step, for `status`, the web UI, alerts and
 * `kubectl get`.
 */
import type { ReportedFinding } from '../../crd/status/finding-status.ts';
import type { Status } from '../../crd/status.ts';
import { isLatent, isSameFinding, wholeGroup } from '../findings/reported.ts';
import { unreadyReasons } from '../primary/standby-readiness.ts';
import { type Advice, hasMoved, Reason } from '../reasons.ts';
import { abridged, mainClause, remedyEnding, sentencesOf, wordsIn } from './abridge.ts';
import { isDisruption } from './alerts.ts';

/** The most words in a headline, not counting its command. */
const maxHeadlineWords = 32;

export interface Headline extends Advice {
  /** The form for a table cell: the reasons that it names, with their subjects. */
  readonly short: string;
  /** The findings that it names, each with the part of its message that the headline leaves out. */
  readonly details: readonly ReportedFinding[];
}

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
const isProgress: Test = ({ reason, severity }) => severity === 'info' && reason.endsWith('InProgress');

/** A change of primary does not wait for these: they are its cause, its result, or concern a later move. */
const besideChange: Test = ({ reason }) =>
  reason === Reason.NodeDrained || hasMoved(reason) || unreadyReasons.includes(reason);

/** What counts as a problem, the worst first. Among equals, the order of the findings decides. */
const ranks: readonly Test[] = [
  (one) => isOutage(one) && one.condition === 'PrimaryAvailable',
  isOutage,
  stopsController,
  (one) => one.condition === 'Ready' || isDisruption(one),
  ({ reason }) => reason === Reason.ProgramsOverlapped,
  ({ condition, reason }) => condition === 'PrimaryAsRequested' && !hasMoved(reason),
  ({ severity }) => severity === 'critical',
  ({ condition }) => condition === 'FailoverReady',
  ({ severity }) => severity === 'warning',
  ({ reason }) => unreadyReasons.includes(reason),
  ({ condition }) => condition !== undefined,
];

/** Returns the problems, the worst first. A consequence is left out, since its cause has the advice. */
function problemsIn({ findings = [], conditions = [] }: Source): ReportedFinding[] {
  const isUnready = conditions.some(({ type, status }) => type === 'Ready' && status !== 'True');
  // An acknowledgement does not hide a pause, a node that may go off at any moment, or why the group is not
  // ready.
  const counts: Test = (one) =>
    one.acknowledged !== true ||
    stopsController(one) ||
    one.reason === Reason.PowerOffPending ||
    (isUnready && isDisruption({ ...one, acknowledged: false }));
  const causes = findings.filter((one) => one.cause === undefined && counts(one));
  return [...new Set(ranks.flatMap((test) => causes.filter(test)))];
}

/** Returns what keeps the controller from ending the outage `worst`. That finding has the next step. */
function obstacleTo(
  worst: ReportedFinding,
  problems: readonly ReportedFinding[],
): ReportedFinding | undefined {
  const idle = problems.find(stopsController);
  if (idle !== undefined || worst.condition !== 'PrimaryAvailable') return idle;
  const blocked = problems.findLast((one) => one !== worst && one.condition === 'PrimaryAvailable');
  if (blocked?.reason !== Reason.NoEligibleCandidate || sentencesOf(blocked).length > 1) return blocked;
  // This says only that no node can take over. The standby's own finding says why.
  return (
    problems.find((one) => one.condition === 'FailoverReady' && one.subject !== worst.subject) ?? blocked
  );
}

type Source = Pick<Status, 'currentPrimary' | 'transition' | 'conditions'> & {
  readonly findings?: readonly ReportedFinding[] | undefined;
};

/** What a finding means for a primary that works, by the condition that it affects. */
const caveats: Readonly<Record<string, string>> = {
  FailoverReady: ', but a failover is at risk',
  PrimaryAsRequested: ', but should hand over',
};

/**
 * Returns undefined if the group is healthy. The findings must be sorted as in status, without the expired
 * ones.
 */
export function headlineOf(status: Source): Headline | undefined {
  const { currentPrimary: primary, transition } = status;
  const problems = problemsIn(status);
  const [worst] = problems;
  if (worst !== undefined && isOutage(worst)) {
    const obstacle = obstacleTo(worst, problems);
    const fault = mainClause(sentencesOf(worst)[0] ?? '');
    if (obstacle !== undefined && wordsIn(fault) <= maxHeadlineWords / 2)
      return compose(fault, obstacle, worst);
  }
  if (transition !== undefined) {
    const { kind, from, to } = transition;
    const message = `${kind}${from === undefined ? '' : ` from ${from}`} to ${to} in progress.`;
    const short = `${kind}InProgress`;
    // Ready has this finding only while nothing else blocks it.
    const trial = problems.find((one) => isProgress(one) && one.condition === 'Ready');
    if (trial !== undefined && primary === to && kind !== 'Failover' && !problems.some(stopsController))
      return { ...compose(message, trial), short };
    // Add what the change may be waiting for, but no past event and no obstacle to a later failover.
    const delay = problems
      .filter((one) => !isProgress(one) && !besideChange(one))
      .find((one) => !one.until && (one.condition !== 'FailoverReady' || stopsController(one)));
    return delay === undefined ? { message, short, details: [] } : compose(message, delay);
  }
  if (worst === undefined) return undefined;
  const isAboutPrimary = worst.condition === 'PrimaryAvailable' || hasMoved(worst.reason);
  if (primary === undefined || isAboutPrimary || stopsController(worst) || isOutage(worst))
    return compose('', worst);
  return compose(`${primary} is primary${caveats[worst.condition ?? ''] ?? ''}.`, worst);
}

/** Joins `lead` and the short form of `finding`. `fault` is the finding that `lead` comes from, if any. */
function compose(lead: string, finding: ReportedFinding, fault?: ReportedFinding): Headline {
  const parts = [lead, ...abridged(finding, maxHeadlineWords - (lead === '' ? 0 : wordsIn(lead)))];
  const message = parts
    .join(' ')
    .replaceAll(/:\n\s*/g, ': ')
    .trim();
  const remedy = remedyEnding(message, finding);
  const named = fault === undefined ? [finding] : [fault, finding];
  const restOf = (one: ReportedFinding): string =>
    sentencesOf(one)
      .filter((sentence) => parts.includes(sentence))
      .reduce((rest, shown) => rest.replace(`${shown} `, shown).replace(shown, ''), one.message)
      .replaceAll(/ *\n+/g, '\n')
      .trim();
  return {
    message,
    ...(remedy && { remedies: [remedy] }),
    short: named
      .map(({ reason, subject }) => (subject === wholeGroup ? reason : `${reason}(${subject})`))
      .join(','),
    details: named.map((one) => ({ ...one, message: restOf(one) })),
  };
}

/**
 * The findings for the list below a headline. Those that it names come first, without the sentences that it
 * shows.
 */
export const findingsBelow = (
  findings: readonly ReportedFinding[],
  details: Headline['details'] = [],
): ReportedFinding[] => [
  ...details,
  ...findings.filter((one) => !details.some((named) => isSameFinding(one, named))),
];
