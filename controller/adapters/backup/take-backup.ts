import { plural } from '../../../crd/plural.ts';
import { wholeSecond } from '../../../reconcilers/facts/iso-time.ts';
import { formatBytes } from '../../../reconcilers/report/quantities.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import type { RdbStream } from '../../ports/rdb-stream.ts';
import type { SerialQueue } from '../../ports/task.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { answeringNodes, backupSource, type ProbedNode } from './acting-primary.ts';
import { withNewId } from './backup-id.ts';
import type { BackupStore } from './backup-store.ts';
import { backupsIn, readBackup, removeOld } from './backups.ts';
import { oneChunk, Tally, tapped } from './chunks.ts';
import { backupFailure, failureAt } from './failures.ts';
import { gzipped } from './gzip.ts';
import { type Backup, filesOf, isRestorable, type Manifest, manifestText, rankOf } from './manifest.ts';
import { isProvedOwn, type Owner, ownerFields } from './ownership.ts';
import { RdbReader, type RdbSummary } from './rdb/read-rdb.ts';
import { hasShrunk } from './retention.ts';
import { verifyBackup } from './verify-backup.ts';

export interface BackupOptions extends Owner {
  readonly nodes: Iterable<GroupNode>;
  readonly store: BackupStore;
  /** The node to back up, whatever its role. Default: see `backupSource`. */
  readonly from?: string | undefined;
  /** The ID of the backup that is about to be restored, if this one is made to undo that. */
  readonly before?: string;
  /** True for a two-part backup: the caller will store the writes that follow this RDB in a second file. */
  readonly isFirstPart?: boolean;
  /** How many good backups to keep. Default: all. */
  readonly keep?: number | undefined;
  /** The IDs of backups that retention must not delete. */
  readonly spared?: readonly string[];
  readonly say?: (step: string) => void;
  readonly warn?: (warning: string) => void;
  /** Called before retention, which may still fail. */
  readonly onStored?: (id: string) => void;
  readonly loads: SerialQueue;
  readonly signal?: AbortSignal | undefined;
}

/** Copies a standby's data to the store, verifies it and applies retention. Throws UnderstudyError. */
export async function takeBackup(options: BackupOptions): Promise<Backup> {
  const { store, before, signal, say, isFirstPart = false } = options;
  const { node, view } = await chooseSource(options);
  const { snapshot } = node;
  if (snapshot === undefined)
    throw new UnderstudyError('NotSupported', `${node.name} gives no copies of its data.`);
  const format = isFirstPart ? 2 : 1;
  const copied = await withNewId(store, node.name, async ({ id, at }) => {
    // List in parallel with the upload, as stopped programs may be waiting. An unreadable manifest must not
    // prevent a backup.
    const earlierBackups = backupsIn(store).catch(() => []);
    say?.(`copying the data of ${node.name} to ${store.place}`);
    const stream = await snapshot(undefined, signal);
    const { replicationId, offset } = stream;
    const uploaded = await upload(store, filesOf({ id, format }).data, stream);
    return { id, at, earlierBackups, replicationId, offset, ...uploaded };
  });
  const { id, at, earlierBackups, replicationId, offset, summary, bytes, sha256 } = copied;
  const memoryBytes = view.usedMemoryBytes;
  // The programs are stopped for a one-part backup before a restore, so its verification skips the test load.
  const isUrgent = before !== undefined && !isFirstPart;
  say?.('reading it back to verify it');
  const open = (): AsyncIterable<Buffer> =>
    tapped(readBackup(store, { id, format, sha256 }), () => signal?.throwIfAborted());
  const manifest: Manifest = {
    format,
    ...ownerFields(options),
    node: node.name,
    ...timeFields(wholeSecond(at), await earlierBackups),
    replicationId,
    offset,
    server: view.version ?? 'Redis',
    memoryBytes,
    rdbBytes: summary.bytes,
    bytes,
    sha256,
    ...(before === undefined ? {} : { before }),
    ...(await verifyBackup({ memoryBytes, open }, summary, { isUrgent, loads: options.loads, signal })),
  };
  await store.write(filesOf({ id, format }).manifest, oneChunk(manifestText(manifest)));
  const backup = { ...manifest, id };
  options.onStored?.(id);
  signal?.throwIfAborted();
  await applyRetention(options, backup);
  return backup;
}

/** Makes a backup sort after the earlier ones, even if its clock or theirs was wrong. */
function timeFields(time: string, [newest]: readonly Backup[]): Pick<Manifest, 'time' | 'sortTime'> {
  const isInOrder = newest === undefined || rankOf(newest) < rankOf({ time });
  return isInOrder ? { time } : { time, sortTime: wholeSecond(rankOf(newest) + 1_000) };
}

/** Checks the RDB while it compresses and stores it. */
async function upload(
  store: BackupStore,
  name: string,
  { content, close }: Pick<RdbStream, 'content' | 'close'>,
): Promise<Pick<Manifest, 'bytes' | 'sha256'> & { readonly summary: RdbSummary }> {
  const reader = new RdbReader();
  const tally = new Tally();
  const parsed = tapped(content, (chunk) => reader.feed(chunk));
  await store.write(name, tapped(gzipped(parsed), tally.add)).finally(close);
  try {
    return { summary: reader.end(), bytes: tally.bytes, sha256: tally.sha256() };
  } catch (cause) {
    await store.remove(name);
    throw cause;
  }
}

async function applyRetention(options: BackupOptions, backup: Backup): Promise<void> {
  const { store, keep, spared = [], warn } = options;
  if (keep === undefined) return;
  const size = ({ keys, rdbBytes }: Backup): string =>
    `${plural(keys ?? 'unknown', 'key')} (${formatBytes(rdbBytes)})`;
  try {
    const backups = (await backupsIn(store)).filter((one) => isProvedOwn(options, one, backup.replicationId));
    const previous = backups.find(
      (one) => rankOf(one) < rankOf(backup) && one.before === undefined && isRestorable(one),
    );
    if (previous !== undefined && hasShrunk(previous, backup))
      warn?.(
        `The data has shrunk from ${size(previous)} to ${size(backup)}. ${previous.id} is retained until it grows back.`,
      );
    const deletable = backups.filter(({ id }) => !spared.includes(id));
    await removeOld(store, deletable, keep);
  } catch (cause) {
    const { message } = failureAt(store.place, cause);
    throw backupFailure(`${backup.id} was stored, but old backups cannot be deleted: ${message}`);
  }
}

async function chooseSource({ nodes, from, status }: BackupOptions): Promise<ProbedNode> {
  if (from === undefined) return backupSource(await answeringNodes(nodes), status);
  const [source] = await answeringNodes([...nodes].filter(({ name }) => name === from));
  if (source === undefined) throw backupFailure(`No Redis on ${from} answered.`);
  return source;
}
