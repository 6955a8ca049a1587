/** Makes an ordinary backup of one in two parts (docs/design/restore.md#saving-ahead). */
import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import { UnderstudyError } from '../ports/understudy-error.ts';
import { readBackup, readLaterWrites, removeParts } from './backups.ts';
import { byteCount, oneChunk } from './chunks.ts';
import { type Backup, dataName, manifestName, manifestText } from './manifest.ts';
import { hasServerLike } from './server-program.ts';
import { type BackupTerms, upload } from './take-backup.ts';
import { withTemporaryServer } from './temporary-server.ts';

/** The parts go only once the whole has been read back. Throws UnderstudyError. */
export async function joinParts(terms: Pick<BackupTerms, 'store' | 'signal'>, parts: Backup): Promise<void> {
  const { store, signal } = terms;
  const { id, canUndo: _, ...first } = parts;
  if (!(await hasServerLike(first.server)))
    throw new UnderstudyError('BackupFailed', `This machine has no server like ${first.server}.`);
  // An attempt that was killed may have left it.
  if ((await store.names()).includes(dataName(id))) await store.remove(dataName(id));
  const data = {
    memoryBytes: first.memoryBytes,
    open: () => readBackup(store, parts),
    laterWrites: () => readLaterWrites(store, parts),
  };
  const { summary, ...file } = await withTemporaryServer(
    data,
    async (redis, folder) => {
      await redis.save();
      return upload(terms, dataName(id), { content: createReadStream(join(folder, 'dump.rdb')) });
    },
    { signal },
  );
  const whole = {
    ...first,
    ...file,
    format: 1,
    rdbBytes: summary.bytes,
    keys: summary.keys ?? first.keys,
  } as const;
  await byteCount(readBackup(store, { ...whole, id }));
  await store.write(manifestName(id), oneChunk(manifestText(whole)));
  // Credentials that cannot delete are enough for a restore.
  await removeParts(store, id).catch(() => undefined);
}
