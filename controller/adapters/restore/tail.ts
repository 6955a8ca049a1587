import { setTimeout as delay } from 'node:timers/promises';
import type { GroupNode } from '../../ports/group-nodes.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import type { BackupStore } from '../backup/backup-store.ts';
import { readLaterWrites } from '../backup/backups.ts';
import { byteCount } from '../backup/chunks.ts';
import { gzipped } from '../backup/gzip.ts';
import { type Backup, partNames } from '../backup/manifest.ts';
import { onlyWrites } from './later-writes.ts';

const checkMs = 500;
/** Fewer bytes stay in the backlog for now: each read is a connection that the primary logs. */
const batchBytes = 262_144;

/**
 * The primary's writes since the first part of a backup. They are stored as they accumulate, so the backlog does not
 * overflow during a long load, and little is left when the primary closes.
 */
export class Tail {
  readonly first: Backup;
  readonly #primary: GroupNode;
  readonly #signal: AbortSignal | undefined;
  readonly #ended = new AbortController();

  constructor(primary: GroupNode, first: Backup, signal: AbortSignal | undefined) {
    this.first = first;
    this.#primary = primary;
    this.#signal = signal;
  }

  /** Call it once the primary refuses writes. */
  end(): void {
    this.#ended.abort();
  }

  /** Resolves after `end`, once the file is read back. Without all the writes it throws, and stores no file. */
  async storeIn(store: BackupStore): Promise<void> {
    await store.write(partNames(this.first.id).writes, gzipped(onlyWrites(this.#stream())));
    await byteCount(readLaterWrites(store, this.first));
  }

  async *#stream(): AsyncGenerator<Buffer> {
    const primary = this.#primary;
    const { signal: ended } = this.#ended;
    const { replicationId } = this.first;
    let { offset } = this.first;
    for (let isLast = false; !isLast; ) {
      await delay(checkMs, undefined, { signal: ended }).catch(() => undefined);
      this.#signal?.throwIfAborted();
      isLast = ended.aborted;
      const view = await primary.redis.observe();
      if (view.state !== 'answers' && !isLast) continue;
      const isSame =
        view.state === 'answers' && view.role === 'primary' && view.replicationId === replicationId;
      if (!isSame || (view.backlog?.start ?? Infinity) > offset + 1 || primary.snapshot === undefined)
        throw new UnderstudyError('BackupFailed', `The backlog of ${primary.name} no longer has all writes.`);
      const bytes = view.offset - offset;
      if (bytes < (isLast ? 1 : batchBytes)) continue;
      const { content, close } = await primary.snapshot({ replicationId, offset, bytes });
      try {
        yield* content;
      } finally {
        close?.();
      }
      offset = view.offset;
    }
  }
}
