import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import type { ServerView } from '../facts/observation.ts';

/** One node that might become primary, and the primary that it would replace. */
export interface Succession {
  readonly group: GroupFacts;
  readonly node: NodeFacts;
  readonly from: NodeFacts;
  /** True for a switchover, in which `from` is alive. False for a failover. */
  readonly planned: boolean;
  /** True if the switchover will wait for the node to catch up, so that its present lag is no obstacle. */
  readonly catchesUp?: boolean;
  readonly despiteDrain?: boolean;
}

/**
 * The input of the checks that decide whether a node has enough data to be promoted. A failed check returns a finding.
 */
export interface Candidacy extends Succession {
  readonly data: ServerView;
  /** True if the operator has run `accept-data-of` for this node. */
  readonly accepted: boolean;
  /** True if the old primary has restarted without data that its replicas still have. */
  readonly isStale: boolean;
  /** True if this node has the best data left after such a restart. It may then take over even in mid-sync. */
  readonly rescues: boolean;
}
