import { setImmediate } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import type { Copy } from '../find-copy.ts';
import { type Entry, RdbReader } from '../rdb/read-rdb.ts';
import { fromPayload } from '../rdb/stored-value.ts';
import { keyspaceOf } from '../server-facts.ts';
import { usingTemporaryServer } from '../temporary-server.ts';
import { keyPattern } from './key-pattern.ts';

interface Progress {
  step(text: string): void;
  /** How much of the step is done, from 0 to 1. */
  advance(fraction: number): void;
}

export interface KeySelection {
  readonly copy: Copy;
  readonly pattern: string;
  readonly progress: Progress;
}

/** Each call reads the selected keys again, in batches that stay within one database. */
export type KeySource = () => AsyncIterable<readonly Entry[]>;

const maxBatchKeys = 1_000;
const maxBatchMemoryBytes = 524_288;
/** An entry keeps its whole input chunk in memory, so a batch may span only this much of the file. */
const maxBatchSpanBytes = 4_194_304;

class UnknownFormat extends Error {}

/**
 * Gives `work` the matching keys of a backup or snapshot, parsed from its RDB. If the format turns out to be unknown,
 * `work` runs again on a temporary Redis. So `work` must read the source once to the end before it changes anything.
 */
export async function usingKeySource<T>(
  selection: KeySelection,
  work: (source: KeySource) => Promise<T>,
): Promise<T> {
  const isOneFile = selection.copy.laterWrites === undefined;
  try {
    if (isOneFile) return await work(() => fromFile(selection));
  } catch (cause) {
    if (!(cause instanceof UnknownFormat)) throw cause;
  }
  selection.progress.step(
    `${isOneFile ? 'its format is new to this version of Understudy' : 'it has two parts'}: loading it into a temporary server`,
  );
  return usingTemporaryServer(selection.copy, (redis) => work(() => fromServer(redis, selection)));
}

async function* fromFile({ copy, pattern, progress }: KeySelection): AsyncGenerator<readonly Entry[]> {
  const reader = new RdbReader(keyPattern(pattern));
  yield* batchesOf(copy.open(), reader, (position) =>
    progress.advance(Math.min(1, position / copy.rdbBytes)),
  );
  if (reader.end().keys === undefined) throw new UnknownFormat();
}

/**
 * Parses an RDB stream, and yields its keys in batches that stay within one database. The caller checks `reader.end()`.
 */
export async function* batchesOf(
  content: AsyncIterable<Buffer>,
  reader: RdbReader,
  onRead?: (position: number) => void,
): AsyncGenerator<readonly Entry[]> {
  const batch: Entry[] = [];
  let [position, batchStart, memoryBytes] = [0, 0, 0];
  for await (const chunk of content) {
    position += chunk.length;
    for (const entry of reader.feed(chunk)) {
      const isFull =
        batch.length >= maxBatchKeys ||
        memoryBytes >= maxBatchMemoryBytes ||
        position - batchStart >= maxBatchSpanBytes;
      if (isFull || batch[0]?.database !== entry.database) {
        if (batch.length > 0) yield batch.splice(0);
        [batchStart, memoryBytes] = [position, 0];
      }
      batch.push(entry);
      memoryBytes += entry.memoryBytes;
    }
    onRead?.(position);
  }
  if (batch.length > 0) yield batch;
}

/** Parses the next batch while the primary works on the current one. */
export async function* readingAhead<T>(batches: AsyncIterable<T>): AsyncGenerator<T> {
  const iterator = batches[Symbol.asyncIterator]();
  let next = iterator.next();
  try {
    for (let current = await next; current.done !== true; current = await next) {
      // The caller first gets to send its request.
      next = setImmediate().then(() => iterator.next());
      next.catch(() => undefined);
      yield current.value;
    }
  } finally {
    await iterator.return?.();
  }
}

async function* fromServer(
  redis: Redis,
  { pattern, progress }: KeySelection,
): AsyncGenerator<readonly Entry[]> {
  const keyspace = await keyspaceOf(redis);
  const total = [...keyspace.values()].reduce((sum, keys) => sum + keys, 0);
  const matches = keyPattern(pattern);
  let scanned = 0;
  for (const database of keyspace.keys()) {
    await redis.select(database);
    for await (const keys of redis.scanBufferStream({ count: 200 }) as AsyncIterable<Buffer[]>) {
      const batch = (
        await Promise.all(keys.filter(matches).map((key) => dumpKey(redis, database, key)))
      ).flat();
      if (batch.length > 0) yield batch;
      scanned += keys.length;
      progress.advance(scanned / total);
    }
  }
}

async function dumpKey(redis: Redis, database: number, key: Buffer): Promise<Entry[]> {
  // DUMP comes last, so a key that expires in between is left out.
  const [expiry, memory, payload] = await Promise.all([
    redis.pexpiretime(key),
    redis.memory('USAGE', key),
    redis.dumpBuffer(key),
  ]);
  if (payload === null) return [];
  const expiresAt = Number(expiry) < 0 ? undefined : BigInt(expiry);
  return [{ ...fromPayload(payload), database, key, expiresAt, memoryBytes: Number(memory) }];
}
