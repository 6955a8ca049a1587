import { randomUUID } from 'node:crypto';
import { constants, readdirSync, readFileSync, statSync } from 'node:fs';
import { copyFile, mkdir, readdir, rename, rm, stat, statfs, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { plural } from '../../../../crd/plural.ts';
import type { Outcome } from '../../../../reconcilers/action.ts';
import type { HostCopy, SnapshotDisk } from '../../../../reconcilers/facts/observation.ts';
import { errorText } from '../../../ports/error-code.ts';
import { listedCopies, parseIndexLine, splitByRetention } from '../../../ports/files/copy-index.ts';
import type { CopiedFile, CopyCommand } from '../../../ports/host.ts';
import { flushPath } from '../../files/durable-write.ts';
import { Deadline } from '../../time/deadline.ts';
import { HostFault } from './host-fault.ts';

/** A copy that takes longer than this (ms) goes on in the background. */
const foregroundMs = 1_000;

export type Position = Pick<CopyCommand, 'replicationId' | 'offset'>;
type CopyOptions = Pick<CopyCommand, 'epoch'>;

interface Source {
  /** Names the snapshot, and appears in messages. */
  readonly path: string;
  /** Writes the data to a new file, and returns its replication position. */
  write(target: string): Promise<Position>;
}

/**
 * Creates, lists and deletes the preserved snapshots (RDBs saved before a full resync) in one folder, and their index.
 * Only one copy runs at a time. If this process exits during a copy, the next process has to start it again.
 */
export class KeptCopies {
  #running: Promise<CopiedFile> | undefined;
  #failure: string | undefined;

  /**
   * Copies an RDB file, waiting up to `foregroundMs`. Throws PreserveImpossible. A failed copy leaves no partial file.
   */
  async begin(folder: string, command: CopyCommand): Promise<CopiedFile | 'underway'> {
    const { path, replicationId, offset } = command;
    const write = (target: string) => cloneOrCopy(path, target).then(() => ({ replicationId, offset }));
    return new Deadline(foregroundMs).race(this.start(folder, command, { path, write }), 'underway' as const);
  }

  /** Starts to write a snapshot from `source`. Throws HostBusy synchronously if another copy is running. */
  start(folder: string, options: CopyOptions, source: Source): Promise<CopiedFile> {
    if (this.#running !== undefined)
      throw new HostFault('HostBusy', `${folder}: another copy is still being made.`);
    this.#failure = undefined;
    this.#running = copyInto(folder, options, source)
      .catch((cause) => {
        this.#failure = errorText(cause);
        throw cause;
      })
      .finally(() => {
        this.#running = undefined;
      });
    return this.#running;
  }

  /**
   * Deletes a snapshot. The next copy, perhaps running in another process, updates the index; probes skip
   * stale entries.
   */
  async remove(folder: string, path: string): Promise<Outcome> {
    if (dirname(path) !== folder || !snapshotName.test(basename(path)))
      throw new HostFault('NoSuchCopy', `${path} is not a preserved snapshot.`);
    await rm(path, { force: true });
    return { kind: 'done' };
  }

  view(folder: string): SnapshotDisk {
    const index = readIndex(folder);
    return {
      ...(index === undefined ? {} : listedCopies(entriesOnDisk(index, folder))),
      ...(this.#running === undefined ? {} : { copying: { state: 'running' } }),
      ...(this.#failure === undefined ? {} : { copying: { state: 'failed', message: this.#failure } }),
    };
  }
}

const snapshotName = /^\d{4}-[\dT.-]+Z-epoch\d+-/;

const indexPath = (folder: string): string => join(folder, 'index');

function readIndex(folder: string): HostCopy[] | undefined {
  if (statSync(indexPath(folder), { throwIfNoEntry: false }) === undefined) return undefined;
  const lines = readFileSync(indexPath(folder), 'utf8').split('\n');
  return lines.map((line) => parseIndexLine(line, folder)).filter((copy) => copy !== undefined);
}

function entriesOnDisk(index: readonly HostCopy[], folder: string): HostCopy[] {
  const names = new Set(readdirSync(folder));
  return index.filter(({ path }) => names.has(basename(path)));
}

async function copyInto(folder: string, { epoch }: CopyOptions, source: Source): Promise<CopiedFile> {
  const time = new Date(Date.now()).toISOString();
  const path = join(folder, `${time.replaceAll(':', '-')}-epoch${epoch}-${basename(source.path)}`);
  const partial = join(folder, `.partial-${randomUUID()}`);
  try {
    await mkdir(folder, { recursive: true, mode: 0o700 });
    // A killed controller leaves its partial file behind.
    for (const name of await readdir(folder))
      if (name.startsWith('.partial-')) await rm(join(folder, name), { force: true });
    const { replicationId, offset } = await source.write(partial);
    await flushPath(partial);
    const bytes = await sizeOf(partial);
    const snapshot = { path, bytes, epoch, replicationId, offset, time };
    const { kept, surplus } = splitByRetention(snapshot, await copiesIn(folder));
    // The index comes first: a probe ignores entries whose file does not exist yet.
    await writeIndex(folder, kept);
    await rename(partial, path);
    await flushPath(folder);
    for (const old of surplus) await rm(old.path, { force: true });
    return { path, bytes };
  } catch (cause) {
    await rm(partial, { force: true }).catch(() => undefined);
    const message = `${source.path} could not be copied to ${folder}: ${errorText(cause)}`;
    throw new HostFault('PreserveImpossible', message, { cause });
  }
}

/** Copies a file, as a reflink if the file system can. Otherwise it first checks that the disk has room. */
async function cloneOrCopy(source: string, target: string): Promise<void> {
  try {
    return await copyFile(source, target, constants.COPYFILE_FICLONE_FORCE);
  } catch {
    await rm(target, { force: true });
  }
  const { size } = await stat(source);
  const { bavail, bsize } = await statfs(join(target, '..'));
  if (bavail * bsize < size)
    throw new Error(`it takes ${plural(size, 'byte')}, and the disk has ${bavail * bsize} free`);
  await copyFile(source, target);
}

/** Lists the snapshots on disk, newest first. Older versions wrote no index, so some snapshots may not be in it. */
async function copiesIn(folder: string): Promise<HostCopy[]> {
  const index = readIndex(folder) ?? [];
  const names = (await readdir(folder)).filter((name) => snapshotName.test(name));
  // Prefer the index's order, which is the order of creation. The date in a name may be wrong.
  const indexedNames = index.map(({ path }) => basename(path)).filter((name) => names.includes(name));
  const orderedNames = [...new Set([...indexedNames, ...names.toSorted().reverse()])];
  return Promise.all(
    orderedNames.map(async (name) => {
      const path = join(folder, name);
      const epoch = Number(/-epoch(\d+)-/.exec(name)?.[1]);
      return (
        index.find((copy) => copy.path === path) ?? { path, bytes: await sizeOf(path), epoch, offset: 0 }
      );
    }),
  );
}

const sizeOf = async (path: string): Promise<number> => (await stat(path)).size;

async function writeIndex(folder: string, copies: readonly HostCopy[]): Promise<void> {
  const lines = copies.map(({ path, bytes, epoch, replicationId = '-', offset, time = '-' }) =>
    [bytes, epoch, replicationId, offset, time, basename(path)].join(' '),
  );
  const draft = join(folder, '.index');
  await writeFile(draft, `${lines.join('\n')}\n`, { mode: 0o600, flush: true });
  await rename(draft, indexPath(folder));
}
