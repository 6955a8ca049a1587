/** Keeps the controller's ports in systemd's file descriptor store, so that connections wait through a restart. */
import { spawn } from 'node:child_process';
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { type AddressInfo, type Server, Socket, SocketAddress } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Log } from '../../adapters/log/log.ts';
import { attempt } from '../../ports/error-code.ts';
import { shippedFile } from '../../ports/shipped-files.ts';
import { type Listen, listenOn, splitAddress } from '../../serve/clients/listening.ts';

interface InheritedSocket {
  readonly descriptor: number;
  readonly socket: Socket;
}

/** The number of the system call sendmsg, by architecture. held-port.pl calls it to pass a socket to systemd. */
const sendmsg: Partial<Record<string, string>> = { x64: '46', arm64: '211' };

export class StoredSockets {
  readonly #log: Log;
  readonly #notifySocket = process.env.NOTIFY_SOCKET;
  /** Inherited sockets on which no server listens yet, by the HOST:PORT of --http or --sentinel. */
  readonly #unusedSockets = new Map<string, InheritedSocket>();

  private constructor(log: Log) {
    this.#log = log;
  }

  /**
   * Takes the sockets that systemd has passed on, and releases those that match none of the `addresses` (HOST:PORT).
   */
  static async inherit(addresses: readonly string[], log: Log): Promise<StoredSockets> {
    const ports = new StoredSockets(log);
    const sockets = inheritedSockets();
    // A child, such as the Redis that verifies a backup, must not notify systemd on behalf of the service.
    for (const name of ['NOTIFY_SOCKET', 'LISTEN_PID', 'LISTEN_FDS', 'LISTEN_FDNAMES'])
      delete process.env[name];
    const wantedAddresses = sockets.length === 0 ? [] : await Promise.all(addresses.map(kernelAddress));
    for (const inherited of sockets) {
      const { address, port } = inherited.socket.address() as AddressInfo;
      const option = addresses[wantedAddresses.indexOf(`${address} ${port}`)];
      if (option === undefined) await ports.#release(inherited);
      else ports.#unusedSockets.set(option, inherited);
    }
    return ports;
  }

  isWaiting(address: string): boolean {
    return this.#unusedSockets.has(address);
  }

  /** Listens on the inherited socket of that address, or on a new one that systemd then holds. */
  listener(address: string): Listen {
    return async (server, fresh) => {
      const inherited = this.#unusedSockets.get(address);
      await listenOn(server, inherited?.socket ?? fresh);
      this.#unusedSockets.delete(address);
      if (inherited === undefined && this.#notifySocket !== undefined)
        await this.#perl(descriptorOf(server), ['hold', sendmsg[process.arch] ?? '-1', this.#notifySocket]);
    };
  }

  /** Closes a port that cannot be served, so that its clients are refused and try another controller. */
  async releaseUnused(address: string): Promise<void> {
    const inherited = this.#unusedSockets.get(address);
    this.#unusedSockets.delete(address);
    if (inherited !== undefined) await this.#release(inherited);
  }

  /** Deletes the `unserved` file. ExecStopPost= creates it, and closes the ports if a crash loop leaves it for 6 s. */
  async markServed(): Promise<void> {
    const folder = process.env.RUNTIME_DIRECTORY;
    if (folder !== undefined) await rm(join(folder, 'unserved'), { force: true }).catch(() => undefined);
  }

  async #release({ descriptor, socket }: InheritedSocket): Promise<void> {
    await this.#perl(descriptor, ['release']);
    socket.destroy();
  }

  /** Runs held-port.pl on a socket, because Node can neither pass it to systemd nor shut a listening socket down. */
  async #perl(descriptor: number, args: readonly string[]): Promise<void> {
    try {
      const child = spawn('/usr/bin/perl', [shippedFile('deploy/systemd/held-port.pl'), ...args], {
        stdio: ['ignore', 'ignore', 'pipe', descriptor],
        env: {},
      });
      const [[code], problem] = await Promise.all([once(child, 'close'), child.stderr && text(child.stderr)]);
      if (code !== 0) throw new Error(problem?.trim() || 'timed out');
    } catch (cause) {
      const detail = `systemd could not be asked to ${args[0]} a port: ${(cause as Error).message}`;
      this.#log.write('warn', 'port not handed over', { detail });
    }
  }
}

/**
 * Returns the sockets from systemd; see sd_listen_fds(3). Nothing reads them, so connections stay in the
 * kernel's queue.
 */
function inheritedSockets(): InheritedSocket[] {
  const { LISTEN_PID, LISTEN_FDS } = process.env;
  const length = Number(LISTEN_PID) === process.pid ? Number(LISTEN_FDS) : 0;
  return Array.from({ length }, (_, at) => at + 3).flatMap((descriptor) => {
    const socket = attempt(() => new Socket({ fd: descriptor, readable: false, writable: false }));
    return socket === undefined ? [] : [{ descriptor, socket }];
  });
}

async function kernelAddress(option: string): Promise<string | undefined> {
  const { host, port } = splitAddress(option);
  const resolved = await lookup(host).catch(() => undefined);
  const family = resolved?.family === 6 ? 'ipv6' : 'ipv4';
  return resolved && `${new SocketAddress({ address: resolved.address, family }).address} ${port}`;
}

/** Node has no public API for a server's file descriptor. */
const descriptorOf = (server: Server): number => (server as Server & { _handle: { fd: number } })._handle.fd;
