import type { FailoverGroup, UnitSpec } from '../../crd/failover-group.ts';
import type { GroupNode } from './group-nodes.ts';
import type { Liveness } from './liveness.ts';
import type { Reply } from './redis-node.ts';

/** Reads a unit's last heartbeat from its source. Never rejects, and has a timeout. */
export type ReadHeartbeat = (
  group: FailoverGroup,
  unit: UnitSpec,
  primary: GroupNode,
) => Promise<Reply<Liveness>>;
