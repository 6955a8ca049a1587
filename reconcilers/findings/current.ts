import type { ReportedFinding } from '../../crd/finding-status.ts';
import type { Status } from '../../crd/status.ts';
import { say } from '../facts/advice.ts';
import { type Advice, Reason } from '../reasons.ts';
import { inOrder } from './reported.ts';

/** The expiry of a past event is not worth a status write, so readers of the record filter. */
export const recordedFindings = ({ findings = [] }: Status, now: number): ReportedFinding[] =>
  findings.filter(({ until }) => until === undefined || Date.parse(until) > now);

/** A command would judge its own machine instead of the controller's. */
const ofControllerHost: readonly string[] = [Reason.ControllerBesidePrimary, Reason.ControllerBesideStandby];

/**
 * The running controller's list, plus what a newer probe adds. Without the controller's memory, a probe may give the same
 * fault another reason.
 */
export function withProbed(
  recorded: readonly ReportedFinding[],
  probed: readonly ReportedFinding[],
): ReportedFinding[] {
  const isKnown = ({ reason, subject, condition, severity }: ReportedFinding): boolean =>
    ofControllerHost.includes(reason) ||
    (severity === 'critical' &&
      recorded.some((one) => one.condition === condition && one.subject === subject));
  return inOrder([...recorded, ...probed.filter((one) => !isKnown(one))]);
}

type Reasoned = Advice & { readonly reason: string };

/** What is wrong with the primary and why no node takes over, unless the second already says both. */
export const withCause = (fault: Reasoned, blocked: Reasoned): Advice =>
  blocked.reason === fault.reason || blocked.reason === Reason.NoEligibleCandidate
    ? blocked
    : say`${fault} ${blocked}`;
