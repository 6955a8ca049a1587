/**
 * Counts lost writes that no failover accounts for, mainly when the primary restarts with older data and stays primary.
 */
import type { LastSeen, Status, Transition, TransitionRecord } from '../../crd/status.ts';
import { nodeOf } from '../facts/derive.ts';
import { type GroupFacts, ledgerOf, type NodeFacts } from '../facts/group-facts.ts';
import { endedHistories, lastSeenOnRecord, lastSeenOnReplicas } from '../facts/last-seen.ts';
import type { PrimaryView } from '../facts/observation.ts';
import { replicatedOffset } from '../facts/replication/probed-ledger.ts';
import { epochOf } from '../facts/situation.ts';
import { stamp } from '../facts/time/wall-clock.ts';
import { entryOf, historyOf } from '../lineage/history.ts';
import { hasMoreKeys, lostKeysOf } from '../lineage/ranking.ts';
import { verdictOn, verdictWithAssumedOffset } from '../lineage/verdict.ts';
import { Reason } from '../reasons.ts';
import { isPlanned } from './change.ts';

interface Loss {
  readonly lastSeen: LastSeen;
  readonly lostBytes: number;
}

/** Returns what `current`, the primary from now on, lacks of any position (replication ID and offset) seen earlier. */
export function lossFound(
  group: GroupFacts,
  current: NodeFacts,
  // A change of primary that was just abandoned, and so will not count its own loss.
  cancelled?: Transition,
): Pick<TransitionRecord, 'lastSeen' | 'lostBytes' | 'lostBytesExact' | 'lostKeys'> {
  const { name, primary: view } = current;
  if (view === undefined) return {};
  // Positions of the primary that status names: `current` itself before a restart, or the node that it replaces.
  const recorded = positionsOfRecordedPrimary(group);
  const isSameNode = group.status.currentPrimary === name;
  // Positions seen on the replicas of `current`, and its own when a cancelled failover away from it began.
  const positions = [
    ...uncountedStreams(group, name),
    ...(isBackWithNewId(current, cancelled) ? [cancelled.lastSeen] : []),
  ];
  const losses = [
    ...recorded.map((seen) =>
      lossSince(group, seen, view, isSameNode ? seen.offset : replicatedOffset(seen)),
    ),
    ...positions.map((seen) => lossSince(group, seen, view, seen.offset)),
    ...(cancelled === undefined ? [] : writesOfFailedTarget(group, view, cancelled)),
  ];
  // The losses may overlap, so only the greatest is reported. It is a lower bound, since later writes were not seen.
  const [greatest] = losses.sort((one, other) => other.lostBytes - one.lostBytes);
  if (greatest === undefined || greatest.lostBytes === 0) return {};
  // Bytes can mislead: the offset grows only from the first replica on, so 5 GB may be at offset 28.
  const lostKeys = lostKeysOf(greatest.lastSeen, view);
  return { ...greatest, lostBytesExact: false, ...(lostKeys === undefined ? {} : { lostKeys }) };
}

/** Returns the positions seen on the node's replicas, without writes that the last failover counts as its own loss. */
function uncountedStreams(group: GroupFacts, name: string): LastSeen[] {
  const { kind, from = name, to, lastSeen } = group.status.transition ?? group.status.lastTransition ?? {};
  const onReplicas = lastSeenOnReplicas(group, name);
  if (kind !== 'Failover' || to !== name || from === name || lastSeen === undefined) return onReplicas;
  // A failover promoted this node, and `lastSeen` is the old primary's last probe. If this node's previous ID is not
  // that of `lastSeen`, it may have restarted. Omit nothing then, since its own lost ID also continues `lastSeen`.
  if (nodeOf(group, name).data?.previousReplicationId !== lastSeen.replicationId) return onReplicas;
  // If the old primary is back with an ID that continues `lastSeen`, the failover counts it, unless it has resynced.
  const { data, recorded } = nodeOf(group, from);
  return onReplicas.filter(
    ({ replicationId: id }) =>
      id !== data?.replicationId ||
      recorded?.inSync !== undefined ||
      entryOf(ledgerOf(group), id)?.parent?.replicationId !== lastSeen.replicationId,
  );
}

function positionsOfRecordedPrimary(group: GroupFacts): LastSeen[] {
  const { status, memory } = group;
  const { currentPrimary: name = '', primaryReplicationId } = status;
  const latest = memory.nodes[name]?.lastSeen;
  const present = latest?.replicationId === primaryReplicationId ? latest : undefined;
  return [present, ...endedHistories(group, name), lastSeenOnRecord(status, name)].filter(
    (one) => one !== undefined,
  );
}

/** Returns what the primary (`view`) lacks of `lastSeen`. `assumedOffset`: how much it has if nothing shows that. */
function lossSince(group: GroupFacts, lastSeen: LastSeen, view: PrimaryView, assumedOffset: number): Loss {
  const known = { assumedOffset, probes: positionsOfRecordedPrimary(group) };
  const { bytes, by } = verdictWithAssumedOffset(ledgerOf(group), view, lastSeen, known);
  // The estimate from file sizes can count a whole restored backup as lost. Count at most the bytes since the restore.
  if (
    by === 'files' &&
    group.status.lastTransition?.cause === Reason.Restored &&
    !hasMoreKeys(lastSeen, view, 2)
  )
    return {
      lastSeen,
      lostBytes: Math.min(bytes, Math.max(1, lastSeen.offset + 1 - (lastSeen.previousEndOffset ?? 1))),
    };
  return { lastSeen, lostBytes: bytes };
}

/** True if the failover away from the node was cancelled, and the node is back with another replication ID. */
function isBackWithNewId(
  { name, primary }: NodeFacts,
  cancelled: Transition | undefined,
): cancelled is Transition & { lastSeen: LastSeen } {
  if (cancelled?.from !== name || isPlanned(cancelled)) return false;
  // Do not compare with the ID in status: it may be the new one already, as it is while the group is paused.
  return cancelled.lastSeen !== undefined && cancelled.lastSeen.replicationId !== primary?.replicationId;
}

/** Returns the loss if the promoted node accepted writes and died, and the old primary is primary again. */
function writesOfFailedTarget(group: GroupFacts, view: PrimaryView, { to }: Transition): Loss[] {
  const { data } = nodeOf(group, to);
  if (data === undefined || data.replicationId !== group.progress?.promotedAs) return [];
  const seen = { ...historyOf(data), keys: data.keys, time: stamp(group.wall, group.now) };
  return [lossSince(group, seen, view, data.offset)];
}

/**
 * Returns a `status.history` entry if the recorded primary restarted with older data and no other node has the rest.
 */
export function lossByRestart(
  group: GroupFacts,
  current: NodeFacts,
  // An abandoned change, such as a failover to a node that had the rest, but resynced from the older data first.
  cancelled?: Transition,
): TransitionRecord | undefined {
  const { status } = group;
  const restarted =
    current.primary?.replicationId !== status.primaryReplicationId || isBackWithNewId(current, cancelled);
  const { transition: open } = status;
  // A running failover away from this primary counts the loss itself when it finishes. A cancelled one does
  // not, nor does a switchover, which loses nothing by itself.
  const isReplaced =
    cancelled === undefined && open !== undefined && open.to !== current.name && !isPlanned(open);
  if (status.currentPrimary !== current.name || isReplaced) return undefined;
  return restarted || isFoundLater(group, current) ? restartRecord(group, current, cancelled) : undefined;
}

/** Whether a loss shows only now: the primary restarted while its replica was down, and that is back with more data. */
function isFoundLater(group: GroupFacts, { name, primary }: NodeFacts): boolean {
  const { status } = group;
  if (status.transition !== undefined || primary === undefined) return false;
  return uncountedStreams(group, name).some((onReplicas) => {
    const { kind, by } = verdictOn(ledgerOf(group), primary, onReplicas);
    return kind === 'lacksWrites' && by !== 'keys' && !isReported(status, onReplicas, primary);
  });
}

/**
 * True if `status.lastTransition` covers this loss. A failover also covers what the old primary wrote after a restart.
 */
function isReported({ lastTransition }: Status, onReplicas: LastSeen, primary: PrimaryView): boolean {
  const reported = lastTransition?.lastSeen?.replicationId;
  if (reported === undefined) return false;
  const isOwnStream = primary.previousReplicationId === onReplicas.replicationId;
  return (
    reported === onReplicas.replicationId ||
    (!isOwnStream && reported === onReplicas.previousReplicationId && lastTransition?.kind === 'Failover')
  );
}

export function restartRecord(
  group: GroupFacts,
  node: NodeFacts,
  cancelled?: Transition,
): TransitionRecord | undefined {
  const loss = lossFound(group, node, cancelled);
  if (loss.lostBytes === undefined) return undefined;
  const time = stamp(group.wall, group.now);
  const cause = Reason.PrimaryRestartedStale;
  const at = { epoch: epochOf(group.status), cause, startTime: time, completionTime: time };
  return { kind: 'Adoption', to: node.name, ...at, ...loss };
}

/** True for an entry from `restartRecord`. Its kind is `Adoption`, although the primary did not change. */
export const isOwnRestart = ({ kind, cause }: TransitionRecord): boolean =>
  kind === 'Adoption' && cause === Reason.PrimaryRestartedStale;
