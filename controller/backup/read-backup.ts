import { createHash } from 'node:crypto';
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { codeOf } from '../ports/error-code.ts';
import type { BackupStore } from './backup-store.ts';
import { watched } from './chunks.ts';
import { Damaged, failureAt } from './failures.ts';
import { type Backup, dataName } from './manifest.ts';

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
