import type { Fault } from '../../crd/status/internal-status.ts';
import type { Status } from '../../crd/status.ts';
import { say } from '../facts/advice.ts';
import { refusesAlone } from '../facts/closed-to-writes.ts';
import { type GroupFacts, ledgerOf, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { faultOn } from '../facts/internal.ts';
import { endedHistories, lastSeenOnRecord, pastOf } from '../facts/last-seen.ts';
import type { PrimaryView, ServerView } from '../facts/observation.ts';
import { acceptDataOf } from '../facts/operator-command.ts';
import { isStartPending } from '../facts/replication/node-journal.ts';
import { admittedBy, cannotAdmit, isGuarded } from '../facts/replication/resync-guard.ts';
import { isDataAccepted } from '../facts/situation.ts';
import { observedMs } from '../facts/time/observed-time.ts';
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

/** The server was a replica of the recorded primary `name` and is a primary now: its stream continues the recorded one. */
export const branchedOff = (status: Status, view: ServerView, name: string): boolean =>
  status.currentPrimary === name && hasBranchedOff(view, status.primaryReplicationId);

/**
 * Whether the node came back with less data than one of its replicas still has. As soon as that replica syncs, it loses the
 * better copy. A restarted primary always has a new replication id, and continues the old one only up to its last snapshot
 * (Redis 7 keeps id and offset in the RDB, not in the AOF).
 */
export function isStale(group: GroupFacts, node: NodeFacts): boolean {
  const { name, primary } = node;
  const { status } = group;
  const isCurrent = status.currentPrimary === name;
  const isPromoted = status.transition?.to === name;
  // safeguard: stale-after-promotion
  if (primary === undefined || !(isCurrent || isPromoted)) return false;
  if (isPromoted && group.progress?.promotedAs === primary.replicationId) return false;
  return othersThan(group.nodes, node).some((other) => {
    const { data, follows } = other;
    if (data === undefined || (!isCurrent && isOnOldStream(group, data, primary))) return false;
    if (isCurrent && follows === name && isChosenInstead(group, other)) return true;
    const own =
      data.role === 'replica'
        ? follows === name
        : branchedOff(status, data, name) && !isDataAccepted(group, name);
    // safeguard: stale-primary
    return own && holdsLostData(pastOf(group), other, primary);
  });
}

/** The key counts of a held replica and its smaller primary. They stay as first seen, or every write would change status. */
export function dataOffer(group: GroupFacts, node: NodeFacts, primary: string | undefined): Fault['offer'] {
  const { name, replica, follows } = node;
  const source = group.nodes.find((one) => one.name === primary)?.primary;
  if (replica === undefined || source === undefined || follows !== primary) return undefined;
  const isBetter = hasMoreKeys(replica, source) && !node.isNeverPromoted;
  const offered = faultOn(group.status, name, Reason.PreserveImpossible)?.offer;
  return offered ?? (isBetter ? { keys: replica.keys, primaryKeys: source.keys } : undefined);
}

/** Whether the operator accepted this replica's `dataOffer`. No other answer may replace a primary that works. */
function isChosenInstead(group: GroupFacts, { name, replica }: NodeFacts): boolean {
  if (replica?.link !== 'down' || !isDataAccepted(group, name)) return false;
  const { transition } = group.status;
  const isBegun = transition?.to === name && transition.cause === Reason.PrimaryRestartedStale;
  return isBegun || faultOn(group.status, name, Reason.PreserveImpossible)?.offer !== undefined;
}

/**
 * Whether the recorded primary is about to resync from a primary that lacks some of its data, as when both restart from
 * old config files. Roles that a person swapped differ from that: the other node continues the recorded stream or
 * admits this one, and the resync guard is still on wherever it can be.
 */
export function followsOlderData(group: GroupFacts, node: NodeFacts): boolean {
  const { name, replica, follows } = node;
  const source = group.nodes.find((other) => other.name === follows);
  if (group.status.currentPrimary !== name || replica === undefined || replica.link === 'up') return false;
  if (source?.primary === undefined || replica.linkDownSeconds !== undefined) return false;
  const continues = branchedOff(group.status, source.primary, name) || admittedBy(source).includes(name);
  if (continues && (isGuarded(node) || cannotAdmit(source))) return false;
  return outranksSource(pastOf(group), replica, source.primary);
}

/** After a failover, another node may have more of the old stream than the new primary. That is no loss by a restart. */
function isOnOldStream(group: GroupFacts, view: ServerView, primary: PrimaryView): boolean {
  const { transition: open, primaryReplicationId: old } = group.status;
  return open?.kind === 'Failover' && view.replicationId === old && primary.previousReplicationId === old;
}

/** How long (ms) the choice of primary waits for a comparison. Then an estimate chooses, and the comparison goes on. */
const comparisonWaitMs = 2_000;
/** How long (s) it waits for a standby that was in sync: if the primary evidently has less than before, or only may have. */
const standbyWaitSeconds = { lacksWrites: 90, unknown: 15, whole: 0 } as const;

/** Why a primary that has just restarted is not used yet. Both waits count from the first answer of its new process. */
export function whyUnverified(group: GroupFacts, node: NodeFacts): Advice | undefined {
  const { status } = group;
  const { name, primary, replica, memory } = node;
  if (memory.run === undefined || status.currentPrimary !== name) return undefined;
  if (status.transition !== undefined || isDataAccepted(group, name)) return undefined;
  const waitedMs = observedMs(group, memory.run.since);
  const others = othersThan(group.nodes, node);
  // A pod starts as a replica of itself. A standby without a running Redis has only its disk, too.
  if (replica !== undefined && node.follows === name && hasOnlyItsDisk(replica)) {
    const unreachable = others.find(
      (other) => other.redis.state !== 'refused' && isAwaited(group, other, replica),
    );
    return unreachable && waitAdvice(unreachable, group, { name, data: replica, waitedMs });
  }
  if (primary === undefined) return undefined;
  const { primaryReplicationId: own = primary.replicationId } = status;
  if (own === primary.replicationId) return undefined;
  // Without the guard, a replica that waits would resync.
  const compared = others.find((other) => other.content?.state === 'running' && isGuarded(other));
  if (compared !== undefined && waitedMs < comparisonWaitMs)
    return { message: `The controller compares its keys with those of ${compared.name}.` };
  if (primary.previousReplicationId === undefined && refusesAlone(primary) && isStartPending(group, node))
    return { message: 'Its host is checking which files it has loaded.' };
  const awaited = others.find((other) => isAwaited(group, other, primary));
  // A replica that has the data takes over, whoever else is away.
  if (awaited === undefined || isStale(group, node)) return undefined;
  // Once clients write, waiting only puts more of their writes at risk.
  if (memory.run.hasChanged === true && !refusesAlone(primary)) return undefined;
  return waitAdvice(awaited, group, { name, data: primary, waitedMs });
}

interface Restarted {
  readonly name: string;
  readonly data: ServerView;
  readonly waitedMs: number;
}

function waitAdvice(
  awaited: NodeFacts,
  group: GroupFacts,
  { name, data, waitedMs }: Restarted,
): Advice | undefined {
  const seconds = standbyWaitSeconds[verdictAtRestart(group, name, data)];
  if (waitedMs >= seconds * 1000) return undefined;
  return say`The controller waits up to ${String(seconds)} s for ${awaited.name}, which was in sync and may have newer data. To give that up and continue with ${name} now, run: ${acceptDataOf(group, name)}`;
}

function isAwaited(group: GroupFacts, node: NodeFacts, primary: ServerView): boolean {
  const { data, off, recorded, memory } = node;
  if (data !== undefined || off !== undefined || recorded?.inSync === undefined) return false;
  if (recorded.inSync) return true;
  // It may have stopped a moment before its primary, as when a whole site shuts down.
  const { replicationId = '', syncedOffset: offset = 0 } = group.status.primaryLastSeen ?? {};
  return leadInBytes(pastOf(group), memory.run?.position ?? { replicationId, offset }, primary) > 0;
}

/** Whether the restart lost writes. Status may be old, so only a clean stop or a probe at the very end rules it out. */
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
  const all = { replicationId: seen.replicationId, offset: endOfHistory };
  return verdictOn(ledgerOf(group), primary, all).kind === 'whole' ? 'whole' : 'unknown';
}
