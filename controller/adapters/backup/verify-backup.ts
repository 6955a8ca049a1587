import type { SerialQueue } from '../../ports/task.ts';
import { byteCount } from './chunks.ts';
import { Damaged, failureAt } from './failures.ts';
import { failOnStall } from './load-queue.ts';
import type { Manifest } from './manifest.ts';
import type { RdbSummary } from './rdb/read-rdb.ts';
import { keyspaceOf } from './server-facts.ts';
import { type Dataset, usingTemporaryServer } from './temporary-server.ts';

type Verdict = Pick<Manifest, 'keys' | 'problem' | 'damaged' | 'notLoaded'>;

interface Options {
  /** Skip the test load: the programs are stopped for this backup, so it would add to their downtime. */
  readonly isUrgent: boolean;
  readonly loads: SerialQueue;
  readonly signal: AbortSignal | undefined;
}

/**
 * Verifies a stored backup. Reading it to the end checks its checksums. Also, the RDB parser (which then sets `keys`)
 * or a temporary Redis must have read every key. It is not compared with live data, which changes meanwhile.
 */
export async function verifyBackup(
  stored: Dataset,
  { keys, databases }: RdbSummary,
  { isUrgent, loads, signal }: Options,
): Promise<Verdict> {
  let isReadBack = false;
  async function* open(): AsyncGenerator<Buffer> {
    yield* stored.open();
    isReadBack = true;
  }
  const load = (): Promise<ReadonlyMap<number, number>> =>
    usingTemporaryServer({ ...stored, open: () => failOnStall(open()) }, keyspaceOf, { databases, signal });
  try {
    // The key counts by database, or a text that says why the backup was not loaded.
    const loadResult = isUrgent
      ? 'It was made during a restore.'
      : await loads(load, signal).catch((cause: unknown) => {
          if (cause instanceof Damaged) throw cause;
          return failureAt('It cannot be loaded', cause).message;
        });
    if (typeof loadResult !== 'string')
      return { keys: keys ?? [...loadResult.values()].reduce((sum, count) => sum + count, 0) };
    signal?.throwIfAborted();
    if (!isReadBack) await byteCount(open());
    if (keys !== undefined) return { keys, notLoaded: loadResult };
    return {
      damaged: false,
      problem: `Its checksums match, but its format is new to this version of Understudy. ${loadResult}`,
    };
  } catch (cause) {
    const problem = failureAt('It cannot be read back', cause).message;
    return { ...(keys === undefined ? {} : { keys }), damaged: cause instanceof Damaged, problem };
  }
}
