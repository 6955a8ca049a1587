/** Detects a primary that has restarted with less data than a replica, before that replica resyncs and loses it too. */

import type { Fault } from '../../crd/status/internal-status.ts';
import type { Status } from '../../crd/status.ts';
import { say } from '../facts/advice.ts';
import { refusesAlone } from '../facts/closed-to-writes.ts';
import { nodeOf } from '../facts/derive.ts';
import { type GroupFacts, ledgerOf, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { faultOn } from '../facts/internal.ts';
import { endedHistories, lastSeenOnRecord, pastOf } from '../facts/last-seen.ts';
import type { PrimaryView, ServerView } from '../facts/observation.ts';
import { acceptDataOf } from '../facts/operator-command.ts';
import { isStartPending } from '../facts/replication/node-journal.ts';
import { admittedBy, cannotAdmit, isGuarded } from '../facts/replication/resync-guard.ts';
import { isDataAccepted } from '../facts/situation.ts';
import { observedMs } from '../facts/time/observed-time.ts';
import { worded } from '../facts/wording.ts';
import { endOfHistory, hasOnlyItsDisk } from '../lineage/history.ts';
import {
  hasBranchedOff,
  hasMoreKeys,
  holdsLostData,
  leadInBytes,
  outranksSource,
} from '../lineage/ranking.ts';
import { verdictOn } from '../lineage/verdict.ts';
import { type Advice, Reason } from '../reasons.ts';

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
/**
 * How long (s) to wait for an unreachable standby, by whether the restarted primary has lost writes (`whole`:
 * none).
 */
const standbyWaitSeconds = { lacksWrites: 90, unknown: 15, whole: 0 } as const;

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
  const waitFor = (awaited: NodeFacts, data: ServerView): Advice | undefined => {
    const seconds = standbyWaitSeconds[verdictAtRestart(group, name, data)];
    if (waitedMs >= seconds * 1000) return undefined;
    const why = `The controller waits up to ${seconds} s for ${awaited.name}, which was in sync and may have newer data.`;
    return worded({
      why,
      more: say`To give that up and continue with ${name} now, run: ${acceptDataOf(group, name)}`,
    });
  };
  const others = othersThan(group.nodes, node);
  // A restarted pod starts as a replica of itself. Skip a standby whose Redis is down: that too has only its disk.
  if (replica !== undefined && node.follows === name && hasOnlyItsDisk(replica)) {
    const unreachable = others.find(
      (other) => other.redis.state !== 'refused' && mayBeAhead(group, other, replica),
    );
    return unreachable && waitFor(unreachable, replica);
  }
  if (primary === undefined) return undefined;
  const { primaryReplicationId: recordedId = primary.replicationId } = status;
  if (recordedId === primary.replicationId) return undefined;
  // Wait for a key-by-key comparison only if the resync guard holds that replica back, or it would resync meanwhile.
  const compared = others.find((other) => other.content?.state === 'running' && isGuarded(other));
  if (compared !== undefined && waitedMs < comparisonWaitMs)
    return { message: `The controller compares its keys with those of ${compared.name}.` };
  // INFO does not show which offset this primary loaded. Wait for its host's log of Redis starts, which may.
  if (primary.previousReplicationId === undefined && refusesAlone(primary) && isStartPending(group, node))
    return { message: 'Its host is checking which files it has loaded.' };
  const awaited = others.find((other) => mayBeAhead(group, other, primary));
  // Do not wait if a reachable replica has the lost data (`isStale`): that replica takes over at once.
  if (awaited === undefined || isStale(group, node)) return undefined;
  // Once clients write, waiting only puts more of their writes at risk.
  if (memory.run.hasChanged === true && !refusesAlone(primary)) return undefined;
  return waitFor(awaited, primary);
}

/** True if the node is unreachable, and may have newer data than the restarted primary. */
function mayBeAhead(group: GroupFacts, node: NodeFacts, primary: ServerView): boolean {
  const { data, off, recorded, memory } = node;
  if (data !== undefined || off !== undefined) return false;
  if (recorded?.inSync === true || group.status.transition?.to === node.name) return true;
  if (recorded?.inSync === undefined) return false;
  // A standby recorded as out of sync may have stopped just before its primary, as when a whole site shuts down.
  const { replicationId = '', syncedOffset: offset = 0 } = group.status.primaryLastSeen ?? {};
  return leadInBytes(pastOf(group), memory.run?.position ?? { replicationId, offset }, primary) > 0;
}

/** Says whether the restart lost writes, by comparing the primary's data with its last probe before that restart. */
function verdictAtRestart(
  group: GroupFacts,
  name: string,
  primary: ServerView,
): keyof typeof standbyWaitSeconds {
  const [last] = endedHistories(group, name);
  const seen = last ?? lastSeenOnRecord(group.status, name);
  if (seen === undefined) return 'unknown';
  const { kind } = verdictOn(ledgerOf(group), primary, seen);
  if (last !== undefined || kind === 'lacksWrites') return kind;
  if (kind === 'unknown') return primary.keys === 0 ? 'lacksWrites' : kind;
  // Here `seen` is from status and may be hours old. So `whole` needs proof that the primary has that entire stream.
  const streamEnd = { replicationId: seen.replicationId, offset: endOfHistory };
  return verdictOn(ledgerOf(group), primary, streamEnd).kind === 'whole' ? 'whole' : 'unknown';
}
