/** Decides whether a disk has room for another preserved snapshot. */

import type { PreservedSnapshot } from '../../../crd/status.ts';
import { hasReached } from '../../lineage/compare.ts';
import type { NodeFacts } from '../group-facts.ts';
import type { HostCopy, ServerView, SnapshotDisk } from '../observation.ts';
import { isOnPodVolume } from './kept-copies.ts';

/** The assumed maximum ratio of the data's size in memory to the size of its RDB. */
const maxCompression = 10;

/** Redis lets an AOF grow to this size before it rewrites it, however small the data set is. */
const smallAofBytes = 64 * 1024 * 1024;

/** True if a snapshot of `view` cannot fit, however well it compresses. */
export function lacksRoom({ freeDiskBytes }: SnapshotDisk, { usedMemoryBytes }: ServerView): boolean {
  return freeDiskBytes !== undefined && freeDiskBytes < usedMemoryBytes / maxCompression;
}

/**
 * True if older snapshots share a disk with Redis, and one more would leave Redis no room for its own files.
 * `isHostDisk`: the disk is that of the node's host.
 */
export function wouldCrowdOutRedis(disk: SnapshotDisk, view: ServerView, isHostDisk: boolean): boolean {
  const { freeDiskBytes, copies = [] } = disk;
  const beside = copies.filter((copy) => isHostDisk || isOnPodVolume(copy));
  // The new snapshot replaces those whose writes it contains, so their space counts as free.
  const replaced = beside.filter((copy) => hasReached(view, copy));
  if (freeDiskBytes === undefined || replaced.length === beside.length) return false;
  return freeDiskBytes + bytesOf(replaced) < neededBytes(beside, view);
}

/** True if the disk that holds this snapshot of the node has no room for the node's next one. */
export function isOnShortDisk(
  { host, pulled, data }: NodeFacts,
  { onController, bytes }: PreservedSnapshot,
): boolean {
  const hostDisk = host.state === 'answers' ? host : undefined;
  const disk = onController === true ? pulled : hostDisk;
  // A running copy takes up space itself.
  if (data === undefined || disk?.freeDiskBytes === undefined || disk.copying?.state === 'running')
    return false;
  return (
    disk.freeDiskBytes < bytes || lacksRoom(disk, data) || wouldCrowdOutRedis(disk, data, disk === hostDisk)
  );
}

/** Returns the space for the new snapshot, and for the next files that Redis writes. */
function neededBytes(snapshots: readonly HostCopy[], { usedMemoryBytes, config }: ServerView): number {
  const largest = Math.max(usedMemoryBytes / maxCompression, ...snapshots.map(({ bytes }) => bytes));
  const fileBytes = Math.min(largest, usedMemoryBytes);
  if (config.appendonly !== 'yes') return 2 * fileBytes;
  // An AOF doubles before its rewrite to a new file. Dismissing small snapshots would not make room for a small one.
  return 3 * fileBytes + Math.min(smallAofBytes, bytesOf(snapshots));
}

const bytesOf = (snapshots: readonly HostCopy[]): number =>
  snapshots.reduce((sum, { bytes }) => sum + bytes, 0);
