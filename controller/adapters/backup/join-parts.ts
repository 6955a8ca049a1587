/**
 * Merges a two-part backup (an RDB and the later writes) into an ordinary one (docs/design/restore.md#saving-ahead).
 */

import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import type { BackupStore } from './backup-store.ts';
import { readBackup, readGzipped, readLaterWrites, removeParts } from './backups.ts';
import { oneChunk, Tally, tapped } from './chunks.ts';
import { backupFailure, Damaged } from './failures.ts';
import { gzipped } from './gzip.ts';
import { type Backup, dataName, type Manifest, manifestName, manifestText } from './manifest.ts';
import { RdbReader } from './rdb/read-rdb.ts';
import { hasServerLike } from './server-program.ts';
import type { BackupOptions } from './take-backup.ts';
import { usingTemporaryServer } from './temporary-server.ts';

type JoinOptions = Pick<BackupOptions, 'store' | 'signal'>;

/**
 * Stores the merged RDB and its manifest, and then deletes the parts. Throws UnderstudyError. Another process
 * may join the same backup, or have died doing so. So a merged file is never replaced, and the manifest
 * describes what is read back.
 */
export async function joinParts(options: JoinOptions, parts: Backup): Promise<void> {
  const { store } = options;
  const [data, manifest] = [dataName(parts.id), manifestName(parts.id)];
  await writeIfAbsent(store, manifest, async () => {
    await writeIfAbsent(store, data, () => storeJoined(options, parts));
    const joinedManifest = await manifestOfJoined(options, parts).catch(async (cause: unknown) => {
      if (cause instanceof Damaged && !(await hasFile(store, manifest))) await store.remove(data);
      throw cause;
    });
    await store.write(manifest, oneChunk(manifestText(joinedManifest)));
  });
  // A failure is ignored: a restore must work with credentials that cannot delete.
  await removeParts(store, parts.id).catch(() => undefined);
}

const hasFile = async (store: BackupStore, name: string): Promise<boolean> =>
  (await store.names()).includes(name);

async function writeIfAbsent(store: BackupStore, name: string, write: () => Promise<void>): Promise<void> {
  if (await hasFile(store, name)) return;
  await write().catch(async (cause: unknown) => {
    if (!(await hasFile(store, name))) throw cause;
  });
}

async function storeJoined({ store, signal }: JoinOptions, parts: Backup): Promise<void> {
  if (!(await hasServerLike(parts.server)))
    throw backupFailure(`This machine has no server like ${parts.server}.`);
  const name = dataName(parts.id);
  async function* gzippedDump(folder: string): AsyncGenerator<Buffer> {
    yield* gzipped(tapped(createReadStream(join(folder, 'dump.rdb')), () => signal?.throwIfAborted()));
    // Check again just before the upload completes, because S3 overwrites silently.
    if (await hasFile(store, name)) throw backupFailure(`${name} already exists.`);
  }
  const data = {
    memoryBytes: parts.memoryBytes,
    open: () => readBackup(store, parts),
    laterWrites: () => readLaterWrites(store, parts),
  };
  await usingTemporaryServer(
    data,
    async (redis, folder) => {
      await redis.save();
      await store.write(name, gzippedDump(folder));
    },
    { signal },
  );
}

/** Reads the joined file back and builds its manifest. Throws Damaged. */
async function manifestOfJoined({ store, signal }: JoinOptions, parts: Backup): Promise<Manifest> {
  const { id, canUndo: _, ...first } = parts;
  const [tally, reader] = [new Tally(), new RdbReader()];
  const read = (name: string): AsyncIterable<Buffer> =>
    tapped(store.read(name), (chunk) => {
      signal?.throwIfAborted();
      tally.add(chunk);
    });
  for await (const chunk of readGzipped({ place: store.place, read }, dataName(id))) reader.feed(chunk);
  const { bytes: rdbBytes, keys = first.keys } = reader.end();
  return { ...first, format: 1, bytes: tally.bytes, sha256: tally.sha256(), rdbBytes, keys };
}
