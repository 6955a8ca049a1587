import { basename, dirname } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { stampOfSync } from '../../files/stamp.ts';
import { type FoundRecord, recordsIn } from './find-state.ts';
import type { GroupFile } from './group-file.ts';
import { GroupRecord } from './group-record.ts';
import { type RequestPlace, readRequests, requestFilesOf, updateRequests } from './request-files.ts';
import { applyOverlay, mergeOverlays, type Overlay, rebase } from './request-overlay.ts';
import type { StateDirs } from './state-dir.ts';
import { statusFileOf } from './status-file.ts';

/** Ties together a group's YAML file, its status file (`record`) and the requests that commands have stored for it. */
export class ManagedGroup {
  readonly source: GroupFile;
  readonly record: GroupRecord;
  readonly #dirs: StateDirs;
  #document: FailoverGroup;
  /** The stored requests, such as holds and drains. */
  #overlay: Overlay = {};
  #damagedFile: string | undefined;
  #lastStamps: unknown;
  #writing: Promise<unknown> = Promise.resolve();

  constructor(source: GroupFile, document: FailoverGroup, dirs: StateDirs) {
    this.source = source;
    this.record = new GroupRecord(source.file, dirs.current);
    this.#document = document;
    this.#dirs = dirs;
  }

  /** The group with its requests applied, and with the generation from its status file. */
  get group(): FailoverGroup {
    const group = applyOverlay(this.#overlay, this.#document);
    return { ...group, metadata: { ...group.metadata, generation: this.record.value.generation } };
  }

  get requestsProblem(): string | undefined {
    if (this.#damagedFile === undefined) return undefined;
    return `${this.#damagedFile} cannot be read, so its requests (holds, drains) are not in force. Submit them again, or delete the file.`;
  }

  /** Loads the state, also from an earlier directory, file name or group name. */
  async open(records: readonly FoundRecord[]): Promise<void> {
    const [{ file }, group, { current, previous }] = [this.source, this.#document, this.#dirs];
    const { metadata } = group;
    await this.record.open(group, [
      ...previous.map((dir) => statusFileOf(file, dir)),
      ...records.filter(({ record }) => record.group === metadata.name).map(({ path }) => path),
    ]);
    const stateDirs = [current, ...previous];
    for (const name of new Set([metadata.name, this.record.value.group ?? metadata.name])) {
      const place = { file, group: { ...group, metadata: { ...metadata, name } }, stateDirs };
      this.#overlay = mergeOverlays([this.#overlay, (await readRequests(place)).overlay]);
    }
    this.record.accept(group);
  }

  /** Picks up edits of the file and new requests, and repairs the status file. Returns whether the requests changed. */
  async refresh(): Promise<boolean> {
    const { file, group = this.#document } = this.source;
    const isChanged = await this.#refreshRequests({ file, group, stateDirs: [this.#dirs.current] });
    if (group !== this.#document) this.record.accept(group);
    this.#document = group;
    if (!this.source.isMissing) await this.record.repair();
    return isChanged;
  }

  async settled(): Promise<void> {
    await this.record.settled();
    await this.#writing;
  }

  /** Rewrites a request file that is missing or outdated. Returns whether the requests changed. Never rejects. */
  async #refreshRequests(place: RequestPlace): Promise<boolean> {
    const stamps = [place.group, requestFilesOf(place).map(stampOfSync)];
    if (isDeepStrictEqual(stamps, this.#lastStamps) && this.#damagedFile === undefined) return false;
    this.#lastStamps = stamps;
    const before = [this.#overlay, this.#damagedFile];
    const { overlay, damaged } = await readRequests(place);
    this.#overlay = rebase(mergeOverlays([overlay, this.#overlay]), place.group);
    const hasRequests = Object.keys(this.#overlay).length > 0;
    this.#damagedFile = hasRequests ? undefined : damaged;
    // Not awaited: a command may hold the lock.
    if (hasRequests)
      this.#writing = this.#writing.then(() =>
        updateRequests(place, (stored) => mergeOverlays([stored, this.#overlay])),
      );
    return !isDeepStrictEqual(before, [this.#overlay, this.#damagedFile]);
  }
}

/** Opens the groups that these files define, one file per group, and returns them by name. */
export async function openGroups(
  files: readonly GroupFile[],
  dirs: StateDirs,
): Promise<Map<string, ManagedGroup>> {
  const opened = new Map<string, ManagedGroup>();
  if (files[0] === undefined) return opened;
  const records = await recordsIn([dirs.current, ...dirs.previous, dirname(files[0].file)]);
  const revisions = new Map(
    records.toReversed().map(({ path, record }) => [basename(path), record.revision ?? 1]),
  );
  // Of two files that define the same group, the one that a controller used last comes first.
  const lastUse = ({ file }: GroupFile): number => revisions.get(basename(statusFileOf(file))) ?? 0;
  for (const file of files.toSorted((a, b) => lastUse(b) - lastUse(a) || (a.file < b.file ? -1 : 1))) {
    if (file.group === undefined || opened.has(file.group.metadata.name)) continue;
    const managed = new ManagedGroup(file, file.group, dirs);
    await managed.open(records);
    opened.set(file.group.metadata.name, managed);
  }
  return opened;
}
