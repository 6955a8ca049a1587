import { setImmediate } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import { formatBytes } from '../../../../reconcilers/report/quantities.ts';
import { terminalText } from '../../../ports/terminal-text.ts';
import { backupFailure } from '../failures.ts';
import type { Copy } from '../find-copy.ts';
import { bodyBytesOf, type Entry, RdbReader } from '../rdb/read-rdb.ts';
import { fromPayload, largestPartOf } from '../rdb/stored-value.ts';
import { keyspaceOf } from '../server-facts.ts';
import { usingTemporaryServer } from '../temporary-server.ts';
import { keyPattern } from './key-pattern.ts';
import { ValueReader } from './value-reader.ts';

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

export interface KeySource {
  /** Each call reads the selected keys again, in batches that stay within one database. */
  batches(): AsyncIterable<readonly Entry[]>;
  readonly values: ValueReader;
}

const maxBatchKeys = 1_000;
const maxBatchMemoryBytes = 524_288;
/** An entry keeps its whole input chunk in memory, so a batch may span only this much of the file. */
const maxBatchSpanBytes = 4_194_304;

/** While a value is dumped from a temporary server, that server and this process each hold up to two copies. */
const dumpCopies = 4;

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
  await using values = new ValueReader(selection.copy);
  try {
    if (isOneFile) return await work({ batches: () => fromFile(selection), values });
  } catch (cause) {
    if (!(cause instanceof UnknownFormat)) throw cause;
  }
  selection.progress.step(
    `${isOneFile ? 'its format is new to this version of Understudy' : 'it has two parts'}: loading it into a temporary server`,
  );
  // Measured before the load, whose files count as used memory in a container while they are cached.
  const freeBytes = process.availableMemory() - selection.copy.memoryBytes;
  return await usingTemporaryServer(selection.copy, (redis) =>
    work({ batches: () => fromServer(redis, selection, freeBytes), values }),
  );
}

/** Yields the keys with a `span` last. Reading their values takes long, and a store may close a stream that waits. */
async function* fromFile({ copy, pattern, progress }: KeySelection): AsyncGenerator<readonly Entry[]> {
  const reader = new RdbReader(keyPattern(pattern));
  const large: Entry[] = [];
  let largeBytes = 0;
  const onRead = (position: number): void =>
    progress.advance(Math.min(1, (position - largeBytes) / copy.rdbBytes));
  yield* batchesOf(copy.open(), reader, {
    onRead,
    onLarge(entry) {
      // The name would keep its whole chunk in memory.
      large.push({ ...entry, key: Buffer.from(entry.key) });
      largeBytes += bodyBytesOf(entry);
    },
  });
  if (reader.end().keys === undefined) throw new UnknownFormat();
  for (const entry of large) {
    yield [entry];
    largeBytes -= bodyBytesOf(entry);
    onRead(copy.rdbBytes);
  }
}

interface BatchListeners {
  /** Receives the keys with a `span`, which are in no batch. */
  onLarge(entry: Entry): void;
  onRead?(position: number): void;
}

/**
 * Parses an RDB stream, and yields its keys in batches that stay within one database. The caller checks `reader.end()`.
 */
export async function* batchesOf(
  content: AsyncIterable<Buffer>,
  reader: RdbReader,
  { onLarge, onRead }: BatchListeners,
): AsyncGenerator<readonly Entry[]> {
  const batch: Entry[] = [];
  let [position, batchStart, memoryBytes] = [0, 0, 0];
  for await (const chunk of content) {
    position += chunk.length;
    for (const entry of reader.feed(chunk)) {
      if (entry.span !== undefined) {
        onLarge(entry);
        continue;
      }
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
  freeBytes: number,
): AsyncGenerator<readonly Entry[]> {
  const keyspace = await keyspaceOf(redis);
  const total = [...keyspace.values()].reduce((sum, keys) => sum + keys, 0);
  const matches = keyPattern(pattern);
  let scanned = 0;
  for (const database of keyspace.keys()) {
    await redis.select(database);
    for await (const keys of redis.scanBufferStream({ count: 200 }) as AsyncIterable<Buffer[]>) {
      for (const group of await inDumpGroups(redis, keys.filter(matches), freeBytes)) {
        const batch = (await Promise.all(group.map((sized) => dumpKey(redis, database, sized)))).flat();
        if (batch.length > 0) yield batch;
      }
      scanned += keys.length;
      progress.advance(scanned / total);
    }
  }
}

type SizedKey = Pick<Entry, 'key' | 'memoryBytes'>;

/** Measures the keys, and splits them into groups that are dumped together. Throws if one does not fit in memory. */
async function inDumpGroups(redis: Redis, keys: readonly Buffer[], freeBytes: number): Promise<SizedKey[][]> {
  const sizes = await Promise.all(keys.map((key) => redis.memory('USAGE', key, 'SAMPLES', 0)));
  const groups: SizedKey[][] = [];
  let groupBytes = Number.POSITIVE_INFINITY;
  for (const [at, key] of keys.entries()) {
    const memoryBytes = Number(sizes[at]);
    if (memoryBytes > maxBatchSpanBytes && dumpCopies * memoryBytes > freeBytes)
      throw backupFailure(
        `Reading ${terminalText(key)} from a temporary server takes up to ${formatBytes(dumpCopies * memoryBytes)} of memory, and ${formatBytes(freeBytes)} are free. Select other keys, or run the command with more memory.`,
      );
    if (groupBytes + memoryBytes > maxBatchSpanBytes) {
      groups.push([]);
      groupBytes = 0;
    }
    groups.at(-1)?.push({ key, memoryBytes });
    groupBytes += memoryBytes;
  }
  return groups;
}

async function dumpKey(redis: Redis, database: number, { key, memoryBytes }: SizedKey): Promise<Entry[]> {
  // DUMP comes last, so a key that expires in between is left out.
  const [expiry, payload] = await Promise.all([redis.pexpiretime(key), redis.dumpBuffer(key)]);
  if (payload === null) return [];
  const expiresAt = Number(expiry) < 0 ? undefined : BigInt(expiry);
  const value = fromPayload(payload);
  return [{ ...value, database, key, expiresAt, memoryBytes, largestPartBytes: largestPartOf(value) }];
}
