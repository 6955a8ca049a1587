/**
 * Tracks a primary's last observed replication position, key count and write rate, which are needed once it has failed.
 */
import type { LastSeen, Status } from '../../crd/status.ts';
import { markAtNextProbe } from '../lineage/aof-size.ts';
import { isShortOf } from '../lineage/compare.ts';
import { isEarlier } from '../lineage/estimate.ts';
import { type History, historyOf } from '../lineage/history.ts';
import type { Past } from '../lineage/ranking.ts';
import { idleFrom, type Run } from '../lineage/run.ts';
import { closingOf, isFenceInDoubt, type WatchdogAccess } from './clients/turned-away.ts';
import { hasWriteFence, isDormant } from './closed-to-writes.ts';
import { type GroupFacts, ledgerOf, type NodeFacts } from './group-facts.ts';
import type { LastSeenMemory, Memory, Pace } from './memory.ts';
import type { PrimaryView, ServerView } from './observation.ts';
import { type Clocks, instantOf, stamp } from './time/wall-clock.ts';

/** Returns `status.primaryLastSeen` if it describes this node as the current primary. It may be hours old. */
export function lastSeenOnRecord(status: Status, node: string): LastSeen | undefined {
  const { currentPrimary, primaryReplicationId, primaryLastSeen: seen } = status;
  return currentPrimary === node && seen?.replicationId === primaryReplicationId ? seen : undefined;
}

/** The last observation of the node as a primary: from memory, or else from status. */
export const lastSeenOf = (status: Status, { name, lastSeen }: NodeFacts) =>
  lastSeen ?? lastSeenOnRecord(status, name);

/** The recorded position of the primary `node`, if `copy` is behind it, under the same or an earlier replication ID. */
export function lastSeenAheadOf(status: Status, node: string, copy: History): LastSeen | undefined {
  const seen = lastSeenOnRecord(status, node);
  if (seen === undefined) return undefined;
  const isBehind = isShortOf(copy, seen) || isEarlier(status.lineage ?? [], copy.replicationId, seen);
  // safeguard: recorded-position
  return isBehind ? seen : undefined;
}

/**
 * Returns a demoted primary's last observation, raised to its final offset, which it shows as a replica until a resync.
 */
export function lastSeenAtDemotion({ memory: { lastSeen }, replica }: NodeFacts): LastSeen | undefined {
  if (lastSeen === undefined || replica === undefined || !isShortOf(lastSeen, replica)) return lastSeen;
  return { ...lastSeen, offset: replica.offset };
}

/**
 * True if the observation is newer than `status.primaryLastSeen`, so status cannot have recorded a loss of its data.
 */
function isUnrecorded(group: GroupRecords, { replicationId, time }: LastSeen): boolean {
  const { status, wall } = group;
  const seen = status.primaryLastSeen;
  if (seen === undefined) return true;
  // The clock may have been set back since. An ID from before the parent of the recorded one is older in any case.
  const ids = ledgerOf(group).map((entry) => entry.replicationId);
  const parentAt = ids.indexOf(seen.previousReplicationId ?? '');
  if (parentAt >= 0 && ids.indexOf(replicationId) > parentAt) return false;
  return instantOf(wall, time) > instantOf(wall, seen.time);
}

type GroupRecords = Pick<GroupFacts, 'status' | 'memory' | 'wall'>;

const latestFirst =
  ({ wall }: GroupRecords) =>
  (one: LastSeen, other: LastSeen): number =>
    instantOf(wall, other.time) - instantOf(wall, one.time);

/**
 * Returns the node's last observation under each replication ID that a restart or demotion has ended, latest first.
 * Lost writes are counted from these. It omits an ID that status has moved on from, unless the observation is newer.
 */
export function endedHistories(group: GroupRecords, name: string): LastSeen[] {
  const { status } = group;
  return ledgerOf(group)
    .flatMap(({ node, last }) => (node === name && last !== undefined ? [last] : []))
    .filter((last) => last.replicationId === status.primaryReplicationId || isUnrecorded(group, last))
    .sort(latestFirst(group));
}

/** Like `endedHistories`, but returns what the node's replicas held, in case no probe saw the node before a restart. */
export function lastSeenOnReplicas(group: GroupRecords, name: string): LastSeen[] {
  // Skip a replication ID that itself began with a restart in which data was lost.
  return ledgerOf(group)
    .filter(({ restart }) => (restart?.lostBytes ?? 0) === 0)
    .flatMap(({ node, lastOnReplica: position }) =>
      node === name && position !== undefined ? [position] : [],
    )
    .filter((position) => isUnrecorded(group, position))
    .sort(latestFirst(group));
}

export const pastOf = (group: GroupFacts): Past => ({
  ledger: ledgerOf(group),
  recordedId: group.status.primaryReplicationId,
  recordedPrimary: group.status.currentPrimary,
  nodeWith: (runId) => group.nodes.find(({ data }) => data !== undefined && data.runId === runId)?.name,
  recorded: lastSeenOnRecord(group.status, group.status.currentPrimary ?? ''),
  maxLagBytes: group.spec.failover.maxLagBytes,
  now: group.now,
  instantOf: (time) => instantOf(group.wall, time),
});

/**
 * Updates the last observation of a primary. Its `refusesAlone` tells a later failover that the node will refuse writes
 * if isolated, and is withdrawn once the write fence is in doubt. The observation is dropped when the node has synced
 * from another primary. It stays while status names the node as primary, to compare a manual promotion against.
 */
export function lastSeenNow(
  { status, now, wall, nodes }: GroupFacts,
  node: NodeFacts,
  run: Run | undefined,
  access: WatchdogAccess = node.memory,
): LastSeenMemory {
  const { memory: before, primary, replica, hasOutsideReplica } = node;
  if (before.lastSeen?.refusesAlone === true && isFenceInDoubt(node))
    return { lastSeen: { ...before.lastSeen, refusesAlone: false } };
  if (primary === undefined)
    return replica?.link === 'up' && status.currentPrimary !== node.name ? { lastSeen: undefined } : {};
  const pace = measurePace(before.pace, primary, now);
  const needsWaker = isDormant(primary) || mayBeDormant(node, access);
  // The waker is the watchdog's connection for activating a dormant write fence. It cannot reconnect if Redis
  // rejects it.
  // safeguard: waker-has-room
  const canReconnect = access.turnsAway !== true;
  // A restart would not load an AOF that is not saved in the node's settings yet.
  const hasFirstAof = status.internal?.firstAofs?.some((one) => one.node === node.name) === true;
  const lastSeen: LastSeen = {
    ...toLastSeen(hasFirstAof ? withoutAof(primary) : primary, run, { now, wall }),
    ...(pace.bytesPerSecond === undefined ? {} : { bytesPerSecond: pace.bytesPerSecond }),
    ...replicaFiles(primary, nodes, before.lastSeen),
    // A replica outside the group may go on acknowledging its writes, even when the whole group has lost contact.
    refusesAlone:
      hasWriteFence(primary) && (!needsWaker || (canReconnect && wouldWakeFence(node))) && !hasOutsideReplica,
  };
  return { lastSeen, pace, needsWaker };
}

const withoutAof = ({ aofBytes: _unsaved, ...view }: PrimaryView): PrimaryView => view;

/**
 * True if the write fence may stay dormant: the watchdog can activate it, or stop Redis if its connection is rejected.
 */
export function mayBeDormant(node: NodeFacts, access: WatchdogAccess = node.memory): boolean {
  const { host } = node;
  if (host.state !== 'answers' || host.isUnsupported === true) return false;
  return host.lease?.wakesFence === true && closingOf(node, access) !== 'impossible';
}

/** Whether the watchdog would activate a dormant write fence if the node were cut off. */
function wouldWakeFence({ host, memory }: NodeFacts): boolean {
  // A partition may begin during a probe. So the first time that the host does not answer, the last result stands.
  if (host.state !== 'answers') return memory.hostAnswers === true && memory.lastSeen?.refusesAlone === true;
  // safeguard: fence-waker
  return host.lease?.wakesFence === true;
}

/**
 * Notes each replica's AOF size and offset. An AOF has no PINGs, so its growth gives the exact size of later writes.
 * An unreachable replica keeps its entry, since one node may lose its power a moment before the other.
 */
function replicaFiles(
  primary: PrimaryView,
  nodes: readonly NodeFacts[],
  before: LastSeen | undefined,
): Pick<LastSeen, 'replicaFiles'> {
  if (primary.aofBytes === undefined) return {};
  const files = nodes.flatMap(({ name: node, data, replica }) => {
    if (data === undefined && before?.replicationId === primary.replicationId) {
      const file = before.replicaFiles?.find((one) => one.node === node);
      return (file && markAtNextProbe(file, before, primary)) ?? [];
    }
    if (replica?.replicationId !== primary.replicationId) return [];
    const { runId, offset, aofBytes, aofBaseBytes } = replica;
    return aofBytes === undefined || aofBaseBytes === undefined
      ? []
      : [{ node, runId, offset, aofBytes, aofBaseBytes }];
  });
  return files.length === 0 ? {} : { replicaFiles: files };
}

/**
 * Builds the `LastSeen` record of a server's current position. `run`: what earlier probes have shown of its process.
 */
export function toLastSeen(view: ServerView, run: Run | undefined, { now, wall }: Clocks): LastSeen {
  const { keys, persistentKeys = keys } = view;
  const idle = idleFrom(run, now);
  return {
    ...historyOf(view),
    keys,
    ...(persistentKeys === keys ? {} : { persistentKeys }),
    ...(view.expiringHashes === undefined ? {} : { expiringHashes: view.expiringHashes }),
    ...(view.aofBytes === undefined ? {} : { aofBytes: view.aofBytes }),
    ...(idle === undefined ? {} : { idleFrom: idle }),
    time: stamp(wall, now),
  };
}

/** How long (ms) a peak write rate counts. The latest rate may be too low: writes often stall before a failure. */
const peakWindowMs = 60_000;

const minSampleGapMs = 500;

/** The highest write speed (bytes/s) measured on any node in the last minute; undefined when there is none. */
export function peakWriteRate(memory: Memory, now: number): number | undefined {
  const speeds = Object.values(memory.nodes).flatMap(({ pace }) => {
    const isRecent = pace?.measuredAt !== undefined && now - pace.measuredAt <= peakWindowMs;
    return isRecent ? (pace?.bytesPerSecond ?? []) : [];
  });
  return speeds.length === 0 ? undefined : Math.max(...speeds);
}

/** Updates a primary's write rate from the growth of its offset. A higher rate of the last `peakWindowMs` is kept. */
export function measurePace(
  before: Pace | undefined,
  { replicationId, offset }: PrimaryView,
  now: number,
): Pace {
  if (before?.replicationId !== replicationId) return { replicationId, offset, at: now };
  const elapsedMs = now - before.at;
  if (elapsedMs < minSampleGapMs) return before;
  const grownBytes = Math.max(0, offset - before.offset);
  const measure = { bytesPerSecond: Math.round((grownBytes * 1000) / elapsedMs), measuredAt: now };
  const { bytesPerSecond = 0, measuredAt = Number.NEGATIVE_INFINITY } = before;
  const keepsPeak = bytesPerSecond > measure.bytesPerSecond && now - measuredAt <= peakWindowMs;
  const earlier = { offset: before.offset, at: before.at };
  return {
    replicationId,
    offset,
    at: now,
    earlier,
    ...(keepsPeak ? { bytesPerSecond, measuredAt } : measure),
  };
}
