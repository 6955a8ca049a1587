import { byteCount } from './chunks.ts';
import type { EarlyLoad } from './early-load.ts';
import { Damaged, failureAt } from './failures.ts';
import type { Manifest } from './manifest.ts';
import type { RdbSummary } from './rdb/read-rdb.ts';
import { keyspaceOf } from './server-facts.ts';
import { type Dataset, withTemporaryServer } from './temporary-server.ts';

type Verdict = Pick<Manifest, 'keys' | 'problem' | 'damaged' | 'notLoaded'>;

export interface Stored extends Dataset {
  /** For messages. */
  readonly file: string;
  /** Streams the file as it is stored. */
  openPacked(): Promise<AsyncIterable<Buffer>>;
}

interface Options {
  /** The programs are stopped for this backup, so loading it would add to their downtime. */
  readonly isUrgent: boolean;
  readonly early: EarlyLoad | undefined;
  readonly signal: AbortSignal | undefined;
}

/**
 * Reads a stored backup back, and loads it if this machine's server can. It is verified if its checksums match and either the
 * RDB reader or that server got through every key. Live data is no reference, since it changes and expires meanwhile.
 */
export async function verify(
  stored: Stored,
  { keys, databases }: RdbSummary,
  { isUrgent, early, signal }: Options,
): Promise<Verdict> {
  let isReadBack = false;
  async function* open(): AsyncGenerator<Buffer> {
    yield* stored.open();
    isReadBack = true;
  }
  const loadedAs = (keyspace: ReadonlyMap<number, number>): Verdict => ({
    keys: keys ?? [...keyspace.values()].reduce((sum, count) => sum + count, 0),
  });
  try {
    const keyspace = await early?.keyspace;
    if (early !== undefined && keyspace !== undefined) {
      if (await early.isSame(await stored.openPacked())) return loadedAs(keyspace);
      throw new Damaged(`${stored.file} is damaged: its checksum differs from that of what was written.`);
    }
    const loaded = isUrgent
      ? 'It was made during a restore.'
      : await withTemporaryServer({ ...stored, open }, keyspaceOf, { databases, signal }).catch(
          (cause: unknown) => {
            if (cause instanceof Damaged) throw cause;
            return failureAt('It cannot be loaded', cause).message;
          },
        );
    if (typeof loaded !== 'string') return loadedAs(loaded);
    if (!isReadBack) await byteCount(open());
    if (keys !== undefined) return { keys, notLoaded: loaded };
    return {
      damaged: false,
      problem: `Its checksums match, but its format is new to this version of Understudy. ${loaded}`,
    };
  } catch (cause) {
    const problem = failureAt('It cannot be read back', cause).message;
    return { ...(keys === undefined ? {} : { keys }), damaged: cause instanceof Damaged, problem };
  }
}
