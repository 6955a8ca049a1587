import { type FSWatcher, watch } from 'node:fs';
import { realpath } from 'node:fs/promises';
import { basename, dirname } from 'node:path';

const ownFiles = /\.status\.json(\.|$)|^\..*\.tmp$/;

/**
 * Reports changes in the folders of the given paths, and in the folders that links there point to. So it notices an
 * edit in place, a file that is replaced by a rename, and a link that gets another target. Our own writes are left out.
 */
export class FolderWatch {
  readonly #onChange: () => void;
  readonly #watchers = new Map<string, FSWatcher>();
  #isClosed = false;
  /**
   * What the watches were set up for. undefined: one is broken, or has reported a change that may have moved a link.
   */
  #watchKey: string | undefined;

  constructor(onChange: () => void) {
    this.#onChange = onChange;
  }

  /**
   * Watches the folders of these paths and of their targets, and no others. Links are not resolved again
   * while `targets`, which identifies the files behind them, stays the same.
   */
  async follow(paths: readonly string[], targets?: string): Promise<void> {
    const wanted = `${paths.join('\0')}\0${targets}`;
    if (targets !== undefined && wanted === this.#watchKey) return;
    this.#watchKey = wanted;
    const folders = new Set(paths.map((path) => dirname(path)));
    for (const path of paths) folders.add(dirname(await realpath(path).catch(() => path)));
    // A watch that is opened after close() would keep the process from exiting.
    if (this.#isClosed) return;
    for (const [folder, watcher] of this.#watchers)
      if (!folders.has(folder)) {
        watcher.close();
        this.#watchers.delete(folder);
      }
    for (const folder of folders) if (!this.#watchers.has(folder)) this.#watch(folder);
  }

  close(): void {
    this.#isClosed = true;
    for (const watcher of this.#watchers.values()) watcher.close();
    this.#watchers.clear();
  }

  #watch(folder: string): void {
    try {
      const watcher = watch(folder, (_event, name) => {
        if (name !== null && ownFiles.test(basename(name))) return;
        this.#watchKey = undefined;
        this.#onChange();
      });
      // A broken watch does no harm: polling finds the same changes, only later.
      watcher.on('error', () => {
        watcher.close();
        this.#watchers.delete(folder);
        this.#watchKey = undefined;
      });
      this.#watchers.set(folder, watcher);
    } catch {
      this.#watchKey = undefined;
      this.#watchers.delete(folder);
    }
  }
}
