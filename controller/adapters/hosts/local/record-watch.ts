import { type FSWatcher, watch } from 'node:fs';
import { attempt } from '../../../ports/error-code.ts';

/** Events within this time (ms) count as one change: each record is a new file that is then renamed. */
const debounceMs = 3;

/**
 * Calls its listeners when a local unit exits or restarts, by watching the `.record` state files of the supervisors.
 */
export class RecordWatch {
  readonly #listeners = new Set<() => void>();
  #watcher: FSWatcher | undefined;
  #timer: NodeJS.Timeout | undefined;

  add(listener: () => void): void {
    this.#listeners.add(listener);
  }

  /** Starts watching the folder, unless it already does. A failure is ignored: periodic probes find the change too. */
  follow(records: string): void {
    const onEvent = (_event: string, name: string | null): void => {
      if (name?.endsWith('.record') !== false) this.#notifySoon();
    };
    this.#watcher ??= attempt(() =>
      watch(records, { persistent: false }, onEvent).on('error', () => this.close()),
    );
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
