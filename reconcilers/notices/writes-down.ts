/** Says whether writes are down. The headline and the title of an alert both ask here, so they cannot disagree. */
import type { ReportedFinding } from '../../crd/status/finding-status.ts';
import { Reason } from '../reasons.ts';

/** With these, the controller knows that Redis on the primary accepts no writes. */
const provenReasons: readonly string[] = [
  Reason.PrimaryProcessDead,
  Reason.PrimaryStopped,
  Reason.PrimaryHung,
  Reason.PrimaryDemoted,
  Reason.PrimaryLoading,
  Reason.PrimaryBlocked,
];

/** With these, it cannot tell whether clients still write. A machine that seems down may only be cut off. */
const doubtfulReasons: readonly string[] = [
  Reason.PrimaryHostDown,
  Reason.PrimaryNotAnswering,
  Reason.PrimaryUnreachable,
  Reason.PrimaryUnusable,
  Reason.PrimaryUnverified,
  Reason.PrimaryRestartedStale,
  Reason.PrimaryPortClosed,
  Reason.NoEligibleCandidate,
  Reason.NoPrimaryKnown,
];

const refusalReasons: readonly string[] = [Reason.PrimaryRefusesWrites, Reason.WritesPaused];

/** Whether the finding says how the primary has failed, and not what keeps another node from taking over. */
export const isPrimaryFailure = ({ condition, reason }: ReportedFinding): boolean =>
  condition === 'PrimaryAvailable' && (provenReasons.includes(reason) || reason === Reason.PrimaryHostDown);

/** True if the node with the fault accepts no writes, and there is no second primary that may. */
const isSeenRefusing = (fault: ReportedFinding, others: readonly ReportedFinding[]): boolean =>
  others.some(({ reason, subject }) => refusalReasons.includes(reason) && subject === fault.subject) &&
  !others.some(({ reason }) => reason === Reason.SplitBrain);

/** What `fault` means for writes, given the `others` beside it. Undefined: it says nothing about them. */
export function areWritesDown(
  fault: ReportedFinding,
  others: readonly ReportedFinding[],
): 'yes' | 'maybe' | undefined {
  if (fault.condition !== 'PrimaryAvailable') return undefined;
  const isIsolated = [fault, ...others].some(({ reason }) => reason === Reason.PrimaryIsolated);
  if (isIsolated) return 'maybe';
  if (doubtfulReasons.includes(fault.reason)) return isSeenRefusing(fault, others) ? 'yes' : 'maybe';
  return provenReasons.includes(fault.reason) ? 'yes' : undefined;
}
