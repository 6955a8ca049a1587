import { readFile, rm, stat } from 'node:fs/promises';
import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { parseFailoverGroup } from '../../../crd/parse.ts';
import { writeDurably } from './durable-write.ts';
import { hashOf } from './group-record.ts';
import { newestRecord } from './newest-record.ts';
import type { StateDirs } from './state-dir.ts';
import { statusFileOf } from './status-file.ts';

/**
 * The last valid text of a group's file, kept beside its status. A controller that starts while the file has a mistake goes on
 * with it: without, there would be no failover until somebody sees the mistake.
 */
export class KeptText {
  readonly #file: string;
  /** The status files that may have a text beside them: the current one first, then the copy beside the file. */
  readonly #records: readonly [string, string, ...string[]];
  #writing: Promise<void> = Promise.resolve();

  constructor(file: string, { current, previous }: StateDirs) {
    this.#file = file;
    this.#records = [
      statusFileOf(file, current),
      statusFileOf(file),
      ...previous.map((dir) => statusFileOf(file, dir)),
    ];
  }

  /** The group that was in force when the last controller exited, and no older one. Never rejects. */
  async lastValid(): Promise<FailoverGroup | undefined> {
    const newest = await newestRecord(this.#file, this.#records);
    for (const record of newest === undefined ? [] : this.#records) {
      const text = await readBeside(record);
      const parsed = parseFailoverGroup(text, this.#file);
      if (!parsed.ok || hashOf(parsed.group.spec) !== newest?.record.specHash) continue;
      this.keep(text);
      return parsed.group;
    }
    return undefined;
  }

  /** Nobody waits for it, and a disk that is full does no harm now. */
  keep(text: string): void {
    this.#writing = this.#writing.then(() => this.#write(text)).catch(() => undefined);
  }

  /** Resolves when nothing is being written any more. */
  async settled(): Promise<void> {
    await this.#writing;
  }

  /** Somebody removed the group: a later file of this name is a new one. */
  async forget(): Promise<void> {
    await this.#writing;
    await Promise.allSettled(this.#records.map((record) => rm(`${record}.spec`, { force: true })));
  }

  async #write(text: string): Promise<void> {
    const { mode } = await stat(this.#file);
    for (const record of this.#records.slice(0, 2))
      if ((await readBeside(record)) !== text) await writeDurably(`${record}.spec`, text, mode & 0o666);
  }
}

const readBeside = (record: string): Promise<string> => readFile(`${record}.spec`, 'utf8').catch(() => '');
