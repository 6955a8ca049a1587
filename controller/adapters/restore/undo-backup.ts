/** The backup of the data that a restore replaces (docs/design/restore.md#saving-ahead). */

import type { GroupNode } from '../../ports/group-nodes.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import type { BackupStore } from '../backup/backup-store.ts';
import { readLaterWrites, removeBackup, unfinishedIn } from '../backup/backups.ts';
import { byteCount } from '../backup/chunks.ts';
import { gzipped } from '../backup/gzip.ts';
import { type Backup, isGood, isRestorable, partNames } from '../backup/manifest.ts';
import { hasServerLike } from '../backup/server-program.ts';
import { type BackupTerms, takeBackup } from '../backup/take-backup.ts';
import { canLoad } from '../backup/temporary-server.ts';
import { onlyWrites } from './later-writes.ts';

interface Terms extends Pick<BackupTerms, 'group' | 'store' | 'signal'> {
  readonly primary: GroupNode;
  /** The backup that is about to be restored. */
  readonly before: string;
}

const backUp = ({ primary, ...terms }: Terms, isFirstPart = false): Promise<Backup> =>
  takeBackup({ ...terms, nodes: [primary], from: primary.name, isFirstPart });

/** Backs up the primary while the programs run. If that fails, `saveCurrent` does all the work. */
export async function saveAhead(terms: Terms): Promise<void> {
  const view = await terms.primary.redis.observe();
  if (view.state !== 'answers') return;
  const { version = '', usedMemoryBytes } = view;
  // Redis 6.2 replicates TTLs as durations, which a replay would extend. It takes a server to join the two parts.
  if (version.startsWith('Redis 6.') || !canLoad(usedMemoryBytes) || !(await hasServerLike(version))) return;
  await backUp(terms, true).catch(() => undefined);
}

/** Call it once the primary refuses writes. Throws UnderstudyError. */
export async function saveCurrent(terms: Terms): Promise<Backup> {
  const { store, before } = terms;
  const parts = await unfinishedIn(store);
  const first = parts.find((one) => one.before === before && isGood(one) && one.notLoaded === undefined);
  const finished = first && (await finish(store, terms.primary, first).catch(() => undefined));
  terms.signal?.throwIfAborted();
  // Credentials that cannot delete are enough for a restore.
  for (const part of parts) if (part !== finished) await removeBackup(store, part).catch(() => undefined);
  const backup = finished ?? (await backUp(terms));
  if (isRestorable(backup)) return backup;
  throw new UnderstudyError('BackupFailed', `Today's data could not be backed up: ${backup.problem}`);
}

/** Adds the writes since the first part, if the primary's backlog still has them all. */
async function finish(store: BackupStore, primary: GroupNode, first: Backup): Promise<Backup | undefined> {
  const { id, replicationId, offset } = first;
  const view = await primary.redis.observe();
  if (view.state !== 'answers' || view.role !== 'primary' || view.replicationId !== replicationId)
    return undefined;
  if (view.backlog === undefined || view.backlog.start > offset + 1 || primary.snapshot === undefined)
    return undefined;
  const { content, close } = await primary.snapshot({ replicationId, offset, bytes: view.offset - offset });
  await store.write(partNames(id).writes, gzipped(onlyWrites(content))).finally(close);
  await byteCount(readLaterWrites(store, first));
  return first;
}
