import { stat } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { setTimeout as delay, setImmediate as turn } from 'node:timers/promises';
import type { Status } from '../../../../crd/status.ts';
import { type Outcome, refused } from '../../../../reconcilers/action.ts';
import { runOn, say, theController } from '../../../../reconcilers/facts/advice.ts';
import { worded } from '../../../../reconcilers/facts/wording.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import type { FindingSource } from '../../../ports/finding-source.ts';
import type { StoredGroup, StorePort } from '../../../ports/store.ts';
import { untilBeat } from '../../time/shared-beat.ts';
import { groupsInForce } from '../groups-in-force.ts';
import { FolderWatch } from './folder-watch.ts';
import { GroupFile } from './group-file.ts';
import { groupFilesIn } from './group-text.ts';
import { type IgnoredGroup, ignoredIn } from './ignored-groups.ts';
import { type ManagedGroup, openGroups } from './managed-group.ts';
import { optionsAmong, optionsForFile, serviceFolder } from './options-for-file.ts';
import type { StateDirs } from './state-dir.ts';
import { statusFileOf } from './status-file.ts';

/** How often files are checked when the watch reports nothing, or while a file still changes (ms). */
const pollMs = 1_000;
const fastPollMs = 10;
/** A file that never stops changing delays the start by at most this many checks. */
const maxStartChecks = 100;
/** A group's own files are checked synchronously, so the event loop gets a turn after this many groups. */
const groupsPerTurn = 20;
/**
 * The time (ms) between searches for ignored group files: `perMsSpent` times the last search's duration, within limits.
 */
const searchMs = { min: 5_000, max: 300_000, perMsSpent: 200 };

/** A file whose document is not in force, and why. */
type FileProblem = NonNullable<StoredGroup['skippedFiles']>[number];

interface FileStoreOptions {
  /** Absent: the state is kept only beside the files. */
  readonly dirs?: StateDirs;
  /** Called once for each new problem of a file whose group is not managed. */
  readonly onSkipped?: (skipped: FileProblem) => void;
}

/** The store for groups in one YAML file, or in all YAML files of a folder. It watches for edits and writes status. */
export class FileStore implements StorePort {
  readonly #inForce = groupsInForce(this);
  readonly #path: string;
  readonly #files = new Map<string, GroupFile>();
  /** The file in use for each group, by the group's name. */
  readonly #owners = new Map<string, ManagedGroup>();
  /** The files that define each group, as of the last poll. */
  #definitions: ReadonlyMap<string | undefined, readonly GroupFile[]> = new Map();
  readonly #options: FileStoreOptions;
  #folder = '';
  #skippedFiles: readonly FileProblem[] = [];
  /** Groups whose state is moving to another file name. */
  readonly #leavingKeys = new Set<string>();
  /** Files left out because their status file would be the same as another file's. */
  #shadowed: readonly FileProblem[] = [];
  #ignored: readonly IgnoredGroup[] = [];
  #nextSearchAt = 0;
  readonly #watch: FolderWatch;
  #onChange: (key: string) => void = () => undefined;
  #timer: NodeJS.Timeout | undefined;
  #polling: Promise<unknown> | undefined;
  #pollOnceMore = false;
  #stopped = false;

  constructor(path: string, options: FileStoreOptions = {}) {
    this.#options = options;
    this.#path = resolve(path);
    this.#watch = new FolderWatch(() => this.#pollNow());
  }

  /** Rejects when the path cannot be read at all. */
  async start(onChange: (key: string) => void): Promise<void> {
    this.#folder = (await stat(this.#path)).isDirectory() ? this.#path : dirname(this.#path);
    // While this is set, the folder watch starts no poll of its own.
    this.#polling = this.#pollUntilSettled();
    await this.#polling.finally(() => {
      this.#polling = undefined;
    });
    this.#onChange = onChange;
    this.#schedule(this.#pollOnceMore ? fastPollMs : untilBeat(pollMs));
  }

  /** Polls until no file is still being written ('moving'). */
  async #pollUntilSettled(): Promise<void> {
    for (let checks = 0; (await this.#poll()) === 'moving' && checks < maxStartChecks; checks += 1)
      await delay(fastPollMs);
  }

  keys(): readonly string[] {
    return [...this.#owners.keys()];
  }

  get(key: string): StoredGroup | undefined {
    const owner = this.#owners.get(key);
    if (owner === undefined) return undefined;
    const { group, record, source } = owner;
    const problem = this.#problemOf(source);
    // The operator's directory and environment are unknown, so printed commands omit --file only for the
    // service's folder.
    const inFolder =
      this.#path === serviceFolder ? optionsAmong(this.#files.size + this.#shadowed.length, key) : undefined;
    return this.#inForce({
      key,
      group,
      status: record.value.status,
      version: record.version,
      commandOptions: optionsForFile(source.file, serviceFolder, inFolder),
      ...(problem === undefined ? {} : { problem }),
      ...(this.#skippedFiles.length === 0 ? {} : { skippedFiles: this.#skippedFiles }),
    });
  }

  /** A file without a valid group has no status. The other groups report it as `skippedFiles`. */
  rejected(): undefined {
    return undefined;
  }

  /** Files have no finalizers, so the leases of a group whose file is removed stay on the nodes. */
  async claim(): Promise<Outcome> {
    return { kind: 'done' };
  }

  async letGo(): Promise<Outcome> {
    return { kind: 'done' };
  }

  fileOf(key: string): string | undefined {
    return this.#owners.get(key)?.source.file;
  }

  /** Returns the problems of the file and of its state, and names any other file that defines the same group. */
  #problemOf(file: GroupFile): string | undefined {
    const name = file.group?.metadata.name;
    const owner = name === undefined ? undefined : this.#owners.get(name);
    const duplicates = (this.#definitions.get(name) ?? [])
      .filter((other) => other !== file && !other.isMissing)
      .map((other) => other.file);
    const duplicateProblem =
      owner === undefined || file.isMissing || duplicates.length === 0
        ? undefined
        : `${file.file}: the group ${name} is also defined in ${duplicates.join(', ')}. ${owner.source.file} is used. Rename one of the groups.`;
    const state = owner?.source === file ? [owner.record.problem, owner.requestsProblem] : [];
    const problems = [file.problem, ...state, duplicateProblem].filter((problem) => problem !== undefined);
    return problems.length === 0 ? undefined : problems.join('\n');
  }

  async writeStatus(key: string, status: Status, version: string): Promise<Outcome> {
    const owner = this.#owners.get(key);
    if (owner === undefined) return refused('NotFound', `There is no group ${key}.`);
    if (this.#leavingKeys.has(key)) return refused('Conflict', `The file of ${key} was renamed or removed.`);
    return owner.record.write(status, version);
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    clearTimeout(this.#timer);
    this.#watch.close();
    await this.#polling;
    await Promise.all([...this.#files.values()].map((file) => file.kept.settled()));
    await Promise.all([...this.#owners.values()].map((owner) => owner.settled()));
  }

  get #dirs(): StateDirs {
    return this.#options.dirs ?? { current: this.#folder, previous: [] };
  }

  #pollNow(): void {
    if (this.#polling === undefined) this.#schedule(0);
    else this.#pollOnceMore = true;
  }

  #schedule(milliseconds: number): void {
    clearTimeout(this.#timer);
    if (this.#stopped) return;
    this.#timer = setTimeout(() => {
      this.#polling = this.#poll().finally(() => {
        this.#polling = undefined;
        this.#schedule(this.#pollOnceMore ? fastPollMs : untilBeat(pollMs));
      });
    }, milliseconds);
  }

  async #poll(): Promise<'moving' | 'settled'> {
    this.#pollOnceMore = false;
    let isChanging = false;
    for (const file of await this.#scanFiles())
      if (!this.#files.has(file)) this.#files.set(file, new GroupFile(file, this.#dirs));
    const changedKeys = new Set<string>();
    for (const file of [...this.#files.values()]) {
      const before = file.group?.metadata.name;
      const result = await file.poll(performance.now());
      if (result === 'pollAgain') isChanging = true;
      if (result === 'gone') {
        this.#files.delete(file.file);
        await file.kept.forget();
      }
      if (result === 'changed' || result === 'gone')
        for (const name of [before, file.group?.metadata.name]) if (name !== undefined) changedKeys.add(name);
    }
    this.#definitions = Map.groupBy(this.#files.values(), ({ group }) => group?.metadata.name);
    for (const key of await this.#assignFiles()) changedKeys.add(key);
    void this.#reportIgnored();
    const skippedChanged = this.#noteSkipped();
    for (const [index, [key, owner]] of [...this.#owners].entries()) {
      if (index % groupsPerTurn === groupsPerTurn - 1) await turn();
      if ((await owner.refresh()) || skippedChanged) changedKeys.add(key);
    }
    await this.#watch.follow(this.#watchPaths(), [...this.#files.values()].map(({ inode }) => inode).join());
    for (const key of changedKeys) this.#onChange(key);
    this.#pollOnceMore ||= isChanging;
    return isChanging ? 'moving' : 'settled';
  }

  /** Chooses one file for every group name. A file in use stays in use. Returns the names whose file changed. */
  async #assignFiles(): Promise<string[]> {
    for (const [key, owner] of this.#owners) {
      if (this.#files.has(owner.source.file) && owner.source.group?.metadata.name === key) continue;
      this.#leavingKeys.add(key);
      // Remove a deleted group's leases from its status file, since the watchdogs that enforce them may be removed.
      if (!this.#definitions.has(key)) await owner.record.forgetLeases();
      await owner.settled();
    }
    const isVacant = (key: string): boolean => !this.#owners.has(key) || this.#leavingKeys.has(key);
    const files = [...this.#files.values()].filter(({ group }) => group && isVacant(group.metadata.name));
    const opened = await openGroups(files, this.#dirs);
    // In one step, so that a group whose file was renamed never seems to be gone.
    const reassignedKeys = [...this.#leavingKeys, ...opened.keys()];
    for (const key of this.#leavingKeys) this.#owners.delete(key);
    for (const [key, owner] of opened) this.#owners.set(key, owner);
    this.#leavingKeys.clear();
    return reassignedKeys;
  }

  #noteSkipped(): boolean {
    const before = this.#skippedFiles;
    const invalid = [...this.#files.values()].flatMap(({ file, group, problem }) =>
      group === undefined && problem !== undefined ? [{ file, problem }] : [],
    );
    this.#skippedFiles = [...invalid, ...this.#shadowed];
    const added = this.#skippedFiles.filter(({ problem }) => !before.some((old) => old.problem === problem));
    for (const skipped of added) this.#options.onSkipped?.(skipped);
    return added.length > 0 || before.length !== this.#skippedFiles.length;
  }

  /** Reports ignored group files. Runs in the background, so that searching a large folder delays no edit. */
  async #reportIgnored(): Promise<void> {
    const [{ onSkipped }, begun, before] = [this.#options, performance.now(), this.#ignored];
    if (onSkipped === undefined || this.#folder !== this.#path || begun < this.#nextSearchAt) return;
    this.#nextSearchAt = Number.POSITIVE_INFINITY;
    this.#ignored = await ignoredIn(this.#folder);
    const { min, max, perMsSpent } = searchMs;
    this.#nextSearchAt = begun + Math.min(max, Math.max(min, perMsSpent * (performance.now() - begun)));
    for (const { file, message } of this.#ignored)
      if (!before.some((old) => old.file === file)) onSkipped({ file, problem: message });
  }

  async #scanFiles(): Promise<string[]> {
    if (this.#folder !== this.#path) return [this.#path];
    const files = await groupFilesIn(this.#path).catch((): string[] => []);
    const first = new Map<string, string>();
    for (const file of files.sort()) first.set(statusFileOf(file), first.get(statusFileOf(file)) ?? file);
    const shadowed = files.filter((file) => first.get(statusFileOf(file)) !== file);
    this.#shadowed = shadowed.map((file) => ({
      file,
      problem: `${file}: its status file would be the one of ${first.get(statusFileOf(file))}. Rename the file.`,
    }));
    return [...first.values()];
  }

  #watchPaths(): string[] {
    return [...this.#files.keys(), this.#path, join(this.#dirs.current, '*')];
  }
}

/** Keeps status small in a folder full of other files. The log names them all. */
const maxFindings = 10;

/** A skipped file has no status or sinks of its own, so the groups beside it report it. */
export const skippedFileFindings: FindingSource = ({ skippedFiles = [] }) =>
  skippedFiles.slice(0, maxFindings).map(({ file, problem }) =>
    worded({
      reason: Reason.FileSkipped,
      subject: file,
      fact: 'A file is skipped, so a group in it has no failover.',
      why: problem.split('\n', 1).join().slice(0, 500),
      step: say`Fix or remove it. To check it, run: ${runOn(theController, 'understudy', 'validate', file)}`,
    }),
  );
