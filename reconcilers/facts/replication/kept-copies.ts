/** Lists preserved snapshots ("copies"): RDB files of diverged data, saved before a full resync would overwrite it. */
import type { PreservedSnapshot } from '../../../crd/status.ts';
import { hasReached, type Position } from '../../lineage/compare.ts';
import { isMovedByPings } from '../../lineage/history.ts';
import type { GroupFacts, NodeFacts } from '../group-facts.ts';
import type { HostCopy, ServerView, SnapshotDisk } from '../observation.ts';
import { epochOf } from '../situation.ts';
import { offWall, type Wall } from '../time/wall-clock.ts';
import type { ClosedData } from './preserving.ts';

interface KeptCopy extends HostCopy {
  readonly node: string;
  /** When it was made (ms). */
  readonly at: number;
}

/** How far (ms) the clock of a host may be behind the controller's. */
const clockSlackMs = 60_000;

const madeAt = ({ time }: HostCopy, wall: Wall): number =>
  time === undefined ? 0 : offWall(wall, Date.parse(time)) - clockSlackMs;

/** Returns the snapshots in the host's index, newest first. Without an index: the last one that the host reported. */
function copiesOnHost(
  { name, memory: { preserved: own }, host }: NodeFacts,
  epoch: number,
  wall: Wall,
): KeptCopy[] {
  if (host.state === 'answers' && host.copies !== undefined)
    return host.copies.map((copy) => ({
      ...copy,
      at: madeAt(copy, wall),
      ...(copy.path === own?.path ? own : {}),
      node: name,
    }));
  return own === undefined ? [] : [{ ...own, node: name, epoch }];
}

/**
 * Forgets the last snapshot once its host's index lacks it. Otherwise it would count again whenever that host
 * is unreachable. `probedAt` (ms) is when this probe began.
 */
export function lastCopyNow({ host, memory: { preserved } }: NodeFacts, probedAt: number): typeof preserved {
  const index = host.state === 'answers' && probedAt > (preserved?.at ?? 0) ? host.copies : undefined;
  return index === undefined || index.some(({ path }) => path === preserved?.path) ? preserved : undefined;
}

const copiesOnController = ({ name, pulled }: NodeFacts, wall: Wall): KeptCopy[] =>
  (pulled?.copies ?? []).map((copy) => ({ ...copy, at: madeAt(copy, wall), node: name }));

type Group = Pick<GroupFacts, 'nodes' | 'now' | 'wall'>;

/**
 * Whether a snapshot, taken at this replication ID and offset at time `at` (ms), has all of a server's data.
 * A replica must not be past that offset. If the primary of that ID is closed, the server may be past it by
 * replication PINGs alone. For a primary that accepts writes, the answer is always no: without a replica, its
 * writes do not move its offset.
 */
export function hasNoDataBeyond(
  { nodes, now }: Group,
  view: ServerView,
  { replicationId, offset, at }: Pick<KeptCopy, 'replicationId' | 'offset' | 'at'>,
): boolean {
  const closed = closedData(nodes, view);
  if (closed === undefined) return isReplicaWithin(view, { replicationId, offset });
  if (replicationId === undefined || !closed.ids.includes(replicationId)) return false;
  // A snapshot from before the primary was closed to writes may lack more than PINGs.
  return isMovedByPings(offset, closed.offset, closingMs) && isMovedByPings(offset, view.offset, now - at);
}

const isReplicaWithin = (view: ServerView, position: Position): boolean =>
  view.role === 'replica' && hasReached(position, view);

/** A probe may first see a primary refuse writes up to this long (ms) after its data was saved. */
const closingMs = 5_000;

/** If the primary with this server's replication ID is closed, returns its offset at closing and its IDs since. */
export function closedData(
  nodes: readonly NodeFacts[],
  { replicationId }: ServerView,
): ClosedData | undefined {
  return nodes.find(({ primary }) => primary?.replicationId === replicationId)?.memory.closed;
}

/** Returns a preserved snapshot, on any node, with all of this server's data. A resync then needs no new one. */
export function copyHolding(
  group: Group & Pick<GroupFacts, 'status'>,
  view: ServerView,
): KeptCopy | undefined {
  const epoch = epochOf(group.status);
  // A snapshot at or past a replica's offset always counts, even one that `hasNoDataBeyond` rejects.
  // The replica's own snapshot would add nothing to it.
  return group.nodes
    .flatMap((node) => [...copiesOnHost(node, epoch, group.wall), ...copiesOnController(node, group.wall)])
    .find((copy) => isReplicaWithin(view, copy) || hasNoDataBeyond(group, view, copy));
}

/**
 * A probe lists this many of a host's newest and oldest snapshots, and counts those in between.
 * deploy/node/snapshots.sh has the same numbers.
 */
export const newestListed = 40;
export const oldestListed = 10;

type Place = Pick<PreservedSnapshot, 'node' | 'path'>;

/** The name by which commands refer to a snapshot. */
export const keptId = ({ node, path }: Place): string =>
  `${node}/${path.slice(path.lastIndexOf('/') + 1).replace(/\.rdb$/, '')}`;

/**
 * True if the entry is no snapshot, but a folder of files that a pod's Redis could not load (the chart's damaged.sh).
 */
export const isDamagedFiles = ({ path }: Pick<Place, 'path'>): boolean => /^volume:.*-damaged$/.test(path);

export const isOnPodVolume = ({ path }: Pick<Place, 'path'>): boolean => path.startsWith('volume:');

/**
 * Names where a snapshot is stored, for messages. A prefix of the path, such as `backups:`, gives the kind of store.
 */
export function placeOf({
  node,
  path,
  onController,
}: Place & Pick<PreservedSnapshot, 'onController'>): string {
  if (onController !== true || isOnPodVolume({ path })) return node;
  if (path.startsWith('backups:')) return 'the backup target';
  return path.startsWith('database:') ? 'the database server' : "the controller's machine";
}

export const isSameSnapshot = (one: Place, other: Place): boolean =>
  one.node === other.node && one.path === other.path;

/** The preserved snapshots of all nodes, newest first. Those of an unreachable host stay as they were recorded. */
export function preservedCopies({ nodes, status, wall }: GroupFacts): PreservedSnapshot[] {
  const folders = nodes.flatMap((node): Folder[] => [
    {
      node,
      found: copiesOnHost(node, epochOf(status), wall),
      disk: node.host.state === 'answers' ? node.host : undefined,
    },
    { node, found: copiesOnController(node, wall), disk: node.pulled, onController: true },
  ]);
  return folders.reduceRight(withFolder, status.preserved ?? []);
}

/** The snapshots of one node on its host, or on the controller. */
interface Folder extends Pick<PreservedSnapshot, 'onController'> {
  readonly node: NodeFacts;
  readonly found: readonly HostCopy[];
  /** undefined: the disk could not be probed. */
  readonly disk: SnapshotDisk | undefined;
}

/** Updates the recorded list with one folder's contents: adds new snapshots, and drops those that were deleted. */
function withFolder(known: readonly PreservedSnapshot[], folder: Folder): PreservedSnapshot[] {
  const { node, found, disk, onController } = folder;
  const place = { node: node.name, ...(onController && { onController }) };
  const all = mergeSnapshots(
    known,
    found.map(({ path, bytes, epoch }) => ({ ...place, path, bytes, epoch })),
  );
  const own = all.filter((snapshot) => snapshot.node === node.name && snapshot.onController === onController);
  // A host without an index reports no deletions.
  const remaining =
    disk?.copies === undefined
      ? own.slice(0, newestListed + oldestListed)
      : own.filter((snapshot) => found.some(({ path }) => path === snapshot.path));
  return all.filter((snapshot) => !own.includes(snapshot) || remaining.includes(snapshot));
}

/** Inserts each snapshot that status lacks after the next newer one of its host, or first if there is none. */
function mergeSnapshots(
  known: readonly PreservedSnapshot[],
  found: readonly PreservedSnapshot[],
): PreservedSnapshot[] {
  const all = [...known];
  let newerIndex = -1;
  for (const snapshot of found) {
    const at = all.findIndex((other) => isSameSnapshot(other, snapshot));
    newerIndex = at < 0 ? newerIndex + 1 : at;
    if (at < 0) all.splice(newerIndex, 0, snapshot);
  }
  return all;
}
