import { readFile, rm, stat } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { formatProblem, type ParsedGroup, parseFailoverGroup } from '../../../../crd/parse.ts';
import { writeDurably } from '../../files/durable-write.ts';
import { isMissing, type Stamp, stampOf } from '../../files/stamp.ts';
import { newestRecord } from './find-state.ts';
import { hashOf } from './group-record.ts';
import { danglingLink, isLink, parseUnlessStray, readGroupText } from './group-text.ts';
import type { StateDirs } from './state-dir.ts';
import { statusFileOf } from './status-file.ts';

/** A file edited in place is read once it has not changed for this long (ms); one replaced by a rename, at once. */
const settleMs = 25;
/** A file that is gone for less than this (ms) is being replaced. */
const goneMs = 200;
/** Keeps log and status short; `validate` lists them all. */
const maxProblems = 20;

export type PollResult = 'changed' | 'same' | 'gone' | 'pollAgain';

/** Polls one YAML file. Keeps its last valid group in use, and reports the problem if a newer version is invalid. */
export class GroupFile {
  readonly file: string;
  readonly kept: KeptText;
  #group: FailoverGroup | undefined;
  #problem: string | undefined;
  #readFault: string | undefined;
  #stamp: Stamp | undefined;
  #unsettled: { readonly stamp: Stamp; readonly since: number } | undefined;
  #missingSince: number | undefined;
  #text: string | undefined;
  #parsed: { readonly text: string; readonly result: ParsedGroup } | undefined;

  constructor(file: string, dirs: StateDirs) {
    this.file = file;
    this.kept = new KeptText(file, dirs);
  }

  get group(): FailoverGroup | undefined {
    return this.#group;
  }

  get problem(): string | undefined {
    return this.#readFault ?? this.#problem;
  }

  /** Changes when the file is replaced, or a link on the way to it gets another target. */
  get inode(): bigint | undefined {
    return this.#stamp?.inode;
  }

  /** The file has just disappeared: it is being replaced, renamed or removed. */
  get isMissing(): boolean {
    return this.#missingSince !== undefined;
  }

  /** Checks the file; costs one stat while nothing changes. `now` in ms of a monotonic clock. Never rejects. */
  async poll(now: number): Promise<PollResult> {
    const stamp = await stampOf(this.file);
    if (stamp === 'missing') return this.#noteMissing(now);
    this.#missingSince = undefined;
    if ('fault' in stamp) return this.#noteReadFault(stamp.fault);
    if (isDeepStrictEqual(stamp, this.#stamp)) return this.#clearReadFault();
    const replaced = stamp.inode !== this.#stamp?.inode;
    if (!replaced && !this.#hasSettled(stamp, now)) return 'pollAgain';
    let text: string;
    try {
      text = await readGroupText(this.file);
    } catch (error) {
      if (isMissing(error)) return 'pollAgain';
      return this.#noteReadFault((error as Error).message);
    }
    const after = await stampOf(this.file);
    if (after === 'missing' || 'fault' in after || !isDeepStrictEqual(stamp, after)) return 'pollAgain';
    const wasFixed = this.#clearReadFault() === 'changed';
    const outcome = await this.#applyText(text, stamp, now);
    return wasFixed && outcome === 'same' ? 'changed' : outcome;
  }

  async #noteMissing(now: number): Promise<PollResult> {
    this.#missingSince ??= now;
    if (now - this.#missingSince < goneMs) return 'pollAgain';
    return (await isLink(this.file)) ? this.#noteReadFault(danglingLink) : 'gone';
  }

  /** The last valid document stays in use until permissions or disk are fixed. */
  async #noteReadFault(why: string): Promise<PollResult> {
    const fault = `${this.file}: cannot be read (${why})`;
    if (this.#readFault === fault) return 'same';
    this.#readFault = fault;
    this.#group ??= await this.kept.lastValid();
    return 'changed';
  }

  #clearReadFault(): PollResult {
    if (this.#readFault === undefined) return 'same';
    this.#readFault = undefined;
    return 'changed';
  }

  #hasSettled(stamp: Stamp, now: number): boolean {
    if (!isDeepStrictEqual(stamp, this.#unsettled?.stamp)) this.#unsettled = { stamp, since: now };
    return this.#unsettled !== undefined && now - this.#unsettled.since >= settleMs;
  }

  async #applyText(text: string, stamp: Stamp, now: number): Promise<PollResult> {
    if (this.#parsed?.text !== text) this.#parsed = { text, result: parseUnlessStray(text, this.file) };
    const parsed = this.#parsed.result;
    // A file that is invalid or lacks the final newline may be half written, so wait until it stops changing.
    if (!(parsed.ok && text.endsWith('\n')) && !this.#hasSettled(stamp, now)) return 'pollAgain';
    this.#stamp = stamp;
    this.#unsettled = undefined;
    if (text === this.#text) return 'same';
    this.#text = text;
    if (!parsed.ok) {
      this.#problem = parsed.problems.slice(0, maxProblems).map(formatProblem).join('\n');
      this.#group ??= await this.kept.lastValid();
      return 'changed';
    }
    this.kept.keep(text);
    const wasFixed = this.#problem !== undefined;
    this.#problem = undefined;
    const before = JSON.stringify(this.#group);
    this.#group = parsed.group;
    return wasFixed || JSON.stringify(this.#group) !== before ? 'changed' : 'same';
  }
}

/** Saves a file's last valid text, so that a controller that starts while the file is invalid can still fail over. */
export class KeptText {
  readonly #file: string;
  /** The status files that may have a text beside them: the current one first, then the copy beside the file. */
  readonly #statusFiles: readonly [string, string, ...string[]];
  #writing: Promise<void> = Promise.resolve();

  constructor(file: string, { current, previous }: StateDirs) {
    this.#file = file;
    this.#statusFiles = [
      statusFileOf(file, current),
      statusFileOf(file),
      ...previous.map((dir) => statusFileOf(file, dir)),
    ];
  }

  /** The group last in force: a saved text counts only if it matches the newest status's `specHash`. Never rejects. */
  async lastValid(): Promise<FailoverGroup | undefined> {
    const newest = await newestRecord(this.#file, this.#statusFiles);
    for (const record of newest === undefined ? [] : this.#statusFiles) {
      const text = await readSaved(record);
      const parsed = parseFailoverGroup(text, this.#file);
      if (!parsed.ok || hashOf(parsed.group.spec) !== newest?.record.specHash) continue;
      this.keep(text);
      return parsed.group;
    }
    return undefined;
  }

  /** Saves the text in the background. Errors, such as a full disk, are ignored. */
  keep(text: string): void {
    this.#writing = this.#writing.then(() => this.#write(text)).catch(() => undefined);
  }

  async settled(): Promise<void> {
    await this.#writing;
  }

  /** Deletes the saved text of a removed group, so that a later file with this name does not inherit it. */
  async forget(): Promise<void> {
    await this.#writing;
    await Promise.allSettled(this.#statusFiles.map((record) => rm(`${record}.spec`, { force: true })));
  }

  async #write(text: string): Promise<void> {
    const { mode } = await stat(this.#file);
    for (const record of this.#statusFiles.slice(0, 2))
      if ((await readSaved(record)) !== text) await writeDurably(`${record}.spec`, text, mode & 0o666);
  }
}

const readSaved = (record: string): Promise<string> => readFile(`${record}.spec`, 'utf8').catch(() => '');
