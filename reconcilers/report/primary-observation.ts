/**
 * Keeps `status.primaryLastSeen`, the primary's last replication position. A power cut also wipes the controller's
 * memory, and then only this field shows that the primary came back with less data, or that another node took over
 * with less. Each pass computes it, but it justifies a write of its own only when it is due, and at exit.
 */
import type { Condition, LastSeen, Status } from '../../crd/status.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import type { Memory } from '../facts/memory.ts';
import { instantOf, type Wall } from '../facts/time/wall-clock.ts';
import { withFields } from '../fields.ts';
import { areSizesOutdated } from '../lineage/aof-size.ts';
import { isShortOf } from '../lineage/compare.ts';
import { lastWriteOf } from '../lineage/history.ts';
import { Reason } from '../reasons.ts';

type Group = Pick<GroupFacts, 'status' | 'memory' | 'nodes'>;

/** Returns `status.primaryLastSeen` for this pass. `livePrimary` is the node that answers as the primary. */
export function primaryObservation(
  group: Group,
  livePrimary: string | undefined,
): Pick<Status, 'primaryLastSeen'> {
  const { currentPrimary, primaryLastSeen: stored } = group.status;
  const latest = lastingPosition(group.memory, currentPrimary ?? '');
  if (latest === undefined || !replacesStored(latest, group.status, livePrimary))
    return stored === undefined ? {} : { primaryLastSeen: stored };
  const previous = withReplicasOffset(stored, group.memory, currentPrimary);
  return { primaryLastSeen: withSyncedOffset(latest, previous, hasSyncedReplica(group)) };
}

/**
 * The position is updated while the recorded primary answers as a primary, and after its clean stop. After a failure,
 * the last writes that were seen are recorded: the controller may be gone before the node is back without them.
 */
function replacesStored(latest: LastSeen, status: Status, livePrimary: string | undefined): boolean {
  const { currentPrimary, primaryLastSeen: stored } = status;
  const stop = status.internal?.cleanStop;
  const isAnswering = livePrimary !== undefined && livePrimary === currentPrimary;
  const hasStoppedCleanly = stop !== undefined && stop.replicationId === status.primaryReplicationId;
  return isAnswering || hasStoppedCleanly || (stored !== undefined && hasWritesSince(stored, latest));
}

const hasWritesSince = (stored: LastSeen, latest: LastSeen): boolean =>
  isShortOf(stored, lastWriteOf(latest));

/** Whether a replica is in sync with the primary, or had all its writes at its clean stop. */
function hasSyncedReplica({ status, nodes }: Group): boolean {
  if (status.internal?.cleanStop?.isComplete === true) return true;
  return nodes.some(({ inSyncWith }) => inSyncWith === status.currentPrimary);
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
  const replicaOffsets = Object.entries(memory.nodes)
    .filter(([name]) => name !== primary)
    .flatMap(([, { run }]) => run?.position ?? [])
    .filter(({ replicationId }) => replicationId === stored.replicationId)
    .map(({ offset }) => offset);
  return { ...stored, syncedOffset: Math.max(stored.syncedOffset, ...replicaOffsets) };
}

/** Adds `syncedOffset`, the last offset at which a replica was in sync. A new replication ID discards the old value. */
function withSyncedOffset(latest: LastSeen, stored: LastSeen | undefined, isSynced: boolean): LastSeen {
  if (isSynced) return { ...latest, syncedOffset: latest.offset };
  const syncedOffset = stored?.replicationId === latest.replicationId ? stored.syncedOffset : undefined;
  return syncedOffset === undefined ? latest : { ...latest, syncedOffset };
}

/**
 * Returns the status to write when the controller exits, or undefined if the primary's stored position is up to date.
 */
export function statusAtExit(status: Status, memory: Memory): Status | undefined {
  const { currentPrimary = '', primaryLastSeen: stored } = status;
  const latest = lastingPosition(memory, currentPrimary);
  if (latest === undefined || latest.replicationId !== stored?.replicationId) return undefined;
  if (!isOutdatedAtExit(stored, latest)) return undefined;
  const isSynced = Object.values(memory.nodes).some(({ sync }) => sync?.state === 'inSync');
  return { ...status, primaryLastSeen: withSyncedOffset(latest, stored, isSynced) };
}

function isOutdatedAtExit(stored: LastSeen, latest: LastSeen): boolean {
  const hasGoneIdle = latest.idleFrom !== undefined && stored.idleFrom === undefined && latest.keys !== 0;
  return hasWritesSince(stored, latest) || hasGoneIdle || latest.keys !== stored.keys;
}

const minIntervalMs = 1_000;
const maxIntervalMs = 3_600_000;

/**
 * True if the primary's position alone justifies a status write. It does while no replica is in sync, and
 * after each rewrite of an AOF. A power cut is judged by these values.
 */
export function isObservationDue(before: Status, after: Status, wall: Wall): boolean {
  const stored = before.primaryLastSeen;
  const latest = after.primaryLastSeen;
  if (stored === undefined || latest === undefined) return false;
  const ageMs = instantOf(wall, latest.time) - instantOf(wall, stored.time);
  if (areSizesOutdated(stored, latest, ageMs)) return true;
  if (stored.offset === latest.offset) return false;
  const inSync = after.conditions?.find(({ type }) => type === 'ReplicaInSync');
  if (inSync?.status !== 'False' || inSync.reason !== Reason.NoReplica) return false;
  return ageMs >= intervalMs(stored, inSync, wall);
}

/**
 * Returns the wait until the next status write. It equals how long the replicas had been missing when the
 * stored position was observed, so it doubles each time (1, 2, 4 s … 1 h) without keeping state.
 */
function intervalMs(stored: LastSeen, { lastTransitionTime: since }: Condition, wall: Wall): number {
  const noReplicaMs = instantOf(wall, stored.time) - instantOf(wall, since);
  return Math.min(maxIntervalMs, Math.max(minIntervalMs, noReplicaMs));
}
