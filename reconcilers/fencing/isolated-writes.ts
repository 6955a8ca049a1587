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
 * Whether refusing writes in isolation helps, because another node could then be promoted: the primary's watchdog shows when
 * it refuses writes, a fence can switch it off, or the operator chose BestEffort. Otherwise a refusal saves nothing, and a
 * healthy primary would stop accepting writes when its standby and the controller die together.
 */
export function isWriteFenceUseful(
  node: Pick<NodeFacts, 'spec' | 'powerFence'>,
  spec: FailoverGroupSpec,
): boolean {
  const hasWatchdog = node.spec?.ssh !== undefined && leaseSecondsOf(spec) > 0;
  return hasWatchdog || isFenceInUse(node) || spec.failover.fencing === 'BestEffort';
}

/**
 * Whether the primary should refuse writes when no replica acknowledges them, where that helps at all (`isWriteFenceUseful`). If
 * its standby stalls, this turns false before Redis would refuse writes, and true again only when the standby has been
 * steady for a while.
 */
export function shouldRefuseAlone(node: NodeFacts, view: PrimaryView): boolean {
  if (!isAcknowledged(view)) return false;
  return hasWriteFence(view) || node.memory.quietAt === undefined;
}

/** Whether the primary has a write fence and no standby in sync. Its clients then wait for the lift, or soon will. */
export const awaitsLift = ({ primaryLastSeen, currentPrimary, nodes = [] }: Status): boolean =>
  primaryLastSeen?.refusesAlone === true &&
  nodes.every((node) => (node.name === currentPrimary ? node.reachable : !(node.reachable && node.inSync)));

function isAcknowledged(view: PrimaryView): boolean {
  const allowedLag = hasWriteFence(view) ? maxLagSeconds - 1 : 1;
  return view.replicas.some(
    ({ state, lagSeconds }) => state === 'online' && lagSeconds >= 0 && lagSeconds <= allowedLag,
  );
}

/**
 * When (ms) a primary that refuses writes alone last had no acknowledgement. undefined once a replica has been steady since.
 * Also undefined for a new primary, which depends on its first replica at once.
 */
export function lastUnackedAt({ data, primary, memory }: NodeFacts, now: number): number | undefined {
  const { quietAt } = memory;
  if (data === undefined) return quietAt;
  if (primary === undefined) return undefined;
  if (!isAcknowledged(primary)) return hasWriteFence(primary) || quietAt !== undefined ? now : undefined;
  return quietAt === undefined || now - quietAt >= steadyMs ? undefined : quietAt;
}
