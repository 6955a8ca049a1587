/** Detects a primary that has restarted with less data than a replica, before that replica resyncs and loses it too. */

import type { Fault } from '../../crd/status/internal-status.ts';
import type { Status } from '../../crd/status.ts';
import { refusesAlone } from '../facts/closed-to-writes.ts';
import { nodeOf } from '../facts/derive.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { faultOn } from '../facts/internal.ts';
import { pastOf } from '../facts/last-seen.ts';
import type { PrimaryView, ServerView } from '../facts/observation.ts';
import { isStartPending } from '../facts/replication/node-journal.ts';
import { admittedBy, cannotAdmit, isGuarded } from '../facts/replication/resync-guard.ts';
import { isDataAccepted } from '../facts/situation.ts';
import { observedMs } from '../facts/time/observed-time.ts';
import { hasBranchedOff, hasOnlyItsDisk } from '../lineage/history.ts';
import { hasMoreKeys, holdsLostData, outranksSource } from '../lineage/ranking.ts';
import { type Advice, Reason } from '../reasons.ts';
import { waitForStandby } from './awaited-standby.ts';

/**
 * True if the server was a replica of the recorded primary `name` and has been promoted, as its replication IDs show.
 */
export const branchedOff = (status: Status, view: ServerView, name: string): boolean =>
  status.currentPrimary === name && hasBranchedOff(view, status.primaryReplicationId);

/** True if the primary, or the target of a change, restarted with less data than one of its replicas still has. */
export function isStale(group: GroupFacts, node: NodeFacts): boolean {
  const { name, primary } = node;
  const { status } = group;
  const isCurrent = status.currentPrimary === name;
  const isPromoted = status.transition?.to === name;
  // safeguard: stale-after-promotion
  if (primary === undefined || !(isCurrent || isPromoted)) return false;
  // A target that still has the replication ID from its promotion (`promotedAs`) has not restarted since.
  if (isPromoted && group.progress?.promotedAs === primary.replicationId) return false;
  return othersThan(group.nodes, node).some((other) => {
    const { data, follows } = other;
    if (data === undefined || (!isCurrent && isOnOldStream(group, data, primary))) return false;
    if (isCurrent && follows === name && isChosenOverPrimary(group, other)) return true;
    // A restart continues the old replication ID only up to the last RDB (an AOF stores no ID), so a replica
    // may be ahead.
    const wasItsReplica =
      data.role === 'replica'
        ? follows === name
        : branchedOff(status, data, name) && !isDataAccepted(group, name);
    // safeguard: stale-primary
    return wasItsReplica && holdsLostData(pastOf(group), other, primary);
  });
}

/** Returns both key counts if a replica has more keys than its primary, so that the operator can choose its data. */
export function dataOffer(group: GroupFacts, node: NodeFacts, primary: string | undefined): Fault['offer'] {
  const { name, replica, follows } = node;
  const source = group.nodes.find((one) => one.name === primary)?.primary;
  if (replica === undefined || source === undefined || follows !== primary) return undefined;
  const isBetter = hasMoreKeys(replica, source) && !node.isNeverPromoted;
  const offered = faultOn(group.status, name, Reason.PreserveImpossible)?.offer;
  // Keep the first counts, or every write would change status.
  return offered ?? (isBetter ? { keys: replica.keys, primaryKeys: source.keys } : undefined);
}

/**
 * True if the operator ran `accept-data-of` for this replica's `dataOffer`. Only then may it replace a live primary.
 */
function isChosenOverPrimary(group: GroupFacts, { name, replica }: NodeFacts): boolean {
  if (replica?.link !== 'down' || !isDataAccepted(group, name)) return false;
  const { transition } = group.status;
  const isBegun = transition?.to === name && transition.cause === Reason.PrimaryRestartedStale;
  return isBegun || faultOn(group.status, name, Reason.PreserveImpossible)?.offer !== undefined;
}

/**
 * True if the recorded primary is about to resync from a node with less data, as when both start from old config files.
 */
export function followsOlderData(group: GroupFacts, node: NodeFacts): boolean {
  const { name, replica, follows } = node;
  const source = group.nodes.find((other) => other.name === follows);
  if (group.status.currentPrimary !== name || replica === undefined || replica.link === 'up') return false;
  if (source?.primary === undefined || replica.linkDownSeconds !== undefined) return false;
  // Exempt a deliberate swap: the source was promoted from this node or admits it, and the guard is on where possible.
  const continues = branchedOff(group.status, source.primary, name) || admittedBy(source).includes(name);
  if (continues && (isGuarded(node) || cannotAdmit(source))) return false;
  return outranksSource(pastOf(group), replica, source.primary);
}

/** True if `view` is still on the stream that `primary` left in a failover. A lead of `view` then shows no restart. */
function isOnOldStream(group: GroupFacts, view: ServerView, primary: PrimaryView): boolean {
  const { transition: open, primaryReplicationId: old } = group.status;
  return open?.kind === 'Failover' && view.replicationId === old && primary.previousReplicationId === old;
}

/** How long (ms) to wait for a comparison of keys. Then an estimate chooses the primary, and the comparison goes on. */
const comparisonWaitMs = 2_000;

/** Returns why a restarted primary is not trusted yet, or undefined once it is. All waits begin at its first reply. */
export function whyUnverified(group: GroupFacts, node: NodeFacts): Advice | undefined {
  const { status } = group;
  const { name, primary, replica, memory } = node;
  if (memory.run === undefined || status.currentPrimary !== name) return undefined;
  // An open change goes first, unless it is a failover whose target is away: that node may have the newer data.
  const { transition: open } = status;
  const isTargetAway = open?.kind === 'Failover' && nodeOf(group, open.to).data === undefined;
  if ((open !== undefined && !isTargetAway) || isDataAccepted(group, name)) return undefined;
  const waitedMs = observedMs(group, memory.run.since);
  // A restarted pod starts as a replica of itself.
  if (replica !== undefined && node.follows === name && hasOnlyItsDisk(replica))
    return waitForStandby(group, { name, data: replica, waitedMs });
  if (primary === undefined) return undefined;
  const { primaryReplicationId: recordedId = primary.replicationId } = status;
  if (recordedId === primary.replicationId) return undefined;
  // Wait for a key-by-key comparison only if the resync guard holds that replica back, or it would resync meanwhile.
  const compared = othersThan(group.nodes, node).find(
    (other) => other.content?.state === 'running' && isGuarded(other),
  );
  if (compared !== undefined && waitedMs < comparisonWaitMs)
    return { message: `The controller compares its keys with those of ${compared.name}.` };
  // INFO does not show which offset this primary loaded. Wait for its host's log of Redis starts, which may.
  if (primary.previousReplicationId === undefined && refusesAlone(primary) && isStartPending(group, node))
    return { message: 'Its host is checking which files it has loaded.' };
  const wait = waitForStandby(group, { name, data: primary, waitedMs });
  // Do not wait if a reachable replica has the lost data (`isStale`): that replica takes over at once.
  if (wait === undefined || isStale(group, node)) return undefined;
  // Once clients write, waiting only puts more of their writes at risk.
  return memory.run.hasChanged === true && !refusesAlone(primary) ? undefined : wait;
}
