import type { PreservedSnapshot, Status } from '../../crd/status.ts';
import type { Action, Pruning } from '../action.ts';
import type { HostCopy, ServerView, SnapshotDisk } from '../facts/observation.ts';
import { oldestListed } from '../facts/replication/kept-copies.ts';
import { withFields } from '../fields.ts';
import { hasReached } from '../lineage/compare.ts';

/** A snapshot may be much smaller than the data is in memory, but hardly ever by more than this. */
export const maxCompression = 10;

/** Redis lets an AOF grow to this size before it rewrites it, however small the data set is. */
const smallAofBytes = 64 * 1024 * 1024;

type Snapshot = Pick<HostCopy, 'path' | 'bytes' | 'replicationId'> & { readonly offset?: number };

/**
 * The oldest snapshots that a host must delete when it preserves `view`, so that Redis can still write its own files.
 * undefined: the disk has room, and all stay.
 */
export function pruningFor(
  { name, disk, view }: { name: string; disk: SnapshotDisk; view: ServerView },
  { preserved = [] }: Status,
): Pruning | undefined {
  const { freeDiskBytes, unlistedCopies = 0 } = disk;
  if (freeDiskBytes === undefined) return undefined;
  // The first release's node script keeps no index.
  const listed: readonly Snapshot[] =
    disk.copies ?? preserved.filter(({ node, onController }) => node === name && onController !== true);
  const isReplaced = ({ replicationId, offset = 0 }: Snapshot): boolean =>
    hasReached(view, { replicationId, offset });
  const others = listed.filter((snapshot) => !isReplaced(snapshot));
  let missing = neededBytes(listed, view) - freeDiskBytes - bytesOf(listed.filter(isReplaced));
  const paths: string[] = [];
  // An unlisted snapshot could not be named in the notification, so it waits for a later copy.
  for (const { path, bytes } of others.slice(unlistedCopies > 0 ? -oldestListed : 0).reverse()) {
    if (missing <= 0) break;
    paths.unshift(path);
    missing -= bytes;
  }
  return paths.length === 0 ? undefined : { keep: others.length + unlistedCopies - paths.length + 1, paths };
}

/** Room for the new snapshot, and twice that for Redis: an AOF doubles before it is rewritten beside itself. */
function neededBytes(snapshots: readonly Snapshot[], { usedMemoryBytes }: ServerView): number {
  const largest = Math.max(usedMemoryBytes / maxCompression, ...snapshots.map(({ bytes }) => bytes));
  // Deleting a few small snapshots would not help a disk that something else has filled.
  return 3 * Math.min(largest, usedMemoryBytes) + Math.min(smallAofBytes, bytesOf(snapshots));
}

const bytesOf = (snapshots: readonly Snapshot[]): number =>
  snapshots.reduce((sum, { bytes }) => sum + bytes, 0);

/** Records what a planned copy will delete, so that the deletion is reported even if this controller dies first. */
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
