import { setTimeout as delay } from 'node:timers/promises';
import { pingBytes } from '../../../reconcilers/lineage/history.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import type { BackupStore } from '../backup/backup-store.ts';
import { readLaterWrites } from '../backup/backups.ts';
import { byteCount } from '../backup/chunks.ts';
import { backupFailure } from '../backup/failures.ts';
import { gzipped } from '../backup/gzip.ts';
import { type Backup, partNames } from '../backup/manifest.ts';
import { onlyWrites } from './later-writes.ts';
import { restoreEnded } from './restore-work.ts';

const checkMs = 500;
/** Wait for this many bytes in the backlog before reading: each read is a connection that the primary logs. */
const batchBytes = 262_144;
/** After this many checks, anything longer than a PING is read, since a crash of the primary would lose it. */
const maxChecks = 4;

/**
 * Completes the backup for `restore --undo` with the writes that follow its snapshot (`first`). They are read as they
 * come, so the primary's backlog does not overflow in a long load, and few are left once the primary refuses writes.
 */
export class Tail {
  readonly first: Backup;
  readonly #primary: GroupNode;
  readonly #signal: AbortSignal | undefined;
  readonly #ended = new AbortController();
  #isTruncated = false;

  constructor(primary: GroupNode, first: Backup, signal: AbortSignal | undefined) {
    this.first = first;
    this.#primary = primary;
    this.#signal = signal;
  }

  /** Makes the next read the last. Call it once the primary refuses writes. */
  end(): void {
    this.#ended.abort();
  }

  /**
   * Stores the writes until `end` is called, and verifies the file. If a read fails or the restore is over first, it
   * stores what it has and returns false. Any other abort stores nothing: the next controller may store all writes.
   */
  async storeIn(store: BackupStore): Promise<boolean> {
    await store.write(partNames(this.first.id).writes, this.#gzippedWrites(store));
    await byteCount(readLaterWrites(store, this.first));
    return !this.#isTruncated;
  }

  async *#gzippedWrites(store: BackupStore): AsyncGenerator<Buffer> {
    yield* gzipped(onlyWrites(this.#streamOrTruncate(), () => this.#isTruncated));
    if (!this.#isTruncated) return;
    const { manifest, writes } = partNames(this.first.id);
    const names = await store.names();
    // Do not replace another process's file with a truncated one: S3 would overwrite it silently.
    if (names.includes(writes) || !names.includes(manifest))
      throw backupFailure(`Another process has completed ${this.first.id}.`);
  }

  async *#streamOrTruncate(): AsyncGenerator<Buffer> {
    try {
      yield* this.#stream();
    } catch {
      if (this.#signal?.reason !== restoreEnded) this.#signal?.throwIfAborted();
      this.#isTruncated = true;
    }
  }

  async *#stream(): AsyncGenerator<Buffer> {
    const primary = this.#primary;
    const { signal: ended } = this.#ended;
    const { replicationId } = this.first;
    let { offset } = this.first;
    for (let isLast = false, checks = 1; !isLast; checks += 1) {
      await delay(checkMs, undefined, { signal: ended }).catch(() => undefined);
      this.#signal?.throwIfAborted();
      isLast = ended.aborted;
      const view = await primary.redis.observe();
      if (view.state !== 'answers' && view.state !== 'refused' && !isLast) continue;
      const isSamePrimary =
        view.state === 'answers' && view.role === 'primary' && view.replicationId === replicationId;
      if (!isSamePrimary || (view.backlog?.start ?? Infinity) > offset + 1 || primary.snapshot === undefined)
        throw backupFailure(`The backlog of ${primary.name} no longer has all writes.`);
      const bytes = view.offset - offset;
      const minBytes = checks < maxChecks ? batchBytes : pingBytes + 1;
      if (bytes < (isLast ? 1 : minBytes)) continue;
      const { content, close } = await primary.snapshot({ replicationId, offset, bytes });
      try {
        yield* content;
      } finally {
        close?.();
      }
      offset = view.offset;
      checks = 0;
    }
  }
}
