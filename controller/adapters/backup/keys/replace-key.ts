/**
 * Replaces a large key. RESTORE REPLACE would free the old value at once, which takes seconds for millions of elements.
 */
import { randomUUID } from 'node:crypto';
import type { BulkCommand, BulkReply } from '../../../ports/direct-client.ts';
import type { Entry } from '../rdb/read-rdb.ts';
import { integerOf, isRefusal, maxKeyBytes } from './bounded-dump.ts';
import type { LivePrimary } from './live-primary.ts';

/** A batch frees up to 1,000 values in a row, so each of them must be this small. */
const maxFreedBytes = 65_536;

/** The name begins with the key, so that a user's key pattern admits it. */
export const temporaryName = (key: Buffer): Buffer =>
  Buffer.concat([key, Buffer.from(`:understudy-${randomUUID()}`)]);

/** Returns the entries whose live value may be slow to free. */
export async function slowToFree(primary: LivePrimary, entries: readonly Entry[]): Promise<Set<Entry>> {
  const sizes = await primary.sendEach(entries, ({ key }) => ['MEMORY', 'USAGE', key]);
  if (!sizes.some(isRefusal)) return new Set(entries.filter((_, at) => integerOf(sizes[at]) > maxFreedBytes));
  return new Set((await primary.datasetBytes()) > maxKeyBytes ? entries : []);
}

/**
 * Moves the live value aside, runs `create`, and frees the old value in the background, all in one transaction. If
 * `create` fails, RENAMENX puts the old value back. Returns the replies to `create`. Throws UnderstudyError.
 */
export async function replaceKey(
  primary: LivePrimary,
  { database, key }: Entry,
  create: readonly BulkCommand[],
): Promise<BulkReply[]> {
  const aside = temporaryName(key);
  const replies = await primary.transaction(database, [
    ['RENAME', key, aside],
    ...create,
    ['RENAMENX', aside, key],
    ['UNLINK', aside],
  ]);
  return replies.slice(1, -2);
}
