import type { Status } from '../../crd/status.ts';
import type { Effect } from '../action.ts';
import type { Repair } from '../facts/repairs.ts';
import type { Finding } from '../reasons.ts';

/** The fewest actions from the observed state to the wanted one, in order, and what blocks the others. */
export interface Plan {
  readonly actions: readonly Effect[];
  /** The first action, if it lifts the primary's `min-replicas-to-write` and cannot wait for the status write. */
  readonly lift?: Effect;
  /** The status that begins a change of primary. It is stored before the first action runs. */
  readonly opened?: Status;
  /** Why the plan does not reach the whole wanted state. */
  readonly blocked?: Finding;
  readonly unitsBlocked?: Finding;
  /** Why a node is not made a replica yet, by its name. */
  readonly notFollowing?: Readonly<Record<string, Finding>>;
  /** What the actions repair. Status records each attempt before it is made. */
  readonly repairs?: readonly Repair[];
  readonly retryInMs?: number;
}
