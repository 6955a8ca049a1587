import { createHash } from 'node:crypto';
import { realpathSync, statSync } from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { basename, dirname, join, resolve } from 'node:path';
import { codeOf } from '../../../ports/error-code.ts';
import { expiredSeconds } from '../../../ports/presence.ts';

const replyMs = 1_000;
/** The result of `ask` after a timeout. No path contains this character, so it cannot be a real reply. */
const timedOut = '\0';

/** Resolves the links in the path's folder. Synchronous, like the check of the locks there: it runs twice a second. */
function realPathOf(path: string): string {
  try {
    if (statSync(path).isDirectory()) return realpathSync.native(path);
    return join(realpathSync.native(dirname(path)), basename(path));
  } catch {
    return resolve(path);
  }
}

/** Abstract Unix sockets (unix(7)) for the path as given, and for the real one. */
function addressesOf(path: string): string[] {
  return [...new Set([resolve(path), realPathOf(path)])].map(
    (name) => `\0understudy:${createHash('sha256').update(name).digest('hex').slice(0, 32)}`,
  );
}

/** Lets commands find the controller of a path and its state directory by a socket. Not a lock: any user may listen. */
export class Announcement {
  readonly #servers = new Map<string, Server>();

  /** Listens on the sockets for `path`. Call it again after a link in it may have changed. */
  async refresh(path: string, stateDir: string): Promise<void> {
    const addresses = addressesOf(path);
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

/** Connects to the controller of `path`. Returns its reply, `timedOut` if it hangs, or undefined if none listens. */
async function ask(path: string, event: 'connect' | 'data', ms = replyMs): Promise<string | undefined> {
  for (const address of addressesOf(path)) {
    const socket = connect(address).setTimeout(ms);
    const reply = await new Promise<string | undefined>((done) => {
      socket.once(event, (data?: Buffer) => done(data?.toString() ?? ''));
      socket.on('close', () => done(undefined));
      // EAGAIN: the queue of unaccepted connections is full.
      socket.on('error', (error) => done(codeOf(error) === 'EAGAIN' ? timedOut : undefined));
      // If this process was the slow one, the reply is read first.
      socket.on('timeout', () => setImmediate(done, timedOut));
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

/** Whether that controller is running but unresponsive, because its event loop is blocked. */
export async function isControllerHung(path: string): Promise<boolean> {
  return (await ask(path, 'data', expiredSeconds * 1000)) === timedOut;
}

export async function announcedStateDir(path: string): Promise<string | undefined> {
  const reply = await ask(path, 'data');
  return reply === timedOut ? undefined : reply;
}
