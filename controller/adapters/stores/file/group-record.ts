import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import PQueue from 'p-queue';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import type { Status } from '../../../../crd/status.ts';
import { type Outcome, refused, unknown } from '../../../../reconcilers/action.ts';
import { writeRemedy } from '../../../../reconcilers/facts/causes/file-errors.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { codeOf } from '../../../ports/error-code.ts';
import { clearDrafts, NotFlushed, writeDurably } from '../../files/durable-write.ts';
import { stampOfSync } from '../../files/stamp.ts';
import { newestRecord } from './find-state.ts';
import { PreparedDrafts } from './prepared-drafts.ts';
import { serversOf } from './state-dir.ts';
import {
  emptyRecord,
  readStatusFile,
  type StatusRecord,
  statusFileOf,
  unreadableVersion,
  versionOnDisk,
  writeStatusFile,
} from './status-file.ts';

/**
 * Reads and writes one group's status file (its record) in the state directory, and a copy beside the group's
 * file. `version` is a hash of the status file's text, by which a write detects another writer. The record's
 * `revision` says which of two copies is newer, and its `generation` counts the changes of the spec.
 */
export class GroupRecord {
  readonly #file: string;
  readonly #path: string;
  readonly #copyPath: string | undefined;
  readonly #drafts: PreparedDrafts;
  #record = emptyRecord;
  #version = '';
  #problem: string | undefined;
  /** The record was found elsewhere, and is not in the state directory yet. */
  #isCarriedOver = false;
  /** No record was found, and the copy beside the group's file cannot be read. Writes are refused until it can. */
  #isCopyUnreadable = false;
  #copyStamp: unknown;
  readonly #writes = new PQueue({ concurrency: 1 });
  #hasClearedDrafts = false;

  constructor(file: string, stateDir: string) {
    this.#file = file;
    this.#path = statusFileOf(file, stateDir);
    this.#copyPath = this.#path === statusFileOf(file) ? undefined : statusFileOf(file);
    this.#drafts = new PreparedDrafts(this.#path, this.#copyPath);
  }

  get value(): StatusRecord {
    return this.#record;
  }

  get version(): string {
    return this.#version;
  }

  get problem(): string | undefined {
    return this.#problem;
  }

  /** Loads the group's newest record. `others`: status files under an earlier name or directory. */
  async open(group: FailoverGroup, others: readonly string[]): Promise<void> {
    const newest = await newestRecord(this.#file, [this.#path, ...others], group);
    const stored = await readStatusFile(this.#path);
    const from = newest?.path ?? this.#copyPath ?? this.#path;
    const source = from === this.#path ? stored : await readStatusFile(from);
    this.#record = newest?.record ?? emptyRecord;
    this.#version = stored.version;
    this.#problem = stored.problem ?? source.problem;
    this.#isCopyUnreadable = source !== stored && source.version === unreadableVersion;
    this.#isCarriedOver = newest !== undefined && !isDeepStrictEqual(newest.record, stored.record);
  }

  /**
   * Increments the generation if the spec has changed. A renamed group loses its leases, since hosts keep them by name.
   */
  accept(group: FailoverGroup): void {
    const specHash = hashOf(group.spec);
    const generation = this.#record.generation + (this.#record.specHash === specHash ? 0 : 1);
    const { status, group: name = group.metadata.name } = this.#record;
    this.#record = {
      ...this.#record,
      status: name === group.metadata.name ? status : withoutLeases(status),
      specHash,
      generation,
      group: group.metadata.name,
      servers: serversOf(group),
    };
  }

  /**
   * Writes the status. `done` means that it is on disk. Refused with Conflict if the file has changed since
   * `version`, and with StoreUnavailable if it cannot be written; the message says what to do.
   */
  write(status: Status, version: string): Promise<Outcome> {
    return this.#writes.add(() => this.#write(status, version));
  }

  /** Removes the leases from status. Without its watchdog, a lease no longer proves that a node stops its programs. */
  forgetLeases(): Promise<void> {
    return this.#writes.add(async () => {
      const { status } = this.#record;
      if (!status.nodes?.some(({ lease }) => lease !== undefined)) return;
      await this.#write(withoutLeases(status), this.#version);
    });
  }

  /** Restores a file that Git deleted or rolled back: after a restart, nothing else says which node is primary. */
  repair(): Promise<void> {
    return this.#writes.add(async () => {
      if (this.#version === unreadableVersion || Object.keys(this.#record.status).length === 0) return;
      const { status, revision } = this.#record;
      if (this.#isCarriedOver) await this.#write(status, this.#version);
      // Keeping the revision gives the same text and version, so a pass that is under way gets no conflict.
      else if (stampOfSync(this.#path) === 'missing') await this.#write(status, this.#version, revision);
      else if (this.#copyPath !== undefined) await this.#repairCopy(this.#copyPath).catch(() => undefined);
    });
  }

  async settled(): Promise<void> {
    await this.#writes.add(() => this.#drafts.discard());
  }

  async #repairCopy(copy: string): Promise<void> {
    const stamp = stampOfSync(copy);
    if (stamp !== 'missing' && isDeepStrictEqual([stamp, this.#version], this.#copyStamp)) return;
    const text = await readFile(this.#path, 'utf8');
    if (text === (await readFile(copy, 'utf8').catch(() => ''))) this.#copyStamp = [stamp, this.#version];
    else if (versionOnDisk(this.#path, '') === this.#version) await writeDurably(copy, text);
  }

  async #write(status: Status, version: string, sameRevision?: number): Promise<Outcome> {
    try {
      if (this.#isCopyUnreadable) return await this.#retryCopy();
      if (versionOnDisk(this.#path, this.#version) !== version || version !== this.#version) {
        await this.#reload();
        return refused('Conflict', `${this.#path} was changed by somebody else.`);
      }
      if (!this.#hasClearedDrafts)
        await Promise.allSettled([this.#path, this.#copyPath ?? []].flat().map(clearDrafts));
      this.#hasClearedDrafts = true;
      const revision = sameRevision ?? Math.max(Date.now(), (this.#record.revision ?? 0) + 1);
      this.#version = await writeStatusFile(
        this.#path,
        { ...this.#record, revision, status },
        this.#copyPath,
        this.#drafts,
      );
      // The spec may have been edited meanwhile: only the status is new.
      this.#record = { ...this.#record, revision, status };
      this.#problem = undefined;
      this.#isCarriedOver = false;
      return { kind: 'done' };
    } catch (error) {
      if (error instanceof NotFlushed) {
        await this.#reload();
        return unknown(error.message);
      }
      const remedy = writeRemedy(
        codeOf(error),
        'Fix the permissions, or choose another directory with --state-dir.',
      );
      const message = `${this.#path} cannot be written (${codeOf(error)}), so nothing is changed on the nodes. ${remedy}`;
      return refused(Reason.StoreUnavailable, message);
    }
  }

  async #retryCopy(): Promise<Outcome> {
    const { record, version, problem } = await readStatusFile(statusFileOf(this.#file));
    this.#problem = problem;
    this.#isCopyUnreadable = version === unreadableVersion;
    if (this.#isCopyUnreadable) return refused(Reason.StoreUnavailable, problem ?? '');
    this.#record = { ...this.#record, status: record.status };
    return refused('Conflict', `${this.#copyPath} is readable again.`);
  }

  async #reload(): Promise<void> {
    const { record, version, problem } = await readStatusFile(this.#path);
    // When the status file is gone or cannot be parsed, this process keeps the status that it knows.
    if (version !== '' && version !== this.#version)
      this.#record = { ...this.#record, status: record.status };
    this.#version = version;
    this.#problem = problem;
  }
}

const withoutLeases = (status: Status): Status =>
  status.nodes === undefined
    ? status
    : { ...status, nodes: status.nodes.map(({ lease: _lease, ...node }) => node) };

/** A hash of the value, whatever the order of its keys. */
export function hashOf(value: unknown): string {
  const ordered = JSON.stringify(value, (_key, item: unknown) =>
    item !== null && typeof item === 'object' && !Array.isArray(item)
      ? Object.fromEntries(Object.entries(item).sort(([a], [b]) => (a < b ? -1 : 1)))
      : item,
  );
  return createHash('sha256').update(ordered).digest('hex').slice(0, 16);
}
