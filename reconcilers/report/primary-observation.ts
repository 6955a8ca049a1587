import type { Condition, LastSeen, Status } from '../../crd/status.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import type { Memory } from '../facts/memory.ts';
import { instantOf, type Wall } from '../facts/time/wall-clock.ts';
import { withFields } from '../fields.ts';
import { areSizesOutdated } from '../lineage/aof-size.ts';
import { isShortOf } from '../lineage/compare.ts';
import { lastWriteOf } from '../lineage/history.ts';
import { Reason } from '../reasons.ts';

/**
 * Returns `status.primaryLastSeen`, the primary's last replication position. A power cut also wipes the
 * controller's memory, and then only this field shows that the primary came back with less data, or that
 * another node took over with less.
 */
export function primaryObservation(
  { status, memory, nodes }: Pick<GroupFacts, 'status' | 'memory' | 'nodes'>,
  livePrimary: string | undefined,
): Pick<Status, 'primaryLastSeen'> {
  const { currentPrimary, primaryLastSeen: before } = status;
  const isSettled = livePrimary !== undefined && livePrimary === currentPrimary;
  const stop = status.internal?.cleanStop;
  const hasStopped = stop !== undefined && stop.replicationId === status.primaryReplicationId;
  const latest = lastingPosition(memory, currentPrimary ?? '');
  const hasNewWrites = before !== undefined && latest !== undefined && isShortOf(before, lastWriteOf(latest));
  // Update the position while the recorded primary answers as a primary, and after its clean stop. After a failure,
  // record the last writes that were seen: the controller may be gone before the node is back without them.
  const seen = isSettled || hasStopped || hasNewWrites ? latest : undefined;
  if (seen === undefined) return before === undefined ? {} : { primaryLastSeen: before };
  const isSynced = stop?.isComplete === true || nodes.some(({ inSyncWith }) => inSyncWith === currentPrimary);
  return {
    primaryLastSeen: withSyncedOffset(seen, withReplicasOffset(before, memory, currentPrimary), isSynced),
  };
}

/**
 * Returns the node's last position, without the size of an AOF that is being rewritten. Status may keep it for hours,
 * and the new file's difference in size would count as writes.
 */
function lastingPosition(memory: Memory, node: string): LastSeen | undefined {
  const { lastSeen, previousView } = memory.nodes[node] ?? {};
  const isRewriting = previousView?.isAofRewriting === true;
  return lastSeen && isRewriting ? withFields(lastSeen, { aofBytes: undefined }) : lastSeen;
}

/**
 * Advances the stored `syncedOffset` to the furthest replica's last probe. Status is not written while replicas are in
 * sync, so the stored value may be hours old when the last one drops out.
 */
function withReplicasOffset(
  stored: LastSeen | undefined,
  memory: Memory,
  primary = '',
): LastSeen | undefined {
  if (stored?.syncedOffset === undefined) return stored;
  const offsets = Object.entries(memory.nodes).flatMap(([name, { run }]) =>
    name !== primary && run?.position?.replicationId === stored.replicationId ? [run.position.offset] : [],
  );
  return { ...stored, syncedOffset: Math.max(stored.syncedOffset, ...offsets) };
}

/** Adds `syncedOffset`, the last offset at which a replica was in sync. A new replication ID discards the old value. */
function withSyncedOffset(seen: LastSeen, before: LastSeen | undefined, isSynced: boolean): LastSeen {
  const known = before?.replicationId === seen.replicationId ? before.syncedOffset : undefined;
  const syncedOffset = isSynced ? seen.offset : known;
  return syncedOffset === undefined ? seen : { ...seen, syncedOffset };
}

/**
 * Returns the status to write when the controller exits, or undefined if the primary's stored position is up to date.
 */
export function statusAtExit(status: Status, memory: Memory): Status | undefined {
  const { currentPrimary = '', primaryLastSeen: known } = status;
  const seen = lastingPosition(memory, currentPrimary);
  if (seen === undefined || seen.replicationId !== known?.replicationId) return undefined;
  const hasWrites = isShortOf(known, lastWriteOf(seen));
  const hasGoneIdle = seen.idleFrom !== undefined && known.idleFrom === undefined && seen.keys !== 0;
  if (!hasWrites && !hasGoneIdle && seen.keys === known.keys) return undefined;
  const isSynced = Object.values(memory.nodes).some(({ inSyncSince }) => inSyncSince !== undefined);
  return { ...status, primaryLastSeen: withSyncedOffset(seen, known, isSynced) };
}

const minIntervalMs = 1_000;
const maxIntervalMs = 3_600_000;

/**
 * True if the primary's position alone justifies a status write. It does while no replica is in sync, and
 * after each rewrite of an AOF. A power cut is judged by these values.
 */
export function isObservationDue(before: Status, after: Status, wall: Wall): boolean {
  const [known, seen] = [before.primaryLastSeen, after.primaryLastSeen];
  if (known === undefined || seen === undefined) return false;
  const ageMs = instantOf(wall, seen.time) - instantOf(wall, known.time);
  if (areSizesOutdated(known, seen, ageMs)) return true;
  if (known.offset === seen.offset) return false;
  const synced = after.conditions?.find(({ type }) => type === 'ReplicaInSync');
  if (synced?.status !== 'False' || synced.reason !== Reason.NoReplica) return false;
  return ageMs >= intervalMs(known, synced, wall);
}

/**
 * Returns the wait until the next status write. It equals how long the replicas had been missing when the
 * stored position was observed, so it doubles each time (1, 2, 4 s … 1 h) without keeping state.
 */
function intervalMs(known: LastSeen, { lastTransitionTime: since }: Condition, wall: Wall): number {
  const noReplicaMs = instantOf(wall, known.time) - instantOf(wall, since);
  return Math.min(maxIntervalMs, Math.max(minIntervalMs, noReplicaMs));
}
