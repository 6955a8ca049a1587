import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { StorePort } from '../../../controller/ports/store.ts';
import { parseFailoverGroup } from '../../../crd/parse.ts';
import { until } from '../../support/redis/until.ts';

/**
 * Holds back a controller's passes while something happens to its group. A pass waits before it reads the group. If it had
 * already read an edit, it would carry it out even after the edit was undone.
 */
export class PassGate {
  #opened: Promise<void> = Promise.resolve();
  #open = (): void => undefined;
  #onArrival = (): void => undefined;
  #store: StorePort | undefined;

  /** The store with the gate before it. */
  before(store: StorePort): StorePort {
    this.#store = store;
    return {
      start: (onChange) => store.start(onChange),
      keys: () => store.keys(),
      get: (key) => store.get(key),
      rejected: (key) => store.rejected(key),
      // The first thing that a pass does.
      claim: async (key) => {
        this.#onArrival();
        await this.#opened;
        return store.claim(key);
      },
      letGo: (key) => store.letGo(key),
      writeStatus: (key, status, version) => store.writeStatus(key, status, version),
      stop: () => store.stop(),
    };
  }

  /** Resolves when the next pass waits here: the one before is over by then. */
  close(): Promise<void> {
    this.#opened = new Promise((resolve) => {
      this.#open = resolve;
    });
    return new Promise((resolve) => {
      this.#onArrival = resolve;
    });
  }

  /** Passes go on once the store has taken up what stands in the group's file now. */
  async open(folder: string): Promise<void> {
    const file = join(folder, 'group.yaml');
    const parsed = parseFailoverGroup(await readFile(file, 'utf8'), file);
    if (!parsed.ok) throw new Error('the group file is not valid');
    const { metadata, spec } = parsed.group;
    await until('the store to read the group file', async () => {
      const group = this.#store?.get(metadata.name)?.group;
      return (
        isDeepStrictEqual(group?.spec, spec) &&
        isDeepStrictEqual(group?.metadata.annotations, metadata.annotations)
      );
    });
    this.#open();
  }
}
