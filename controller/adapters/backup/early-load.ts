import { type CipherGCM, createCipheriv, randomBytes } from 'node:crypto';
import { createGunzip } from 'node:zlib';
import { keyspaceOf } from './server-facts.ts';
import { canLoad, withTemporaryServer } from './temporary-server.ts';

/** Redis drops a reader that takes nothing for its `repl-timeout`, so the copy waits no longer than this (ms) for the load. */
const stallMs = 3_000;

/** The test load of a backup, from its packed bytes on their way to the store. It never fails the copy. */
export interface EarlyLoad {
  /** The same stream; the temporary server gets each chunk as it passes. */
  passing(packed: AsyncIterable<Buffer>): AsyncIterable<Buffer>;
  /** undefined: it has failed, and only a load from the store can tell whether the backup is to blame. */
  readonly keyspace: Promise<ReadonlyMap<number, number> | undefined>;
  /** Whether these are the very bytes that have passed. Call it once, after their end. */
  isSame(stored: AsyncIterable<Buffer>): Promise<boolean>;
  /** Resolves when the server is gone. */
  cancel(): Promise<unknown>;
}

/** undefined: there is no server, or too little memory for it beside the fork of a Redis on this machine. */
export function loadEarly(memoryBytes: number, signal: AbortSignal | undefined): EarlyLoad | undefined {
  if (!canLoad(2 * memoryBytes)) return undefined;
  const unpacker = createGunzip({ chunkSize: 262_144 }).on('error', () => undefined);
  const stopper = new AbortController();
  const keyspace = withTemporaryServer({ memoryBytes, open: () => unpacker }, keyspaceOf, {
    signal: signal === undefined ? stopper.signal : AbortSignal.any([signal, stopper.signal]),
  })
    .catch(() => undefined)
    .finally(() => unpacker.destroy());
  const cancel = (): Promise<unknown> => {
    stopper.abort();
    unpacker.destroy();
    return keyspace;
  };
  const drained = (): Promise<void> =>
    new Promise((resolve) => {
      const timer = setTimeout(cancel, stallMs);
      const done = (): void => {
        clearTimeout(timer);
        unpacker.off('drain', done).off('close', done);
        resolve();
      };
      unpacker.on('drain', done).on('close', done);
    });
  // GMAC under a random key tells two streams apart as surely as a second SHA-256 would, in a tenth of the time.
  const key = randomBytes(16);
  const newMac = (): CipherGCM => createCipheriv('aes-128-gcm', key, Buffer.alloc(12));
  const passed = newMac();
  const isSame = async (stored: AsyncIterable<Buffer>): Promise<boolean> => {
    const read = newMac();
    for await (const chunk of stored) read.setAAD(chunk);
    passed.final();
    read.final();
    return passed.getAuthTag().equals(read.getAuthTag());
  };
  async function* passing(packed: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const chunk of packed) {
      passed.setAAD(chunk);
      if (unpacker.writableNeedDrain) await drained();
      if (!unpacker.destroyed) unpacker.write(chunk);
      yield chunk;
    }
    unpacker.end();
  }
  return { passing, keyspace, isSame, cancel };
}
