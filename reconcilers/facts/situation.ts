import type { NodeAtEpoch } from '../../crd/annotations.ts';
import type { FailoverGroupSpec } from '../../crd/failover-group.ts';
import type { DrillRequest } from '../../crd/requests/drill-request.ts';
import type { PasswordRequest } from '../../crd/requests/password-request.ts';
import type { RestoreRequest } from '../../crd/requests/restore-request.ts';
import type { TimedRequest } from '../../crd/requests/timed-request.ts';
import type { Outage } from '../../crd/status/outage-status.ts';
import type { Status } from '../../crd/status.ts';
import type { Finding } from '../reasons.ts';
import type { Memory } from './memory.ts';
import type { Observation } from './observation.ts';
import type { Clocks } from './time/wall-clock.ts';

/** An operator's requests, parsed from the group's annotations. CLI commands write most of them. */
export interface Overrides {
  /** Requests a switchover back to `spec.primary`. The value is the epoch at the time of the request. */
  readonly failbackEpoch?: number;
  /**
   * From `confirm-off` (this node is off) and `accept-data-of` (keep its data). Each counts only for the
   * epoch it names.
   */
  readonly confirmedFenced?: NodeAtEpoch;
  readonly acceptDataOf?: NodeAtEpoch;
  /** A group ID that the servers already carry in `masterauth`, and that the group is to adopt. */
  readonly acceptedMark?: string;
  /** When (ms) single keys were last restored. */
  readonly keysRestoredAt?: number;
  /** When (ms) an operator asked for a move with `--force`. */
  readonly forcedAt?: number;
  /** Units that an operator keeps stopped, and until when (ms); absent: until they are released. */
  readonly holds?: readonly { readonly unit: string; readonly until?: number }[];
  readonly drill?: DrillRequest;
  /** The start time of the password rotation whose previous password an operator wants revoked. */
  readonly endFormerOf?: string;
  readonly newPassword?: PasswordRequest;
  readonly restore?: RestoreRequest;
  readonly rollout?: TimedRequest;
  /** The nodes that an operator has drained for maintenance, and until when (ms). */
  readonly drains?: readonly { readonly node: string; readonly until?: number }[];
}

/**
 * The whole input of `reconcile` for one pass. `now` is in ms on a monotonic clock; `wall` relates it to the
 * wall clock.
 */
export interface Situation extends Clocks {
  readonly spec: FailoverGroupSpec;
  readonly generation: number;
  readonly overrides: Overrides;
  readonly status: Status;
  readonly observation: Observation;
  readonly memory: Memory;
  /** Why the latest edit of the group was rejected, so that `spec` is the last accepted one. */
  readonly problem?: Finding;
  /**
   * The CLI options that select this group in suggested commands: `--file /etc/group.yaml`. Absent: none are needed.
   */
  readonly commandOptions?: readonly string[];
  /** A CLI command probes while no controller is running, so messages must not promise any action. */
  readonly isUnattended?: boolean;
  /** This controller leads by an election, so another one takes over if it loses the store. */
  readonly isElected?: boolean;
}

/** Returns the group's epoch: a counter that rises with each change of primary, and so invalidates older commands. */
export function epochOf(status: Status): number {
  return status.epoch ?? 0;
}

/** True if an override is still valid: it names the current epoch, or one since the ongoing change of primary began. */
export function isCurrentOverride(status: Status, epoch: number): boolean {
  const present = epochOf(status);
  return epoch <= present && epoch >= (status.transition?.fromEpoch ?? present);
}

/**
 * A `snapshotQuestion` asks the operator to keep the data of `primary`, and give up data that cannot be
 * preserved. Asking may raise the epoch, so that no older `accept-data-of` answers it. Returns the epoch
 * before that, or else the current one.
 */
export function epochBeforeQuestion(status: Status, primary: string): number {
  const question = status.internal?.snapshotQuestion;
  return question?.primary === primary && question.epoch === epochOf(status)
    ? question.fromEpoch
    : epochOf(status);
}

/** True if an operator has run `accept-data-of` for this node, and its epoch is still valid. */
export function isDataAccepted(
  { overrides, status }: Pick<Situation, 'overrides' | 'status'>,
  node: string,
): boolean {
  if (overrides.acceptDataOf?.node !== node) return false;
  const { epoch } = overrides.acceptDataOf;
  // A `snapshotQuestion` raises the epoch to get a new answer. That must not cancel the earlier choice of this node.
  const isBeforeQuestion = epoch >= epochBeforeQuestion(status, node) && epoch < epochOf(status);
  return isBeforeQuestion || isCurrentOverride(status, epoch);
}

/** The outage that lasts. Status also keeps the last one that has ended. */
export const openOutage = ({ outage }: Status): Outage | undefined =>
  outage?.endTime === undefined ? outage : undefined;
