/** Backs up the data that a restore will replace, for `restore --undo` (docs/design/restore.md#saving-ahead). */

import type { GroupNode } from '../../ports/group-nodes.ts';
import type { BackupStore } from '../backup/backup-store.ts';
import { backupsIn, removeBackup } from '../backup/backups.ts';
import { backupFailure } from '../backup/failures.ts';
import { type Backup, hasTwoParts, isGood, isRestorable } from '../backup/manifest.ts';
import { isOwn } from '../backup/ownership.ts';
import { hasServerLike } from '../backup/server-program.ts';
import { type BackupOptions, takeBackup } from '../backup/take-backup.ts';
import { canLoad } from '../backup/temporary-server.ts';
import { Tail } from './tail.ts';

interface Options extends Pick<BackupOptions, 'group' | 'status' | 'store' | 'signal' | 'loads'> {
  readonly primary: GroupNode;
  /** The backup that is about to be restored. */
  readonly before: string;
}

async function backUp({ primary, ...options }: Options, isFirstPart = false): Promise<Backup> {
  const backup = await takeBackup({ ...options, nodes: [primary], from: primary.name, isFirstPart });
  if (isRestorable(backup)) return backup;
  throw backupFailure(`Today's data could not be backed up: ${backup.problem}`);
}

/** True if this backup is a usable first part: a snapshot to which the later writes (the tail) can be added. */
export const canAddTail = (first: Backup): boolean =>
  hasTwoParts(first) && isGood(first) && first.notLoaded === undefined;

/**
 * True if this machine can take the backup in two parts. That needs a local server to join them, and Redis 7:
 * 6.2 replicates TTLs as durations, which a replay extends.
 */
export async function canSaveInParts(primary: GroupNode): Promise<boolean> {
  const view = await primary.redis.observe();
  if (view.state !== 'answers') return false;
  const { version = '', usedMemoryBytes } = view;
  return !version.startsWith('Redis 6.') && canLoad(usedMemoryBytes) && hasServerLike(version);
}

/** Backs up the primary while the programs run, if possible as a first part. Throws UnderstudyError. */
export async function saveAhead(options: Options): Promise<Backup> {
  return backUp(options, await canSaveInParts(options.primary));
}

/**
 * Finishes the backup once the primary refuses writes. Adds the later writes to the snapshot with the ID
 * `ahead`, if the backlog still has them, or else takes a full backup. Without `ahead`, it looks for
 * the group's own first part. Throws UnderstudyError.
 */
export async function saveCurrent(options: Options, ahead: string | undefined): Promise<Backup> {
  const { store, before, primary, signal } = options;
  const first = (await backupsIn(store).catch(() => [])).find(
    (one) =>
      one.isFirstPart === true &&
      one.before === before &&
      (ahead === undefined ? isOwn(options, one) : one.id === ahead),
  );
  if (first !== undefined && canAddTail(first)) {
    const tail = new Tail(primary, first, signal);
    tail.end();
    if (await tail.storeIn(store).catch(() => false)) return first;
  }
  signal?.throwIfAborted();
  return backUp(options);
}

/** Deletes the backup that was saved ahead. Call it only once status names the whole backup that replaces it. */
export async function removeSuperseded(store: BackupStore, ahead: string): Promise<void> {
  const backup = (await backupsIn(store)).find(({ id }) => id === ahead);
  // A failure is ignored: a restore must work with credentials that cannot delete.
  if (backup !== undefined) await removeBackup(store, backup).catch(() => undefined);
}
