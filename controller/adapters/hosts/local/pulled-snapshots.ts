import { createReadStream, statfsSync } from 'node:fs';
import { open, statfs } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Outcome } from '../../../../reconcilers/action.ts';
import type { SnapshotDisk } from '../../../../reconcilers/facts/observation.ts';
import type { PullCommand, PulledSnapshotsPort } from '../../../ports/host.ts';
import type { RdbStream } from '../../../ports/rdb-stream.ts';
import { failureOf } from './host-fault.ts';
import { KeptCopies, type Position } from './kept-copies.ts';

interface PullOptions {
  readonly stateDir: string;
  readonly group: string;
  readonly node: string;
  /** The paths of this node's pulled snapshots in status. Some may be in a previous state directory. */
  readonly recorded: readonly string[];
  readonly open: (command: PullCommand, signal: AbortSignal) => Promise<RdbStream>;
  readonly reserveBytes?: number;
}

/** A download leaves this much disk space free: a controller that cannot write its status cannot fail over. */
const statusReserveBytes = 67_108_864;
/** The file is flushed in steps of this size, so that a status write never waits behind much of it. */
const flushBytes = 8_388_608;

/**
 * Preserves a node's diverged data before a full resync, by downloading an RDB into the controller's state directory.
 */
export class PulledSnapshots implements PulledSnapshotsPort {
  readonly #options: PullOptions;
  readonly #folder: string;
  readonly #previousFolders: readonly string[];
  readonly #copies = new KeptCopies();
  readonly #closed = new AbortController();
  /** The cached result of `view` while there is no snapshot. Only `pull` adds one, so probes need no disk access. */
  #emptyView: SnapshotDisk | undefined;

  constructor(options: PullOptions) {
    this.#options = options;
    this.#folder = join(options.stateDir, '.preserved', options.group, options.node);
    const folders = new Set(options.recorded.map((path) => dirname(path)));
    this.#previousFolders = [...folders].filter((folder) => folder !== this.#folder);
  }

  view(): SnapshotDisk {
    if (this.#emptyView !== undefined) return this.#emptyView;
    try {
      const current = this.#copies.view(this.#folder);
      const previous = this.#previousFolders.flatMap((folder) => this.#copies.view(folder).copies ?? []);
      const copies = [...(current.copies ?? []), ...previous];
      if (copies.length === 0 && current.copying?.state !== 'running') {
        this.#emptyView = { ...current, copies };
        return this.#emptyView;
      }
      const { bavail, bsize } = statfsSync(this.#options.stateDir);
      return { ...current, copies, freeDiskBytes: bavail * bsize };
    } catch {
      // A CLI command run by another user may lack permission to read the folder.
      return {};
    }
  }

  async pull(command: PullCommand): Promise<Outcome> {
    try {
      const source = { path: 'dump.rdb', write: (target: string) => this.#fetch(command, target) };
      // Ignore a failure here: `view` reports it.
      this.#copies.start(this.#folder, command, source).catch(() => undefined);
      this.#emptyView = undefined;
      return { kind: 'done' };
    } catch (cause) {
      return failureOf(cause);
    }
  }

  readCopy(path: string): AsyncIterable<Buffer> {
    return createReadStream(path);
  }

  removeCopy(path: string): Promise<Outcome> {
    const folder = this.#previousFolders.find((previous) => previous === dirname(path)) ?? this.#folder;
    return this.#copies.remove(folder, path).catch(failureOf);
  }

  close(): void {
    this.#closed.abort();
  }

  /** Saves the RDB. Returns the stream's own position: a primary's replication ID changes with its first replica. */
  async #fetch(command: PullCommand, target: string): Promise<Position> {
    const { signal } = this.#closed;
    await this.#checkRoom();
    const file = await open(target, 'wx', 0o600);
    try {
      const { replicationId, offset, content } = await this.#options.open(command, signal);
      let unflushed = 0;
      for await (const chunk of content) {
        signal.throwIfAborted();
        await file.appendFile(chunk);
        unflushed += chunk.length;
        if (unflushed < flushBytes) continue;
        unflushed = 0;
        await file.datasync();
        await this.#checkRoom();
      }
      return { replicationId, offset };
    } finally {
      await file.close();
    }
  }

  async #checkRoom(): Promise<void> {
    const { stateDir, reserveBytes = statusReserveBytes } = this.#options;
    const { bavail, bsize } = await statfs(stateDir);
    if (bavail * bsize < reserveBytes + flushBytes) throw new Error("the controller's disk is nearly full");
  }
}
