import {
  close,
  constants,
  fdatasync,
  fstatSync,
  ftruncateSync,
  lstatSync,
  openSync,
  renameSync,
  writeFileSync,
} from 'node:fs';
import { lstat, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { attempt } from '../../../ports/error-code.ts';
import { flushPath } from '../../files/durable-write.ts';

/**
 * The draft (temporary file) of `file`. Normally empty or missing; after a power loss it may hold a newer or torn text.
 */
export const preparedDraftOf = (file: string): string => join(dirname(file), `.${basename(file)}.next`);

const { O_RDONLY, O_WRONLY, O_NOFOLLOW, O_NONBLOCK } = constants;

/**
 * Delay (ms) before the next draft is prepared, so that the actions that waited for a write get the disk and CPU first.
 */
const yieldMs = 30;

interface Draft {
  readonly file: string;
  readonly path: string;
  readonly inode: number;
}

/**
 * Replaces a file and its copy durably, with only one wait for the disk. `prepare` creates and syncs empty temporary
 * files (drafts) in advance. `commit` syncs the text into them and renames them, but does not wait until the rename is
 * durable. If a power loss undoes the rename, readers find the text in the draft (`unrenamedRecord` in find-state.ts).
 */
export class PreparedDrafts {
  readonly #files: readonly string[];
  #drafts: readonly Draft[] = [];
  #preparing: Promise<void> | undefined;

  constructor(file: string, copy: string | undefined) {
    this.#files = copy === undefined ? [file] : [file, copy];
  }

  /**
   * Creates empty drafts. Call it only after a successful write: an old draft may hold the newest text. Never rejects.
   */
  async prepare(): Promise<void> {
    if (this.#drafts.length > 0) return;
    this.#preparing ??= Promise.allSettled(this.#files.map(createDraft)).then((results) => {
      this.#preparing = undefined;
      if (results[0]?.status === 'fulfilled')
        this.#drafts = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
    });
    await this.#preparing;
  }

  /**
   * True once the text is durable and in place. False: the file is unchanged, and needs `writeDurably`. Never rejects.
   */
  async commit(text: string): Promise<boolean> {
    const drafts = this.#drafts;
    this.#drafts = [];
    const descriptors: number[] = [];
    const written = await Promise.allSettled(
      drafts.map(async ({ path, inode }) => {
        const descriptor = openDraft(path, inode);
        descriptors.push(descriptor);
        writeFileSync(descriptor, text);
        await promisify(fdatasync)(descriptor);
      }),
    );
    const [own, copy] = drafts;
    const isDone =
      own !== undefined && written.every(({ status }) => status === 'fulfilled') && moveIntoPlace(own);
    if (isDone && copy !== undefined) moveIntoPlace(copy);
    for (const descriptor of descriptors) {
      if (!isDone) attempt(() => ftruncateSync(descriptor));
      closeLater(descriptor);
    }
    return isDone;
  }

  /** Waits until the last rename is durable, and removes the empty drafts. */
  async discard(): Promise<void> {
    await this.#preparing;
    const drafts = this.#drafts;
    this.#drafts = [];
    await Promise.allSettled(drafts.map(({ path }) => rm(path)));
  }
}

async function createDraft(file: string): Promise<Draft> {
  const path = preparedDraftOf(file);
  await delay(yieldMs);
  // The last rename must be on the disk before its old name is used again.
  await flushPath(dirname(file));
  await rm(path, { force: true });
  await writeFile(path, '', { flag: 'wx', mode: 0o644, flush: true });
  const { ino } = await lstat(path);
  await flushPath(dirname(file));
  return { file, path, inode: ino };
}

/**
 * Opens the empty draft, and throws if it was replaced: root must not write through a link in the service's directory.
 */
function openDraft(path: string, inode: number): number {
  const descriptor = openSync(path, O_WRONLY | O_NOFOLLOW | O_NONBLOCK);
  const { ino, size, nlink } = fstatSync(descriptor);
  if (ino === inode && size === 0 && nlink === 1) return descriptor;
  closeLater(descriptor);
  throw new Error(`${path} was replaced`);
}

function moveIntoPlace({ file, path, inode }: Draft): boolean {
  // While the old file is open, the rename does not wait for its blocks to be freed.
  const old = attempt(() => openSync(file, O_RDONLY | O_NOFOLLOW | O_NONBLOCK));
  try {
    if (lstatSync(path).ino !== inode) return false;
    renameSync(path, file);
    return true;
  } catch {
    return false;
  } finally {
    if (old !== undefined) closeLater(old);
  }
}

const closeLater = (descriptor: number): void => close(descriptor, () => undefined);
