import type { FSWatcher } from 'node:fs';
import { watch } from 'node:fs';

/** Events within this time (ms) count as one change: each record is a new file that is then renamed. */
const debounceMs = 3;

/** Reports when a supervisor in the folder writes a record: a unit has ended, or was started again. */
export class RecordWatch {
  readonly #listeners = new Set<() => void>();
  #watcher: FSWatcher | undefined;
  #timer: NodeJS.Timeout | undefined;

  add(listener: () => void): void {
    this.#listeners.add(listener);
  }

  /** Starts watching, unless it already does. If no watch is possible, the caller still has its own probes. */
  follow(records: string): void {
    if (this.#watcher !== undefined) return;
    try {
      this.#watcher = watch(records, { persistent: false }, (_event, name) => {
        if (name?.endsWith('.record') !== false) this.#notifySoon();
      });
      this.#watcher.on('error', () => this.close());
    } catch {
      this.#watcher = undefined;
    }
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#watcher?.close();
    this.#watcher = undefined;
  }

  #notifySoon(): void {
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      for (const listener of this.#listeners) listener();
    }, debounceMs);
  }
}
