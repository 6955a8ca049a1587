/**
 * Sets and lifts the write fence: `min-replicas-to-write`, with which an isolated primary refuses the writes
 * that a failover would lose (docs/design/fencing.md#write-fencing). The `closed…` values are so high that
 * all writes are refused.
 */

import type { Action, Effect, EffectOf } from '../../action.ts';
import { hasLostWaker } from '../../facts/clients/admits-nobody.ts';
import {
  awakeFence,
  dormantFence,
  fenceNamed,
  fenceOff,
  fenceSetting,
  fenceValues,
  isClosedSinceStart,
  isClosedToWrites,
  isDormant,
} from '../../facts/closed-to-writes.ts';
import { nodeOf } from '../../facts/derive.ts';
import { areOthersDrained } from '../../facts/drained-nodes.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../../facts/group-facts.ts';
import { mayBeDormant } from '../../facts/last-seen.ts';
import { losesReplicaToResync } from '../../facts/replication/full-resync.ts';
import { pastInstantOf } from '../../facts/time/wall-clock.ts';
import { isWriteFenceUseful, shouldRefuseAlone } from '../../fencing/isolated-writes.ts';
import { hasProvenLease } from '../../fencing/lease.ts';
import { bestEffortMissingNode } from '../../fencing/replica-contact.ts';
import { losesReplicaToMove } from '../pinned-links.ts';

/** Returns the `min-replicas-to-write` that `node` should have. */
export function wantedFence(node: NodeFacts, primary: NodeFacts, isReplaceable: boolean): string {
  // A replica has no fence, so that it accepts writes as soon as it is promoted.
  if (node.primary === undefined) return fenceValues.off;
  // A second primary must not acknowledge any write until it is a replica, even if it has a replica itself.
  if (node.name !== primary.name)
    return isClosedSinceStart(node.primary) ? fenceValues.closedAtStart : fenceValues.closedByController;
  // Fence the primary if a failover is possible, unless its replicas are known to be away (isolated-writes.ts).
  return isReplaceable && shouldRefuseAlone(node, node.primary) ? fenceValues.fenced : fenceValues.off;
}

/** True if a standby could take over, so the write fence is of use. A node that is drained or about to stop cannot. */
export function canBeReplaced(group: GroupFacts, primary: NodeFacts): boolean {
  const { nodes, spec, drained } = group;
  if (losesReplicaToResync(group, primary) || losesReplicaToMove(group, primary)) return false;
  const leaving = nodes.filter((node) => node.isLeaving && !isHeldForFirstAof(group, primary, node));
  const unavailable = [...drained, ...leaving];
  return (
    !spec.paused &&
    isWriteFenceUseful(primary, spec) &&
    !areOthersDrained(spec.nodes, unavailable, primary.name)
  );
}

/** A pod's stop hook gives up after 60 s, and the fence must be off by then. */
const maxHoldMs = 40_000;

/**
 * A pod does not stop while its primary has the fence. It is held until the primary has saved its first AOF, which a
 * chart upgrade begins at just that time. Otherwise a crash would lose what the primary has accepted alone.
 */
function isHeldForFirstAof(
  group: GroupFacts,
  primary: NodeFacts,
  { host, replica, memory }: NodeFacts,
): boolean {
  if (group.now - (memory.leavingSince ?? group.now) >= maxHoldMs) return false;
  if (host.state !== 'none' || replica?.link !== 'up') return false;
  // A pod that has been released may leave at any moment, so the fence does not return for it.
  if (primary.primary?.config[fenceSetting] !== fenceValues.fenced) return false;
  const record = group.status.internal?.firstAofs?.find(({ node }) => node === primary.name);
  if (record === undefined)
    return group.spec.redis.config.appendonly === 'yes' && primary.data?.config.appendonly === 'no';
  const { since, failures } = record;
  return (
    failures === undefined && (since === undefined || group.now - pastInstantOf(group, since) < maxHoldMs)
  );
}

/** Plans to turn the fence off if it is no longer wanted. This is a separate action, because clients wait for it. */
export function liftWriteFence(group: GroupFacts, primary: NodeFacts): EffectOf<'applyConfig'> | undefined {
  const isReplaceable = canBeReplaced(group, primary);
  const fence = fenceNamed(primary.primary?.config[fenceSetting]);
  // If the controller or the watchdog has closed the primary, `configActions` reopens it with its other settings.
  const isFenced = fence === 'fenced' || fence === 'closedAtStart';
  if (!isFenced || wantedFence(primary, primary, isReplaceable) !== fenceValues.off) return undefined;
  // If a standby could take over, the fence may return in a moment, so `mayPass` postpones the CONFIG REWRITE.
  return { ...openToWrites(primary.name), ...(isReplaceable ? { mayPass: true } : {}) };
}

/** True if the lift can wait until status is written: the fence refuses no write now, and no node is about to stop. */
export function canLiftWait({ nodes }: GroupFacts, node: NodeFacts): boolean {
  // This one must wait. The next controller gets no connection, and would restart a Redis that it takes to be fenced.
  if (hasLostWaker(node)) return true;
  if (node.primary?.config[fenceSetting] !== fenceValues.fenced) return false;
  return shouldRefuseAlone(node, node.primary) && !nodes.some(({ isLeaving }) => isLeaving);
}

/**
 * True if the action could unfence a primary that is cut off together with this controller. Under BestEffort the next
 * leader would promote another node, with no watchdog to close this one. A status write must first prove that we lead.
 */
export function isRiskyLift(group: GroupFacts, action: Action): boolean {
  if (!opensToWrites(action) || group.spec.failover.fencing !== 'BestEffort') return false;
  const node = nodeOf(group, action.node);
  if (node.primary === undefined || hasProvenLease(node) || !canBeReplaced(group, node)) return false;
  return bestEffortMissingNode(othersThan(group.nodes, node)) !== undefined;
}

/**
 * Makes the fence dormant (`min-replicas-max-lag 0`: Redis ignores it) if the watchdog can wake it, and
 * otherwise awake.
 */
export function dormancyChange(node: NodeFacts, isReplaceable: boolean): Effect[] {
  const { name, primary } = node;
  // An active fence would refuse writes as soon as the standby's link closes, before the controller can lift it.
  // safeguard: dormant-if-watched
  const maySleep = isReplaceable && mayBeDormant(node);
  if (primary === undefined || isDormant(primary) === maySleep) return [];
  const settings = maySleep ? dormantFence : awakeFence;
  return [{ kind: 'applyConfig', node: name, settings, replicationLogin: false, isTransient: true }];
}

/**
 * Turns the fence off on nodes that the controller closed as second primaries, and that somebody then made replicas.
 */
export function openReplicas(nodes: readonly NodeFacts[]): Effect[] {
  // They must accept writes as soon as somebody promotes them, even while the primary is unreachable.
  return nodes
    .filter(({ replica }) => replica !== undefined && isClosedToWrites(replica))
    .map(({ name }) => openToWrites(name));
}

export const openToWrites = (node: string): EffectOf<'applyConfig'> => ({
  kind: 'applyConfig',
  node,
  settings: fenceOff,
  replicationLogin: false,
});

/** Whether the action may let a primary accept writes that no replica acknowledges, even if its outcome is unknown. */
export function opensToWrites(action: Action): action is EffectOf<'applyConfig'> {
  return action.kind === 'applyConfig' && action.settings[fenceSetting] === fenceValues.off;
}
