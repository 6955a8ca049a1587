/**
 * Limits the disk use of preserved snapshots: RDB copies of a node's diverged data, made before a resync overwrites it.
 */
import type { PreservedSnapshot, Status } from '../../crd/status.ts';
import type { Action, Pruning } from '../action.ts';
import type { HostCopy, ServerView, SnapshotDisk } from '../facts/observation.ts';
import { oldestListed } from '../facts/replication/kept-copies.ts';
import { withFields } from '../fields.ts';
import { hasReached } from '../lineage/compare.ts';

/** The assumed maximum ratio of the data's size in memory to the size of its RDB. */
export const maxCompression = 10;

/** Redis lets an AOF grow to this size before it rewrites it, however small the data set is. */
const smallAofBytes = 64 * 1024 * 1024;

type Snapshot = Pick<HostCopy, 'path' | 'bytes' | 'replicationId'> & { readonly offset?: number };

/**
 * Chooses the oldest preserved snapshots to delete, so that a new one leaves Redis enough disk. undefined:
 * all stay.
 */
export function pruningFor(
  { name, disk, view }: { name: string; disk: SnapshotDisk; view: ServerView },
  { preserved = [] }: Status,
): Pruning | undefined {
  const { freeDiskBytes, unlistedCopies = 0 } = disk;
  if (freeDiskBytes === undefined) return undefined;
  // Fall back on status, because the node script of the first release does not list its snapshots.
  const listed: readonly Snapshot[] =
    disk.copies ?? preserved.filter(({ node, onController }) => node === name && onController !== true);
  // The new snapshot of `view` replaces those whose writes it contains, so their space counts as free.
  const isReplaced = ({ replicationId, offset = 0 }: Snapshot): boolean =>
    hasReached(view, { replicationId, offset });
  const others = listed.filter((snapshot) => !isReplaced(snapshot));
  let missingBytes = neededBytes(listed, view) - freeDiskBytes - bytesOf(listed.filter(isReplaced));
  const paths: string[] = [];
  // The list is newest first. If it omits its middle, only its oldest part may go: deletions are reported by name.
  for (const { path, bytes } of others.slice(unlistedCopies > 0 ? -oldestListed : 0).reverse()) {
    if (missingBytes <= 0) break;
    paths.unshift(path);
    missingBytes -= bytes;
  }
  return paths.length === 0 ? undefined : { keep: others.length + unlistedCopies - paths.length + 1, paths };
}

/**
 * Returns the space for the new snapshot, plus twice that for Redis: an AOF doubles before its rewrite to a new file.
 */
function neededBytes(snapshots: readonly Snapshot[], { usedMemoryBytes }: ServerView): number {
  const largest = Math.max(usedMemoryBytes / maxCompression, ...snapshots.map(({ bytes }) => bytes));
  // Add room for a small AOF, but at most the snapshots' size: deleting small ones would not help a full disk.
  return 3 * Math.min(largest, usedMemoryBytes) + Math.min(smallAofBytes, bytesOf(snapshots));
}

const bytesOf = (snapshots: readonly Snapshot[]): number =>
  snapshots.reduce((sum, { bytes }) => sum + bytes, 0);

/**
 * Flags the snapshots that the plan will delete, so that the deletion is reported even if this controller dies first.
 */
export function withPruningMarks(
  snapshots: readonly PreservedSnapshot[],
  actions: readonly Action[],
): PreservedSnapshot[] {
  const copies = actions
    .filter((action) => action.kind === 'preserve')
    .filter(({ step }) => step === 'copy' || step === 'pull');
  return snapshots.map((snapshot) => {
    const copy = copies.find(({ node }) => node === snapshot.node);
    if (copy === undefined) return snapshot;
    return withFields(snapshot, { pruning: copy.prune?.paths.includes(snapshot.path) || undefined });
  });
}
