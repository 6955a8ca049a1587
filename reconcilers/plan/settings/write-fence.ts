/** Sets and lifts the write fence (docs/design/fencing.md#write-fencing). */

import type { Action, Effect, EffectOf } from '../../action.ts';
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
import { isWriteFenceUseful, shouldRefuseAlone } from '../../fencing/isolated-writes.ts';
import { hasWatchdog } from '../../fencing/lease.ts';
import { unreachedNode } from '../../fencing/replica-contact.ts';

type Group = Pick<GroupFacts, 'nodes' | 'spec' | 'drained'>;

/**
 * The wanted write fence. Set on a primary whose replica acknowledges, if a failover can make use of it
 * (isolated-writes.ts): once isolated, the primary refuses writes that would be lost. Off when its replicas are known to be
 * away. Also off on every replica, so that it accepts writes as soon as it is promoted.
 */
export function wantedFence(node: NodeFacts, primary: NodeFacts, canRefuse: boolean): string {
  if (node.primary === undefined) return fenceValues.off;
  // A second primary must not acknowledge any write until it is a replica, even if it has a replica itself.
  if (node.name !== primary.name)
    return isClosedSinceStart(node.primary) ? fenceValues.closedAtStart : fenceValues.closedByController;
  return canRefuse && shouldRefuseAlone(node, node.primary) ? fenceValues.fenced : fenceValues.off;
}

/** Whether a failover could use the primary's write fence. One whose replica is about to stop accepts writes alone first. */
export function canBeReplaced({ nodes, spec, drained }: Group, primary: NodeFacts): boolean {
  if (losesReplicaToResync({ nodes, spec }, primary)) return false;
  const unavailable = [...drained, ...nodes.filter(({ isLeaving }) => isLeaving)];
  return (
    !spec.paused &&
    isWriteFenceUseful(primary, spec) &&
    !areOthersDrained(spec.nodes, unavailable, primary.name)
  );
}

/**
 * Lets the primary accept writes alone, after its start, once its standby is lost or when no failover could follow. It is
 * an action of its own, because clients wait for it. A primary that the controller or its watchdog has closed is opened
 * with its other settings.
 */
export function liftWriteFence(group: Group, primary: NodeFacts): EffectOf<'applyConfig'> | undefined {
  const canRefuse = canBeReplaced(group, primary);
  const fence = fenceNamed(primary.primary?.config[fenceSetting]);
  const isFenced = fence === 'fenced' || fence === 'closedAtStart';
  if (!isFenced || wantedFence(primary, primary, canRefuse) !== fenceValues.off) return undefined;
  return { ...openToWrites(primary.name), ...(canRefuse ? { mayPass: true } : {}) };
}

/** Whether the fence refuses no write now, and no standby is about to stop. Its lift can then wait for the record. */
export function canLiftWait({ nodes }: Group, node: NodeFacts): boolean {
  if (node.primary?.config[fenceSetting] !== fenceValues.fenced) return false;
  return shouldRefuseAlone(node, node.primary) && !nodes.some(({ isLeaving }) => isLeaving);
}

/**
 * Whether the action could open a primary that is cut off together with this controller. Under BestEffort, the next leader
 * would promote beside it, and no watchdog would close it again. A write to the store shows that this side still leads.
 */
export function isRiskyLift(group: GroupFacts, action: Action): boolean {
  if (!opensToWrites(action) || group.spec.failover.fencing !== 'BestEffort') return false;
  const node = nodeOf(group, action.node);
  if (node.primary === undefined || hasWatchdog(node) || !canBeReplaced(group, node)) return false;
  return unreachedNode(othersThan(group.nodes, node)) !== undefined;
}

/**
 * An awake fence refuses writes as soon as the standby's link closes, before the controller can lift it. So it is
 * dormant for as long as the primary's watchdog can wake it.
 */
export function dormancyChange(node: NodeFacts, canRefuse: boolean): Effect[] {
  const { name, primary } = node;
  // safeguard: dormant-if-watched
  const maySleep = canRefuse && mayBeDormant(node);
  if (primary === undefined || isDormant(primary) === maySleep) return [];
  const settings = maySleep ? dormantFence : awakeFence;
  return [{ kind: 'applyConfig', node: name, settings, replicationLogin: false, isTransient: true }];
}

/**
 * Reopens nodes that the controller closed as second primaries, and that somebody else then made replicas. They
 * have to accept writes as soon as somebody promotes them, even while the primary is unreachable.
 */
export function openReplicas(nodes: readonly NodeFacts[]): Effect[] {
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
