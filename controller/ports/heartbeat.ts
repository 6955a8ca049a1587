import type { FailoverGroup, UnitSpec } from '../../crd/failover-group.ts';
import type { GroupNode } from './group-nodes.ts';
import type { Liveness } from './liveness.ts';
import type { Reply } from './redis-node.ts';

/** Asks the source of a unit's heartbeat. Never rejects, and takes a limited time. */
export type ReadHeartbeat = (
  group: FailoverGroup,
  unit: UnitSpec,
  primary: GroupNode,
) => Promise<Reply<Liveness>>;
