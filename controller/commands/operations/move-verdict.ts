import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import type { Status, TransitionRecord } from '../../../crd/status.ts';
import { conditionOf } from '../../../reconcilers/facts/condition-of.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { windowOpensAt } from '../../../reconcilers/facts/time/window-opening.ts';
import { switchoverWaits } from '../../../reconcilers/primary/guards.ts';
import { hasMoved, Reason } from '../../../reconcilers/reasons.ts';
import { describeChange } from '../../../reconcilers/report/change-lines.ts';
import { lacksWrites } from '../../../reconcilers/report/downtime/figures.ts';
import { waitsForPerson } from '../../../reconcilers/transition/failed-attempt.ts';

export type MoveVerdict =
  | { readonly kind: 'done'; readonly record?: TransitionRecord }
  /** The switchover failed. The old primary is back, which clears `failedAttempt.back`, and its programs started. */
  | {
      readonly kind: 'rolledBack';
      readonly reason: string;
      readonly message: string;
      /** When the controller tries again. Undefined if an operator must repeat the request. */
      readonly retryTime: string | undefined;
      /** The move back, if the roles had been swapped. */
      readonly record?: TransitionRecord;
    }
  /** The target is primary, but refuses writes. */
  | { readonly kind: 'failed'; readonly reason: string; readonly message: string }
  /** The controller has read the request and does not carry it out now. */
  | { readonly kind: 'refused'; readonly reason: string; readonly message: string }
  /** Another change moved the primary in the meantime. */
  | { readonly kind: 'superseded'; readonly reason: string; readonly message: string };

/**
 * Reads from status how the switchover to `to` ended; undefined while it runs. `before` is the status at the request.
 */
export function moveVerdict(before: Status, status: Status, to: string): MoveVerdict | undefined {
  if (status.transition !== undefined) return undefined;
  const { currentPrimary, lastRequestedPrimary, lastTransition, failedAttempt, history = [] } = status;
  // Count a transition that was already open at the request: the same switchover may have been requested before.
  const firstEpoch = before.transition?.epoch ?? (before.epoch ?? 0) + 1;
  const record =
    lastTransition !== undefined && lastTransition.epoch >= firstEpoch ? lastTransition : undefined;
  if (failedAttempt?.to === to && failedAttempt.time !== before.failedAttempt?.time) {
    const { reason, message } = failedAttempt;
    const retryTime = waitsForPerson(failedAttempt) ? undefined : failedAttempt.retryTime;
    const isRolledBack = failedAttempt.back === undefined && areUnitsStarted(status);
    return isRolledBack
      ? { kind: 'rolledBack', reason, message, retryTime, ...(record && { record }) }
      : undefined;
  }
  if (currentPrimary === to && lastRequestedPrimary === to)
    return refusedWrites(status) ?? { kind: 'done', ...(record && { record }) };
  const hadReachedTarget = history.some((change) => change.to === to && change.epoch >= firstEpoch);
  if (record !== undefined && record.to !== to && (lastRequestedPrimary === to || hadReachedTarget))
    return {
      kind: 'superseded',
      reason: record.cause,
      message: `Another change came first. ${describeChange(record).title}.`,
    };
  return refusalOf(before, status);
}

const writeRefusals: readonly string[] = [Reason.PrimaryDiskFailing, Reason.OutOfMemory];

function refusedWrites({ outage, findings = [] }: Status): MoveVerdict | undefined {
  const cause = findings.find(({ reason }) => writeRefusals.includes(reason));
  if (cause === undefined || !lacksWrites(outage)) return undefined;
  return { kind: 'failed', reason: cause.reason, message: cause.message };
}

/** Returns the refusal that the `PrimaryAsRequested` condition shows, once the controller has read the edited spec. */
function refusalOf(before: Status, status: Status): MoveVerdict | undefined {
  const asRequested = conditionOf(status, 'PrimaryAsRequested');
  // A failback edits no spec, and only the controller can refuse it over files.
  const isOverFiles = (one: Status): boolean =>
    conditionOf(one, 'PrimaryAsRequested')?.reason === Reason.FilesDiffer;
  const hasRead = (status.observedGeneration ?? 0) > (before.observedGeneration ?? 0);
  if (!hasRead && (isOverFiles(before) || !isOverFiles(status))) return undefined;
  const available = conditionOf(status, 'PrimaryAvailable');
  if (asRequested?.status !== 'False' || asRequested.reason.endsWith('InProgress')) return undefined;
  if (switchoverWaits.includes(asRequested.reason)) return undefined;
  // The controller has read the spec, but not yet the failback request that follows it.
  if (hasMoved(asRequested.reason)) return undefined;
  // While the state of the primary is unclear, nothing is refused yet.
  if (asRequested.reason === available?.reason) return undefined;
  const { reason, message } = asRequested;
  return { kind: 'refused', reason, message };
}

/** Returns the controller's message if a move waits for `switchover.window`, and that stays closed for `seconds`. */
export function longWindowWait(status: Status, spec: FailoverGroupSpec, seconds: number): string | undefined {
  const condition = conditionOf(status, 'PrimaryAsRequested');
  if (condition?.reason !== Reason.WaitingForWindow) return undefined;
  const now = Date.now();
  const opensAt = windowOpensAt(spec.switchover.window, { now, wall: agreedWall }) ?? now;
  return opensAt - now > seconds * 1000 ? condition.message : undefined;
}

/** True once a rollback has started the programs again. A program that is slow to stop delays that. */
function areUnitsStarted(status: Status): boolean {
  return conditionOf(status, 'UnitsPlaced')?.reason !== 'UnitsNotRunning';
}

/** Describes the progress of a move, or the reason why it waits. */
export function moveStep(status: Status, to: string): string | undefined {
  const { transition } = status;
  if (transition !== undefined) {
    // A move to newer code goes on, but not without a word.
    const files = status.findings?.find(({ reason }) => reason === Reason.FilesDiffer);
    const note = files === undefined ? '' : `. Note: ${files.message}`;
    if (status.currentPrimary === to)
      return `${to} is primary; checking that its programs keep running${note}`;
    const from = transition.from === undefined ? '' : ` from ${transition.from}`;
    return `${transition.kind.toLowerCase()}${from} to ${transition.to} started (epoch ${transition.epoch})${note}`;
  }
  const condition = conditionOf(status, 'PrimaryAsRequested');
  const pastReasons: readonly (string | undefined)[] = ['FailedOver', 'Restored', 'SwitchoverFailed'];
  const isWaiting = condition?.status === 'False' && !pastReasons.includes(condition.reason);
  return isWaiting ? `waiting: ${condition.message}` : undefined;
}
