/** Separates what a person reads of an incident (cause, decision, result and repair) from its routine steps. */
import type { RecordedEvent } from '../../../crd/status/event-status.ts';
import { Reason } from '../../reasons.ts';

/** These are steps of our own work, or repeat what another event says. */
const steps: readonly string[] = [
  Reason.ActionDone,
  Reason.NodeFenced,
  Reason.BackupMade,
  Reason.SnapshotRedundant,
  Reason.FailedOver,
  Reason.CoolingDown,
  Reason.NodeStopping,
  Reason.UnitsStarting,
  Reason.NoReplica,
  Reason.PrimaryAlive,
  Reason.AsRequested,
  Reason.InSync,
  Reason.Placed,
  Reason.ProgramsAlive,
  Reason.WouldSucceed,
];

/** A group passes through these states while it recovers. At any other time, each is the cause of an incident. */
const stages: readonly string[] = [
  Reason.CandidateUnreachable,
  Reason.CandidateHostSilent,
  Reason.CandidateNotReplica,
  Reason.CandidateLinkDown,
  Reason.CandidateSyncing,
  Reason.CandidateNeverInSync,
  Reason.CandidateHistoryUnknown,
  Reason.CandidateStalenessUnknown,
  Reason.CandidateTooFarBehind,
  Reason.OldPrimaryHostSilent,
  Reason.PeerControllerMissing,
  Reason.SplitBrain,
  Reason.WaitingForLease,
  Reason.UnitsNotRunning,
];

const isFault = ({ reason, severity }: RecordedEvent): boolean =>
  severity === 'critical' || stages.includes(reason);

/** A recovery ends when the group is ready, or this long (ms) after the last fault that was shown. */
const recoveryMs = 180_000;

/**
 * Returns the events that are no routine steps. Each depends only on earlier ones of these, so trimming changes none.
 */
export function mainEvents(timeline: readonly RecordedEvent[]): RecordedEvent[] {
  let faultAt = Number.NEGATIVE_INFINITY;
  /** The findings that were shown and have not ended. */
  let open: RecordedEvent[] = [];
  let readyId = 0;
  return timeline.filter((event) => {
    const { id, time, kind, severity, reason, subject, ended } = event;
    const isRecovering = Math.abs(Date.parse(time) - faultAt) < recoveryMs;
    const isPassing = (one: RecordedEvent): boolean => isRecovering && stages.includes(one.reason);
    if (reason === Reason.FindingEnded) {
      // Without `ended`, all findings of the subject have ended.
      const over = open.filter((one) => one.subject === subject && (ended?.includes(one.reason) ?? true));
      open = open.filter((one) => !over.includes(one));
      // Converged reports the end of a fault, unless the group became ready in spite of it.
      // A stage's end is hidden like its start: `open` may hold an earlier one, whose end was trimmed.
      return over.some((one) => !isPassing(one) && (!isFault(one) || one.id < readyId));
    }
    if (steps.includes(reason) || isPassing(event)) return false;
    if (reason === Reason.Converged) [faultAt, readyId] = [Number.NEGATIVE_INFINITY, id];
    else if (isFault(event)) faultAt = Date.parse(time);
    if (kind === 'observed' && (severity !== 'info' || subject !== undefined))
      open = [...open.filter((one) => one.reason !== reason || one.subject !== subject), event];
    return true;
  });
}
