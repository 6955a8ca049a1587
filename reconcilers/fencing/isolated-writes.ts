/** Decides when a primary has its write fence: `min-replicas-to-write`, which makes it refuse writes in isolation. */
import type { FailoverGroupSpec } from '../../crd/failover-group.ts';
import { leaseSecondsOf } from '../../crd/spec/policy-spec.ts';
import type { Status } from '../../crd/status.ts';
import { hasWriteFence, maxLagSeconds } from '../facts/closed-to-writes.ts';
import type { NodeFacts } from '../facts/group-facts.ts';
import type { PrimaryView } from '../facts/observation.ts';
import { isFenceInUse } from '../facts/power-fence.ts';

/** After a stall, a standby must acknowledge for this long (ms) before the primary depends on it again. */
const steadyMs = 10_000;

/**
 * True if another node could be promoted while this primary is isolated: its watchdog proves when it refuses
 * writes, a power fence can switch it off, or `fencing` is BestEffort. Otherwise the write fence saves
 * nothing, and a healthy primary would refuse writes when its standby and the controller die together.
 */
export function isWriteFenceUseful(node: NodeFacts, spec: FailoverGroupSpec): boolean {
  const hasWatchdog = node.spec?.ssh !== undefined && leaseSecondsOf(spec) > 0;
  return hasWatchdog || isFenceInUse(node) || spec.failover.fencing === 'BestEffort';
}

/**
 * True if a useful write fence should be on now. If the standby stalls, this turns false before Redis refuses writes.
 */
export function shouldRefuseAlone(node: NodeFacts, view: PrimaryView): boolean {
  if (!hasAckingReplica(view)) return false;
  // After a stall, the fence returns only once the standby has been steady for a while, which clears `quietAt`.
  return hasWriteFence(view) || node.memory.quietAt === undefined;
}

/**
 * True if the primary has a write fence and no standby in sync. Its clients then wait for its removal, or soon will.
 */
export const awaitsLift = ({ primaryLastSeen, currentPrimary, nodes = [] }: Status): boolean =>
  primaryLastSeen?.refusesAlone === true &&
  nodes.every((node) => (node.name === currentPrimary ? node.reachable : !(node.reachable && node.inSync)));

export function hasAckingReplica(view: PrimaryView): boolean {
  const maxAckAgeSeconds = hasWriteFence(view) ? maxLagSeconds - 1 : 1;
  return view.replicas.some(
    ({ state, lagSeconds }) => state === 'online' && lagSeconds >= 0 && lagSeconds <= maxAckAgeSeconds,
  );
}

/** Returns `memory.quietAt`: when (ms) a write-fenced primary last had no acknowledgement. Cleared after `steadyMs`. */
export function lastUnackedAt({ data, primary, memory }: NodeFacts, now: number): number | undefined {
  const { quietAt } = memory;
  if (data === undefined) return quietAt;
  if (primary === undefined) return undefined;
  // A new primary gets no `quietAt`, so its first replica turns the write fence on at once.
  if (!hasAckingReplica(primary)) return hasWriteFence(primary) || quietAt !== undefined ? now : undefined;
  return quietAt === undefined || now - quietAt >= steadyMs ? undefined : quietAt;
}
