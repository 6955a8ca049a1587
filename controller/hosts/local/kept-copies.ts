import { constants, existsSync, readdirSync, readFileSync } from 'node:fs';
import { copyFile, mkdir, open, readdir, rename, rm, stat, statfs, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { HostCopy, HostView } from '../../../reconcilers/facts/observation.ts';
import { copyOfLine, listedCopies } from '../../ports/copy-index.ts';
import type { CopiedFile, CopyOrder } from '../../ports/host.ts';
import { HostFault, wordsOf } from './host-fault.ts';

/** A copy that takes longer than this (ms) goes on in the background. */
const patienceMs = 1_000;

/**
 * The copies of diverged data in one folder, `<date>-epoch<N>-<name>`, and an index of them. Only one copy is made at a
 * time. If this process ends during a copy, the next process has to start it again.
 */
export class KeptCopies {
  #running: Promise<CopiedFile> | undefined;
  #failure: string | undefined;

  /** Begins a copy. Throws PreserveImpossible when it fails at once. A failed copy leaves no partial file. */
  async begin(folder: string, order: CopyOrder): Promise<CopiedFile | 'underway'> {
    if (this.#running !== undefined)
      throw new HostFault('HostBusy', `${folder}: another copy is still being made.`);
    this.#failure = undefined;
    const running = copyInto(folder, order);
    this.#running = running;
    const ended = running
      .catch((cause) => {
        this.#failure = wordsOf(cause);
      })
      .finally(() => {
        this.#running = undefined;
      });
    const waited = new AbortController();
    const late = delay(patienceMs, 'underway' as const, { signal: waited.signal, ref: false });
    late.catch(() => undefined);
    void ended.then(() => waited.abort());
    return Promise.race([running, late]);
  }

  /** The index is left to the next copy, which may be running in another process; a probe skips entries without a file. */
  async remove(folder: string, path: string): Promise<void> {
    if (dirname(path) !== folder || !snapshotName.test(basename(path)))
      throw new HostFault('NoSuchCopy', `${path} is not a preserved snapshot.`);
    await rm(path, { force: true });
  }

  view(
    folder: string,
  ): Pick<Extract<HostView, { state: 'answers' }>, 'copies' | 'unlistedCopies' | 'copying'> {
    const index = indexed(folder);
    return {
      ...(index === undefined ? {} : listedCopies(existing(index, folder))),
      ...(this.#running === undefined ? {} : { copying: { state: 'running' } }),
      ...(this.#failure === undefined ? {} : { copying: { state: 'failed', message: this.#failure } }),
    };
  }
}

const snapshotName = /^\d{4}-[\dT.-]+Z-epoch\d+-/;

const indexIn = (folder: string): string => join(folder, 'index');

function indexed(folder: string): HostCopy[] | undefined {
  if (!existsSync(indexIn(folder))) return undefined;
  const lines = readFileSync(indexIn(folder), 'utf8').split('\n');
  return lines.map((line) => copyOfLine(line, folder)).filter((copy) => copy !== undefined);
}

function existing(index: readonly HostCopy[], folder: string): HostCopy[] {
  const names = new Set(readdirSync(folder));
  return index.filter(({ path }) => names.has(basename(path)));
}

async function copyInto(folder: string, order: CopyOrder): Promise<CopiedFile> {
  const { path: source, epoch, replicationId, offset, keep } = order;
  const time = new Date().toISOString();
  const path = join(folder, `${time.replaceAll(':', '-')}-epoch${epoch}-${basename(source)}`);
  const partial = join(folder, `.partial-${process.pid}-${basename(source)}`);
  try {
    await mkdir(folder, { recursive: true, mode: 0o700 });
    await copyWhole(source, partial);
    const bytes = await flushed(partial);
    const made = { path, bytes, epoch, replicationId, offset, time };
    const { kept, surplus } = divide(made, await copiesIn(folder), keep);
    // The index comes first: a look ignores entries whose file does not exist yet.
    await writeIndex(folder, kept);
    await rename(partial, path);
    await flushed(folder);
    for (const old of surplus) await rm(old.path, { force: true });
    return { path, bytes };
  } catch (cause) {
    await rm(partial, { force: true }).catch(() => undefined);
    const message = `${source} could not be copied to ${folder}: ${wordsOf(cause)}`;
    throw new HostFault('PreserveImpossible', message, { cause });
  }
}

/** Shares the file's blocks if the file system can. Otherwise it copies the data, but only if the disk has room for it. */
async function copyWhole(source: string, target: string): Promise<void> {
  try {
    return await copyFile(source, target, constants.COPYFILE_FICLONE_FORCE);
  } catch {
    await rm(target, { force: true });
  }
  const { size } = await stat(source);
  const { bavail, bsize } = await statfs(join(target, '..'));
  if (bavail * bsize < size) throw new Error(`it takes ${size} bytes, and ${bavail * bsize} are free`);
  await copyFile(source, target);
}

/** Calls fsync on the file and gives its size. */
async function flushed(path: string): Promise<number> {
  const file = await open(path, 'r');
  try {
    await file.sync();
    return (await file.stat()).size;
  } finally {
    await file.close();
  }
}

/** The copies on the disk, the newest first. Older versions wrote no index, so some copies may not be in it. */
async function copiesIn(folder: string): Promise<HostCopy[]> {
  const known = indexed(folder) ?? [];
  const names = (await readdir(folder)).filter((name) => snapshotName.test(name));
  const found = names.toSorted().reverse();
  return Promise.all(
    found.map(async (name) => {
      const path = join(folder, name);
      const epoch = Number(/-epoch(\d+)-/.exec(name)?.[1]);
      return (
        known.find((copy) => copy.path === path) ?? { path, bytes: await sizeOf(path), epoch, offset: 0 }
      );
    }),
  );
}

const sizeOf = async (path: string): Promise<number> => (await stat(path)).size;

function divide(
  made: HostCopy,
  older: readonly HostCopy[],
  keep: number,
): { kept: HostCopy[]; surplus: HostCopy[] } {
  const others = older.filter((old) => old.replicationId !== made.replicationId || old.offset > made.offset);
  const kept = [made, ...others].slice(0, Math.max(keep, 1));
  return { kept, surplus: older.filter((old) => !kept.includes(old)) };
}

async function writeIndex(folder: string, copies: readonly HostCopy[]): Promise<void> {
  const lines = copies.map(({ path, bytes, epoch, replicationId = '-', offset, time = '-' }) =>
    [bytes, epoch, replicationId, offset, time, basename(path)].join(' '),
  );
  const draft = join(folder, '.index');
  await writeFile(draft, `${lines.join('\n')}\n`, { mode: 0o600 });
  await flushed(draft);
  await rename(draft, indexIn(folder));
}
