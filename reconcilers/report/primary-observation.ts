import type { Condition, LastSeen, Status } from '../../crd/status.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import type { Memory } from '../facts/memory.ts';
import { instantOf, type Wall } from '../facts/time/wall-clock.ts';
import { isShortOf } from '../lineage/compare.ts';
import { lastWriteOf } from '../lineage/history.ts';
import { Reason } from '../reasons.ts';

type LastObservation = NonNullable<Status['primaryLastSeen']>;

/**
 * The current primary's last position, for status. After a power cut the controller's memory is gone too. Without this
 * record, nobody would notice that the primary came back with less data, or that another node took over with less.
 * `settled`: the recorded primary, if it answers as a primary. After its clean stop, the last probe is recorded too.
 */
export function primaryObservation(
  { status, memory, nodes }: Pick<GroupFacts, 'status' | 'memory' | 'nodes'>,
  settled: string | undefined,
): Pick<Status, 'primaryLastSeen'> {
  const { currentPrimary, primaryLastSeen: before } = status;
  const isSettled = settled !== undefined && settled === currentPrimary;
  const stop = status.internal?.cleanStop;
  const hasStopped = stop !== undefined && stop.replicationId === status.primaryReplicationId;
  const seen = isSettled || hasStopped ? memory.nodes[currentPrimary ?? '']?.lastSeen : undefined;
  if (seen === undefined) return before === undefined ? {} : { primaryLastSeen: before };
  const isSynced = stop?.isComplete === true || nodes.some(({ inSyncWith }) => inSyncWith === currentPrimary);
  return { primaryLastSeen: withSyncedOffset(seen, before, isSynced) };
}

/** Adds the last offset of this replication ID at which a replica was in sync. */
function withSyncedOffset(
  seen: LastSeen,
  before: LastObservation | undefined,
  isSynced: boolean,
): LastObservation {
  const known = before?.replicationId === seen.replicationId ? before.syncedOffset : undefined;
  const syncedOffset = isSynced ? seen.offset : known;
  return syncedOffset === undefined ? seen : { ...seen, syncedOffset };
}

/** The status that a controller leaves on exit: with the primary's last position, if writes followed the recorded one. */
export function statusAtExit(status: Status, memory: Memory): Status | undefined {
  const { currentPrimary = '', primaryLastSeen: known } = status;
  const seen = memory.nodes[currentPrimary]?.lastSeen;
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
 * Whether the position is worth its own write. While no replica has the primary's newest data, it is written after 1,
 * 2, 4, 8 s and so on, at most an hour apart. Each gap equals the replicas' absence at the last write, so no memory is
 * needed.
 */
export function isObservationDue(before: Status, after: Status, wall: Wall): boolean {
  const [known, seen] = [before.primaryLastSeen, after.primaryLastSeen];
  // An API server with an older CRD drops the field, so without this check it would be written with every probe.
  if (known === undefined || seen === undefined || known.offset === seen.offset) return false;
  const synced = after.conditions?.find(({ type }) => type === 'ReplicaInSync');
  if (synced?.status !== 'False' || synced.reason !== Reason.NoReplica) return false;
  return instantOf(wall, seen.time) - instantOf(wall, known.time) >= intervalMs(known, synced, wall);
}

function intervalMs(known: LastSeen, { lastTransitionTime: since }: Condition, wall: Wall): number {
  const noReplicaMs = instantOf(wall, known.time) - instantOf(wall, since);
  return Math.min(maxIntervalMs, Math.max(minIntervalMs, noReplicaMs));
}
