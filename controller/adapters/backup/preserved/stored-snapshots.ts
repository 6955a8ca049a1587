import { basename, dirname } from 'node:path';
import { type Outcome, refused, unknown } from '../../../../reconcilers/action.ts';
import type { HostCopy, SnapshotDisk } from '../../../../reconcilers/facts/observation.ts';
import { isDamagedFiles } from '../../../../reconcilers/facts/replication/kept-copies.ts';
import { errorText } from '../../../ports/error-code.ts';
import { listedCopies, splitByRetention } from '../../../ports/files/copy-index.ts';
import type { FileStore } from '../../../ports/files/file-store.ts';
import type { PullCommand, PulledSnapshotsPort } from '../../../ports/host.ts';
import type { RdbStream } from '../../../ports/rdb-stream.ts';
import { whileOpen } from '../../../ports/while-open.ts';
import { oneChunk, tapped } from '../chunks.ts';

/** A store that every controller of the group can reach. */
export interface SnapshotPlace {
  /** The prefix of the snapshot paths in this store, such as `volume:/data/preserved`. */
  readonly folder: string;
  /** True if the node itself moves damaged data files into this store, before its Redis starts. */
  readonly getsDamagedFiles?: boolean;
  open(): Promise<FileStore>;
}

interface StoredOptions {
  /** New snapshots go to the first place. */
  readonly places: readonly [SnapshotPlace, ...SnapshotPlace[]];
  /** This node's snapshots in status. They are assumed to exist until their store has been listed. */
  readonly recorded: readonly Pick<HostCopy, 'path' | 'bytes' | 'epoch'>[];
  readonly open: (command: PullCommand, signal: AbortSignal) => Promise<RdbStream>;
  /** Whether to poll the stores. False for a CLI command, which exits before a listing would be of use. */
  readonly isPolling: boolean;
}

/** How often (ms) a store with snapshots is listed, in case somebody has deleted one there. */
const listIntervalMs = 30_000;

/** Names a snapshot's label: a marker file, written last, whose name has the size and replication position. */
const labelOf = ({ path, bytes, replicationId, offset }: HostCopy): string =>
  `${basename(path)}_${bytes}_${replicationId}_${offset}`;

/** Parses the label of a snapshot, or of damaged files set aside. A snapshot without one counts as incomplete. */
function parseLabel(folder: string, label: string): HostCopy | undefined {
  const [, setAside = '', size] = /^([\dT-]+Z-[a-z]+)_(\d+)$/.exec(label) ?? [];
  const files = { path: `${folder}/${setAside}`, epoch: 0, bytes: Number(size), offset: 0 };
  if (isDamagedFiles(files)) return files;
  const [, name, day, hour = '', epoch, bytes, replicationId, offset] =
    /^(([\d-]+)T([\d.-]+)Z-epoch(\d+)-dump\.rdb)_(\d+)_([0-9a-f]{40})_(\d+)$/.exec(label) ?? [];
  if (replicationId === undefined) return undefined;
  const time = `${day}T${hour.replaceAll('-', ':')}Z`;
  return {
    path: `${folder}/${name}`,
    time,
    epoch: Number(epoch),
    bytes: Number(bytes),
    replicationId,
    offset: Number(offset),
  };
}

/** Parses the time (ms) at the start of a file name. Returns 0 if there is none. */
const dateIn = (name: string): number =>
  Date.parse(name.replace(/T(\d\d)-(\d\d)-([\d.]+Z).*/, 'T$1:$2:$3')) || 0;

/** Maps snapshot names to sort keys (later is higher): the date, or N of a file `NAME_rank_N` if a clock was wrong. */
function ranksIn(names: readonly string[]): Map<string, number> {
  const ranks = new Map<string, number>();
  for (const file of names) {
    const [name = '', kind, rank] = file.split('_');
    ranks.set(name, Math.max(ranks.get(name) ?? 0, kind === 'rank' ? Number(rank) || 0 : dateIn(name)));
  }
  return ranks;
}

/**
 * Saves, lists and deletes one node's preserved snapshots: RDBs of diverged data, saved before a full resync.
 * While the node has none, a store is listed at most once per Redis restart.
 */
export class StoredSnapshots implements PulledSnapshotsPort {
  readonly #options: StoredOptions;
  readonly #closed = new AbortController();
  #copies: readonly HostCopy[];
  #freeBytes: number | undefined;
  #copying: SnapshotDisk['copying'];
  #listingDueAt = 0;
  #runId: string | undefined;
  /** The run ID of Redis when the store was last checked for damaged files. */
  #listedRunId: string | undefined;
  #listingsBegun = 0;
  /** By folder: the number of the listing in use, so that a slower, earlier one cannot overwrite its result. */
  readonly #listings = new Map<string, number>();
  /** The result of `ranksIn`, by folder. */
  readonly #ranks = new Map<string, ReadonlyMap<string, number>>();

  constructor(options: StoredOptions) {
    this.#options = options;
    this.#copies = options.recorded
      .filter(({ path }) => this.#placeOf(path) !== undefined)
      .map(({ path, bytes, epoch }) => ({ path, bytes, epoch, offset: 0 }));
  }

  view(runId = this.#runId): SnapshotDisk {
    if (runId !== this.#runId) [this.#runId, this.#listingDueAt] = [runId, 0];
    const hasCopies = this.#copies.length > 0;
    if (this.#options.isPolling && performance.now() >= this.#listingDueAt) void this.refresh();
    return {
      ...listedCopies(this.#copies),
      ...(this.#copying && { copying: this.#copying }),
      ...(hasCopies && this.#freeBytes !== undefined && { freeDiskBytes: this.#freeBytes }),
    };
  }

  async refresh(): Promise<void> {
    this.#listingDueAt = performance.now() + listIntervalMs;
    if (this.#copying?.state === 'running') return;
    const placesToList = this.#options.places.filter(
      (place) =>
        (place.getsDamagedFiles === true && this.#listedRunId !== this.#runId) ||
        this.#copies.some(({ path }) => this.#placeOf(path) === place),
    );
    await Promise.allSettled(placesToList.map((place) => this.#runAndList(place, async () => undefined)));
  }

  async pull(command: PullCommand): Promise<Outcome> {
    if (this.#copying?.state === 'running')
      return refused('HostBusy', 'Another snapshot is still being stored.');
    const [place] = this.#options.places;
    this.#copying = { state: 'running' };
    this.#runAndList(place, (store) => this.#save(place, store, command)).then(
      () => {
        this.#copying = undefined;
      },
      (cause) => {
        this.#copying = { state: 'failed', message: `${place.folder}: ${errorText(cause)}` };
      },
    );
    return { kind: 'done' };
  }

  async *readCopy(path: string): AsyncGenerator<Buffer> {
    const place = this.#placeOf(path);
    if (place === undefined) throw new Error('the spec no longer names its store');
    const store = await place.open();
    try {
      // List first: a comparison with the primary needs the snapshot's replication ID and offset, which status lacks.
      await this.#list(place, store);
      yield* store.read(basename(path));
    } finally {
      store.close();
    }
  }

  async removeCopy(path: string): Promise<Outcome> {
    const place = this.#placeOf(path);
    if (place === undefined) return refused('NoSuchCopy', `The spec no longer names the store of ${path}.`);
    return this.#runAndList(place, (store) => removeFrom(store, path)).then(
      () => ({ kind: 'done' }),
      (cause) => unknown(`${path}: ${errorText(cause)}`),
    );
  }

  close(): void {
    this.#closed.abort();
  }

  #placeOf(path: string): SnapshotPlace | undefined {
    return this.#options.places.find(({ folder }) => folder === dirname(path));
  }

  async #runAndList(place: SnapshotPlace, work: (store: FileStore) => Promise<void>): Promise<void> {
    await whileOpen(await place.open(), async (store) => {
      await work(store);
      await this.#list(place, store);
    });
  }

  async #list(place: SnapshotPlace, store: FileStore): Promise<void> {
    this.#listingsBegun += 1;
    const [{ folder }, listing, runId] = [place, this.#listingsBegun, this.#runId];
    const names = await store.names();
    const listed = names.flatMap((name) => parseLabel(folder, name) ?? []);
    if (place === this.#options.places[0]) this.#freeBytes = await store.freeBytes?.();
    if ((this.#listings.get(folder) ?? 0) > listing) return;
    this.#listings.set(folder, listing);
    if (place.getsDamagedFiles === true) this.#listedRunId = runId;
    const others = this.#copies.filter(({ path }) => dirname(path) !== folder);
    this.#ranks.set(folder, ranksIn(names));
    this.#copies = [...listed, ...others].sort((one, other) => this.#rankOf(other) - this.#rankOf(one));
  }

  #rankOf({ path }: HostCopy): number {
    return this.#ranks.get(dirname(path))?.get(basename(path)) ?? dateIn(basename(path));
  }

  async #save({ folder }: SnapshotPlace, store: FileStore, command: PullCommand): Promise<void> {
    const [{ epoch }, { signal }] = [command, this.#closed];
    const name = `${new Date(Date.now()).toISOString().replaceAll(':', '-')}-epoch${epoch}-dump.rdb`;
    const snapshot = { path: `${folder}/${name}`, bytes: 0, epoch, replicationId: '', offset: 0 };
    const { open } = this.#options;
    // Open the stream lazily, so that Redis forks only once the store is ready for the data.
    async function* content(): AsyncGenerator<Buffer> {
      const { content: chunks, ...position } = await open(command, signal);
      Object.assign(snapshot, position);
      yield* tapped(chunks, ({ length }) => {
        signal.throwIfAborted();
        snapshot.bytes += length;
      });
    }
    const ranks = [...ranksIn(await store.names()).values(), ...this.#copies.map((one) => this.#rankOf(one))];
    const rank = Math.max(0, ...ranks) + 1;
    await store.write(name, content());
    if (rank > dateIn(name)) await store.write(`${name}_rank_${rank}`, oneChunk('\n'));
    await store.write(labelOf(snapshot), oneChunk('\n'));
    const older = this.#copies.filter(({ path }) => path !== snapshot.path);
    for (const { path } of splitByRetention(snapshot, older).surplus)
      if (dirname(path) === folder) await removeFrom(store, path);
  }
}

/** Deletes a snapshot's files, the label before the data: a label alone would let a resync wipe unsaved data. */
async function removeFrom(store: FileStore, path: string): Promise<void> {
  const fileNames = (await store.names()).filter((name) => name.split('_')[0] === basename(path));
  for (const name of fileNames.sort().reverse()) await store.remove(name);
}
