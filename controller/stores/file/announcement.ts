import { createHash } from 'node:crypto';
import { realpath, stat } from 'node:fs/promises';
import { connect, createServer, type Server } from 'node:net';
import { basename, dirname, join, resolve } from 'node:path';

const replyMs = 1_000;

/** Abstract Unix sockets (unix(7)) for the path as given, and with its folder's links resolved. */
async function addressesOf(path: string): Promise<string[]> {
  const real = await stat(path)
    .then(async (found) =>
      found.isDirectory() ? realpath(path) : join(await realpath(dirname(path)), basename(path)),
    )
    .catch(() => resolve(path));
  return [...new Set([resolve(path), real])].map(
    (name) => `\0understudy:${createHash('sha256').update(name).digest('hex').slice(0, 32)}`,
  );
}

/** Shows every local user that a controller runs, and where its state is. Not a lock: any user may listen there. */
export class Announcement {
  readonly #servers = new Map<string, Server>();

  /** Call it again after a link in `path` may have changed. */
  async refresh(path: string, stateDir: string): Promise<void> {
    const addresses = await addressesOf(path);
    for (const [address, server] of this.#servers) {
      if (addresses.includes(address)) continue;
      server.close();
      this.#servers.delete(address);
    }
    for (const address of addresses) {
      if (this.#servers.has(address)) continue;
      const server = createServer((socket) =>
        socket.on('error', () => undefined).end(stateDir, () => socket.destroy()),
      );
      server.on('error', () => server.listening || this.#servers.delete(address));
      this.#servers.set(address, server.listen(address));
    }
  }

  close(): void {
    for (const server of this.#servers.values()) server.close();
    this.#servers.clear();
  }
}

async function ask(path: string, event: 'connect' | 'data'): Promise<string | undefined> {
  for (const address of await addressesOf(path)) {
    const socket = connect(address).setTimeout(replyMs);
    const reply = await new Promise<string | undefined>((done) => {
      socket.once(event, (data?: Buffer) => done(data?.toString() ?? ''));
      for (const failure of ['error', 'close', 'timeout']) socket.on(failure, () => done(undefined));
    });
    socket.destroy();
    if (reply !== undefined) return reply;
  }
  return undefined;
}

/** Whether a controller on this machine works on this path. Any user may ask. */
export async function isControllerRunning(path: string): Promise<boolean> {
  return (await ask(path, 'connect')) !== undefined;
}

export function announcedStateDir(path: string): Promise<string | undefined> {
  return ask(path, 'data');
}
