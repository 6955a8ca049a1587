import type { NodeAtEpoch } from '../../crd/annotations.ts';
import type { FailoverGroupSpec } from '../../crd/failover-group.ts';
import type { DrillRequest } from '../../crd/requests/drill-request.ts';
import type { PasswordRequest } from '../../crd/requests/password-request.ts';
import type { RestoreRequest } from '../../crd/requests/restore-request.ts';
import type { TimedRequest } from '../../crd/requests/timed-request.ts';
import type { Status } from '../../crd/status.ts';
import type { Finding } from '../reasons.ts';
import type { Memory } from './memory.ts';
import type { Observation } from './observation.ts';
import type { Wall } from './time/wall-clock.ts';

/** What an operator overrules by annotations, already parsed. */
export interface Overrides {
  readonly failbackEpoch?: number;
  /** These two statements about a node count only for the epoch that they name. */
  readonly confirmedFenced?: NodeAtEpoch;
  readonly acceptDataOf?: NodeAtEpoch;
  /** The ID of a mark that the group is to take as its own. */
  readonly acceptedMark?: string;
  /** When (ms) single keys were last restored. */
  readonly keysRestoredAt?: number;
  /** Units that an operator keeps stopped, and until when (ms); absent: until they are released. */
  readonly holds?: readonly { readonly unit: string; readonly until?: number }[];
  readonly drill?: DrillRequest;
  /** The start time of the password rotation whose previous password an operator wants revoked. */
  readonly endFormerOf?: string;
  readonly newPassword?: PasswordRequest;
  readonly restore?: RestoreRequest;
  readonly rollout?: TimedRequest;
  /** Nodes that an operator wants to switch off, and until when (ms). */
  readonly drains?: readonly { readonly node: string; readonly until?: number }[];
}

/** Everything that one pass decides on. `now` is in ms, on a clock that never steps; nothing else is read. */
export interface Situation {
  readonly spec: FailoverGroupSpec;
  readonly generation: number;
  readonly overrides: Overrides;
  readonly status: Status;
  readonly observation: Observation;
  readonly memory: Memory;
  readonly now: number;
  readonly wall: Wall;
  /** Why a newer document is not used and this older one still is. */
  readonly problem?: Finding;
  /** How a command names this group: `--file /etc/group.yaml`. Absent: it finds the group by itself. */
  readonly commandOptions?: readonly string[];
  /** A CLI command probes while no controller is running, so messages must not promise any action. */
  readonly isUnattended?: boolean;
  /** This controller leads by an election, so another one takes over if it loses the store. */
  readonly isElected?: boolean;
}

export function epochOf(status: Status): number {
  return status.epoch ?? 0;
}

/** Whether an override still counts: it names the present epoch, or one since the open change of primary began. */
export function isCurrentOverride(status: Status, epoch: number): boolean {
  const present = epochOf(status);
  return epoch <= present && epoch >= (status.transition?.fromEpoch ?? present);
}

/** The present epoch, or the one before it if only a question about snapshots beside `primary` has begun it. */
export function epochBeforeQuestion(status: Status, primary: string): number {
  const question = status.internal?.snapshotQuestion;
  return question?.primary === primary && question.epoch === epochOf(status)
    ? question.fromEpoch
    : epochOf(status);
}

/** Whether an operator has accepted the data of this node, and that still counts. */
export function isDataAccepted(
  { overrides, status }: Pick<Situation, 'overrides' | 'status'>,
  node: string,
): boolean {
  if (overrides.acceptDataOf?.node !== node) return false;
  const { epoch } = overrides.acceptDataOf;
  // A later question does not take back the choice of this node.
  const isBeforeQuestion = epoch >= epochBeforeQuestion(status, node) && epoch < epochOf(status);
  return isBeforeQuestion || isCurrentOverride(status, epoch);
}
