import { posix } from 'node:path';
import { promisify } from 'node:util';
import type { SFTPWrapper } from 'ssh2';
import { openSession } from '../hosts/ssh/transport/open-session.ts';
import type { SshLogin } from '../hosts/ssh/transport/ssh-login.ts';
import { loginName } from '../hosts/ssh/transport/ssh-login.ts';
import { SshSession } from '../hosts/ssh/transport/ssh-session.ts';
import { UnderstudyError } from '../ports/understudy-error.ts';
import type { BackupStore } from './backup-store.ts';
import { failureAt } from './failures.ts';
import { answered, download, upload } from './sftp-transfer.ts';

const connectMs = 10_000;
/** SFTP has no code for "it is there already": both may mean it. */
const noSuchFile = 2;

/** A folder on another machine, by SFTP. */
export class SshStore implements BackupStore {
  readonly place: string;
  readonly #login: SshLogin;
  readonly #directory: string;
  #session: SshSession | undefined;
  #files: SFTPWrapper | undefined;

  constructor(login: SshLogin, directory: string) {
    this.#login = login;
    this.#directory = directory;
    this.place = `${loginName(login)}:${directory}`;
  }

  async names(): Promise<readonly string[]> {
    const files = await this.#open();
    try {
      return (await answered(promisify(files.readdir.bind(files))(this.#directory))).map(
        ({ filename }) => filename,
      );
    } catch (cause) {
      if ((cause as { code?: number }).code === noSuchFile) return [];
      throw failureAt(this.place, cause);
    }
  }

  async write(name: string, content: AsyncIterable<Buffer>): Promise<void> {
    const files = await this.#open();
    const target = posix.join(this.#directory, name);
    const part = `${target}.part`;
    try {
      await this.#makeFolder(files);
      await upload(files, part, content);
      // Of SFTP's own: it refuses to replace a file.
      await this.#done((end) => files.rename(part, target, end));
    } catch (cause) {
      files.unlink(part, () => undefined);
      throw failureAt(this.place, cause);
    }
  }

  async read(name: string): Promise<AsyncIterable<Buffer>> {
    return download(await this.#open(), posix.join(this.#directory, name));
  }

  async remove(name: string): Promise<void> {
    const files = await this.#open();
    await this.#done((end) => files.unlink(posix.join(this.#directory, name), end));
  }

  close(): void {
    this.#session?.close();
  }

  async #open(): Promise<SFTPWrapper> {
    if (this.#files !== undefined && this.#session?.isOpen === true) return this.#files;
    const session = await openSession(this.#login, connectMs);
    if (!(session instanceof SshSession)) throw new UnderstudyError('BackupFailed', session.detail);
    this.#session = session;
    try {
      this.#files = await answered(session.files());
    } catch (cause) {
      throw failureAt(this.place, cause);
    }
    return this.#files;
  }

  async #makeFolder(files: SFTPWrapper): Promise<void> {
    const parts = this.#directory.split('/').filter(Boolean);
    const paths = parts.map((_, depth) => `/${parts.slice(0, depth + 1).join('/')}`);
    const exists = await this.#done((end) => files.stat(this.#directory, end)).then(
      () => true,
      () => false,
    );
    // Most of them exist already.
    if (!exists)
      for (const path of paths)
        await this.#done((end) => files.mkdir(path, { mode: 0o700 }, end)).catch(() => undefined);
  }

  async #done(begin: (end: (cause?: Error | null) => void) => void): Promise<void> {
    await answered(promisify(begin)()).catch((cause: unknown) => {
      throw failureAt(this.place, cause);
    });
  }
}
