import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import type { Status } from '../../../../crd/status.ts';
import type { Memory } from '../../../../reconcilers/facts/memory.ts';
import type { Observation } from '../../../../reconcilers/facts/observation.ts';
import type { Overrides } from '../../../../reconcilers/facts/situation.ts';
import type { Wall } from '../../../../reconcilers/facts/time/wall-clock.ts';
import type { GroupNode } from '../../../ports/group-nodes.ts';
import type { ActionEvent } from '../carry-out.ts';

/** What a pass knows once it has probed the nodes. */
export interface PassContext {
  readonly group: FailoverGroup;
  readonly status: Status;
  readonly nodes: ReadonlyMap<string, GroupNode>;
  /** The result of this pass's probe. */
  readonly seen: Observation;
  /** As the previous pass left it. */
  readonly memory: Memory;
  readonly overrides: Overrides;
  readonly wall: Wall;
}

export type Reports = Omit<Observation, 'nodes'>;

/**
 * One kind of background work of a group. A pass never waits for it, so that slow work cannot delay a
 * failover: one pass starts a `Job`, and a later pass gets its result.
 */
export interface Poller {
  /** Starts the jobs that are due, and returns the results so far. No two pollers report the same field. */
  take(pass: PassContext): Reports;
  /** Called with the memory that the planner returned, before the pass acts. */
  noteDecision?(memory: Memory, group: FailoverGroup): void;
  /** Called as each action ends, for work that must not wait for the next pass. */
  noteAction?(event: ActionEvent, pass: Pick<PassContext, 'group' | 'nodes'>): void;
}

/** Polls in the order given, and merges the reports. */
export const takeReports = (pollers: readonly Poller[], pass: PassContext): Reports =>
  Object.assign({}, ...pollers.map((poller) => poller.take(pass)));
