import { createHash } from 'node:crypto';
import { pipeline } from 'node:stream';
import { text } from 'node:stream/consumers';
import { createGunzip } from 'node:zlib';
import { codeOf } from '../ports/error-code.ts';
import type { BackupStore } from './backup-store.ts';
import { oneChunk, watched } from './chunks.ts';
import { Damaged, failureAt } from './failures.ts';
import { type Backup, dataName, manifestName, readManifest, stampOf, undoName } from './manifest.ts';
import { expired } from './retention.ts';

const concurrentReads = 16;
/** A partial file is abandoned after this long, in ms. */
const abandonedMs = 86_400_000;

/** The backups that are complete, the newest first. */
export async function backupsIn(store: BackupStore): Promise<readonly Backup[]> {
  const names = await store.names();
  const ids = names.flatMap((name) => (name.endsWith('.json') ? [name.slice(0, -'.json'.length)] : []));
  const read = async (id: string): Promise<Backup[]> => {
    try {
      const backup = readManifest(id, await text(await store.read(manifestName(id))));
      const canUndo = names.includes(undoName(id));
      return backup === undefined ? [] : [{ ...backup, ...(canUndo ? { canUndo } : {}) }];
    } catch (cause) {
      // Retention may have deleted it since the listing.
      if (!(await store.names()).includes(manifestName(id))) return [];
      throw failureAt(store.place, cause);
    }
  };
  const backups: Backup[] = [];
  ids.sort().reverse();
  while (ids.length > 0)
    backups.push(...(await Promise.all(ids.splice(0, concurrentReads).map(read))).flat());
  return backups;
}

/** The restore before which this backup was made has come to its end, so it can be undone. */
export async function noteRestored(
  store: BackupStore,
  { id, before = '' }: Pick<Backup, 'id' | 'before'>,
): Promise<void> {
  await store.write(undoName(id), oneChunk(before));
}

/** Deletes expired backups, and the partial files of killed ones. */
export async function removeOld(store: BackupStore, backups: readonly Backup[], keep: number): Promise<void> {
  for (const { id, canUndo } of expired(backups, keep)) {
    if (canUndo === true) await store.remove(undoName(id));
    await store.remove(manifestName(id));
    await store.remove(dataName(id));
  }
  const cutoff = stampOf(Date.now() - abandonedMs);
  for (const name of await store.names())
    if (/^\d{8}T\d{6}Z-.+\.part$/.test(name) && name < cutoff) await store.remove(name);
}

/** Streams a backup's RDB. Throws UnderstudyError; a wrong checksum shows only at the end. */
export async function* readBackup(
  store: BackupStore,
  { id, sha256 }: Pick<Backup, 'id' | 'sha256'>,
): AsyncGenerator<Buffer> {
  const file = `${store.place.replace(/\/$/, '')}/${dataName(id)}`;
  const hash = createHash('sha256');
  try {
    const hashed = watched(await store.read(dataName(id)), (chunk) => void hash.update(chunk));
    yield* pipeline(hashed, createGunzip({ chunkSize: 65_536 }), () => undefined);
  } catch (cause) {
    const failure = failureAt(`${file} cannot be read`, cause);
    throw String(codeOf(cause)).startsWith('Z_') ? new Damaged(failure.message) : failure;
  }
  if (hash.digest('hex') !== sha256)
    throw new Damaged(`${file} is damaged: its checksum differs from the one in its manifest.`);
}
