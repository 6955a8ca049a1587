import { randomUUID } from 'node:crypto';
import { constants, createReadStream, existsSync } from 'node:fs';
import { type FileHandle, link, mkdir, open, readdir, rename, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { codeOf, succeeds } from '../../ports/error-code.ts';
import type { BackupStore } from './backup-store.ts';
import { failureAt } from './failures.ts';

/**
 * Stores backups in a folder on this machine, such as a mounted share. A file gets its name only once it is complete.
 */
export class DirectoryStore implements BackupStore {
  readonly place: string;
  readonly #isShared: boolean;

  /** `isShared`: the controller's service also uses the folder, and may run as another user than this process. */
  constructor(directory: string, { isShared = false } = {}) {
    this.#isShared = isShared;
    this.place = directory;
  }

  async names(): Promise<readonly string[]> {
    try {
      return await readdir(this.place);
    } catch (cause) {
      if (codeOf(cause) === 'ENOENT') return [];
      throw failureAt(this.place, cause);
    }
  }

  async write(name: string, content: AsyncIterable<Buffer>): Promise<void> {
    const target = join(this.place, name);
    const part = `${target}.${randomUUID().slice(0, 8)}.part`;
    try {
      await this.#makeFolder(this.place);
      const file = await open(part, 'wx', 0o600);
      try {
        for await (const chunk of content) await file.writeFile(chunk);
        await this.#setAccess(file, this.place, 0o440);
        await file.sync();
      } finally {
        await file.close();
      }
      await linkOrRename(part, target);
    } catch (cause) {
      throw failureAt(target, cause);
    } finally {
      await rm(part, { force: true }).catch(() => undefined);
    }
  }

  read(name: string): AsyncIterable<Buffer> {
    return createReadStream(join(this.place, name), { highWaterMark: 262_144 });
  }

  async remove(name: string): Promise<void> {
    await rm(join(this.place, name), { force: true });
  }

  close(): void {}

  async #makeFolder(path: string): Promise<void> {
    if (existsSync(path)) return;
    await this.#makeFolder(dirname(path));
    if ((await mkdir(path, { recursive: true, mode: 0o700 })) === undefined) return;
    const folder = await open(path, constants.O_DIRECTORY | constants.O_NOFOLLOW);
    await this.#setAccess(folder, dirname(path), 0o770).finally(() => folder.close());
  }

  /** Sets a new file's or folder's mode. As root, also copies the parent's owner, so that the service keeps access. */
  async #setAccess(created: FileHandle, parent: string, sharedMode: number): Promise<void> {
    const { uid, gid, mode } = await stat(parent);
    // A network share may refuse chown; it then decides ownership itself.
    const isChowned = this.#isShared && process.getuid?.() === 0 && (await succeeds(created.chown(uid, gid)));
    await created.chmod(isChowned && mode & constants.S_IWGRP ? sharedMode : sharedMode & constants.S_IRWXU);
  }
}

/**
 * Gives `part` its final name by a hard link, which never overwrites a file. Renames it on a share without hard links.
 */
async function linkOrRename(part: string, target: string): Promise<void> {
  try {
    await link(part, target);
  } catch (cause) {
    const hasNoLinks = ['EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS'].includes(codeOf(cause));
    if (!hasNoLinks || existsSync(target)) throw cause;
    await rename(part, target);
  }
}
