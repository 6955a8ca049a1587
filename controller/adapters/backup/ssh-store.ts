import { randomUUID } from 'node:crypto';
import { posix } from 'node:path';
import { promisify } from 'node:util';
import type { SFTPWrapper } from 'ssh2';
import { succeeds } from '../../ports/error-code.ts';
import { openSession } from '../hosts/ssh/transport/open-session.ts';
import { loginName, type SshLogin } from '../hosts/ssh/transport/ssh-login.ts';
import { SshSession } from '../hosts/ssh/transport/ssh-session.ts';
import type { BackupStore } from './backup-store.ts';
import { inBlocks } from './chunks.ts';
import { backupFailure, failureAt } from './failures.ts';

const connectMs = 10_000;
/** The SFTP status code SSH_FX_NO_SUCH_FILE. */
const noSuchFile = 2;

/** Stores backups in a folder on another machine, over SFTP. Connects on first use. */
export class SshStore implements BackupStore {
  readonly place: string;
  readonly #login: SshLogin;
  readonly #directory: string;
  #session: SshSession | undefined;
  #sftp: SFTPWrapper | undefined;
  #isClosed = false;

  constructor(login: SshLogin, directory: string) {
    this.#login = login;
    this.#directory = directory;
    this.place = `${loginName(login)}:${directory}`;
  }

  async names(): Promise<readonly string[]> {
    const sftp = await this.#open();
    try {
      const files = await answeredInTime(promisify(sftp.readdir.bind(sftp))(this.#directory));
      return files.map(({ filename }) => filename);
    } catch (cause) {
      if ((cause as { code?: number }).code === noSuchFile) return [];
      throw failureAt(this.place, cause);
    }
  }

  async write(name: string, content: AsyncIterable<Buffer>): Promise<void> {
    const sftp = await this.#open();
    const target = posix.join(this.#directory, name);
    const part = `${target}.${randomUUID().slice(0, 8)}.part`;
    try {
      await this.#makeFolder(sftp);
      await upload(sftp, part, content);
      // Unlike a POSIX rename, SFTP's refuses to replace a file.
      await this.#request((end) => sftp.rename(part, target, end));
    } catch (cause) {
      sftp.unlink(part, () => undefined);
      throw failureAt(this.place, cause);
    }
  }

  async *read(name: string): AsyncGenerator<Buffer> {
    yield* download(await this.#open(), posix.join(this.#directory, name));
  }

  async remove(name: string): Promise<void> {
    const sftp = await this.#open();
    await this.#request((end) => sftp.unlink(posix.join(this.#directory, name), end));
  }

  close(): void {
    this.#isClosed = true;
    this.#session?.close();
  }

  async #open(): Promise<SFTPWrapper> {
    if (this.#isClosed) throw backupFailure(`The connection to ${this.place} was closed.`);
    if (this.#sftp !== undefined && this.#session?.isOpen === true) return this.#sftp;
    const session = await openSession(this.#login, connectMs);
    if (!(session instanceof SshSession)) throw backupFailure(session.detail);
    this.#session = session;
    try {
      this.#sftp = await answeredInTime(session.files());
    } catch (cause) {
      throw failureAt(this.place, cause);
    }
    return this.#sftp;
  }

  async #makeFolder(sftp: SFTPWrapper): Promise<void> {
    const parts = this.#directory.split('/').filter(Boolean);
    const paths = parts.map((_, depth) => `/${parts.slice(0, depth + 1).join('/')}`);
    const exists = await succeeds(this.#request((end) => sftp.stat(this.#directory, end)));
    // Errors are ignored: most of these folders exist already, and SFTP has no error code for that.
    if (!exists)
      for (const path of paths)
        await this.#request((end) => sftp.mkdir(path, { mode: 0o700 }, end)).catch(() => undefined);
  }

  async #request(begin: (end: (cause?: Error | null) => void) => void): Promise<void> {
    await answeredInTime(promisify(begin)()).catch((cause: unknown) => {
      throw failureAt(this.place, cause);
    });
  }
}

/** The size of one SFTP read or write. Unless the server is OpenSSH, ssh2 splits a larger one into serial requests. */
const blockBytes = 31_744;
const maxRequests = 128;
/** A request that takes longer, in ms, is queueing on the link, where it would delay the session's keepalives. */
const congestedMs = 500;

/** Keeps many requests in flight, since ssh2's own streams wait a round trip for each block. Results come in order. */
async function* pipelined<T, R>(
  items: AsyncIterable<T> | Iterable<T>,
  request: (item: T) => Promise<R>,
): AsyncGenerator<R> {
  const pending: Promise<R>[] = [];
  let window = 1;
  for await (const item of items) {
    const sentAt = performance.now();
    const reply = request(item);
    reply.then(
      () => {
        // Widen the window after a fast reply, and narrow it after one that took longer than `congestedMs`.
        const step = Math.floor(Math.log2(congestedMs / (performance.now() - sentAt)));
        window = Math.max(1, Math.min(maxRequests, window + step));
      },
      // A rejection is thrown below, when this reply is awaited.
      () => undefined,
    );
    pending.push(reply);
    while (pending.length >= window) yield await (pending.shift() as Promise<R>);
  }
  for (const reply of pending) yield await reply;
}

const timeoutMs = 60_000;

/** Adds a timeout: ssh2 never answers a request that is made after the connection has closed. */
function answeredInTime<T>(request: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error(`no reply for ${timeoutMs / 1000} s`)), timeoutMs);
    void request.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

export async function upload(sftp: SFTPWrapper, path: string, content: AsyncIterable<Buffer>): Promise<void> {
  const file = await open(sftp, path, 'w');
  const write = promisify(sftp.write.bind(sftp));
  let position = 0;
  const send = (block: Buffer): Promise<void> => {
    position += block.length;
    return answeredInTime(write(file, block, 0, block.length, position - block.length));
  };
  for await (const _written of pipelined(inBlocks(content, blockBytes), send));
  await answeredInTime(
    Promise.all([promisify(sftp.fchmod.bind(sftp))(file, 0o400), promisify(sftp.close.bind(sftp))(file)]),
  );
}

export async function* download(sftp: SFTPWrapper, path: string): AsyncGenerator<Buffer> {
  const [file, { size }] = await Promise.all([
    open(sftp, path, 'r'),
    answeredInTime(promisify(sftp.stat.bind(sftp))(path)),
  ]);
  const read = promisify(sftp.read.bind(sftp));
  const blockAt = async (position: number): Promise<Buffer> => {
    const block = Buffer.allocUnsafe(Math.min(blockBytes, size - position));
    // A server may return less than was requested.
    for (let filled = 0; filled < block.length;) {
      const count = await answeredInTime(read(file, block, filled, block.length - filled, position + filled));
      if (count === 0) throw new Error('the file was truncated during the download');
      filled += count;
    }
    return block;
  };
  try {
    yield* pipelined(
      Array.from({ length: Math.ceil(size / blockBytes) }, (_, index) => index * blockBytes),
      blockAt,
    );
  } finally {
    sftp.close(file, () => undefined);
  }
}

const open = (sftp: SFTPWrapper, path: string, flag: 'r' | 'w'): Promise<Buffer> =>
  answeredInTime(
    promisify<string, typeof flag, object, Buffer>(sftp.open.bind(sftp))(path, flag, { mode: 0o600 }),
  );
