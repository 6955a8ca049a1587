/** The backup of the data that a restore replaces (docs/design/restore.md#saving-ahead). */

import type { GroupNode } from '../../ports/group-nodes.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import type { BackupStore } from '../backup/backup-store.ts';
import { removeBackup, unfinishedIn } from '../backup/backups.ts';
import { oneChunk } from '../backup/chunks.ts';
import { gzipped } from '../backup/gzip.ts';
import { type Backup, isGood, isRestorable, partNames } from '../backup/manifest.ts';
import { hasServerLike } from '../backup/server-program.ts';
import { type BackupTerms, takeBackup } from '../backup/take-backup.ts';
import { canLoad } from '../backup/temporary-server.ts';
import { Tail } from './tail.ts';

interface Terms extends Pick<BackupTerms, 'group' | 'store' | 'signal'> {
  readonly primary: GroupNode;
  /** The backup that is about to be restored. */
  readonly before: string;
}

const backUp = ({ primary, ...terms }: Terms, isFirstPart = false): Promise<Backup> =>
  takeBackup({ ...terms, nodes: [primary], from: primary.name, isFirstPart });

const isUsable = (first: Backup): boolean => isGood(first) && first.notLoaded === undefined;

/** Backs up the primary while the programs run. If that fails, `saveCurrent` does all the work. */
export async function saveAhead(terms: Terms): Promise<Backup | undefined> {
  const view = await terms.primary.redis.observe();
  if (view.state !== 'answers') return undefined;
  const { version = '', usedMemoryBytes } = view;
  // Redis 6.2 replicates TTLs as durations, which a replay would extend. It takes a server to join the two parts.
  if (version.startsWith('Redis 6.') || !canLoad(usedMemoryBytes) || !(await hasServerLike(version)))
    return undefined;
  const first = await backUp(terms, true).catch(() => undefined);
  return first !== undefined && isUsable(first) ? first : undefined;
}

/** Call it once the primary refuses writes. `whole`: a first part that has its tail already. Throws UnderstudyError. */
export async function saveCurrent(terms: Terms, whole: Backup | undefined): Promise<Backup> {
  const { store, before } = terms;
  const parts = await unfinishedIn(store);
  const first = parts.find((one) => one.before === before && isUsable(one));
  const finished = whole ?? (first && (await finish(terms, first).catch(() => undefined)));
  terms.signal?.throwIfAborted();
  // Credentials that cannot delete are enough for a restore.
  for (const part of parts) if (part !== finished) await removeBackup(store, part).catch(() => undefined);
  const backup = finished ?? (await backUp(terms));
  if (isRestorable(backup)) return backup;
  throw new UnderstudyError('BackupFailed', `Today's data could not be backed up: ${backup.problem}`);
}

/** Adds the writes since the first part, if the primary's backlog still has them all. */
async function finish({ store, primary, signal }: Terms, first: Backup): Promise<Backup> {
  const tail = new Tail(primary, first, signal);
  tail.end();
  await tail.storeIn(store);
  return first;
}

/** Makes a backup of the first part of a failed restore. If the primary has crashed, it may be newer than every disk. */
export async function keepFirstPart(store: BackupStore, { id }: Backup): Promise<void> {
  if ((await unfinishedIn(store)).some((one) => one.id === id))
    await store.write(partNames(id).writes, gzipped(oneChunk('')));
}
