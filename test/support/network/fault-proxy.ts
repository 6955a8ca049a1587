import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { Passage } from './passage.ts';

/** `cut` resets connections. `black hole` accepts them, and passes nothing. */
type Mode = 'open' | 'cut' | 'black hole';

/** The address that a proxy listens on, and the one of its server. */
export interface ProxyHosts {
  readonly own: string;
  readonly target: string;
}

export const onLoopback: ProxyHosts = { own: '127.0.0.1', target: '127.0.0.1' };

interface Options {
  readonly hosts?: ProxyHosts;
  /** Names a client by its address. */
  readonly identify?: (address: string) => { source: string; endsWhenIdle: boolean };
  readonly onConnection?: (connection: Passage) => void;
}

/** A TCP proxy in front of one server. Faults of a single connection are methods of `Passage`. */
export class FaultProxy {
  /** Oldest first. */
  readonly connections = new Set<Passage>();
  port = 0;
  readonly #targetPort: number;
  readonly #options: Options;
  #server: Server | undefined;
  #mode: Mode = 'open';

  constructor(targetPort: number, options: Options = {}) {
    this.#targetPort = targetPort;
    this.#options = options;
  }

  static async start(targetPort: number, options: Options = {}): Promise<FaultProxy> {
    const proxy = new FaultProxy(targetPort, options);
    await proxy.listen(0);
    return proxy;
  }

  async listen(port: number): Promise<void> {
    if (this.#server !== undefined) return;
    const server = createServer((client) => this.#accept(client));
    this.#server = server;
    await once(server.listen(port, (this.#options.hosts ?? onLoopback).own), 'listening');
    this.port = (server.address() as AddressInfo).port;
  }

  /** Refuses new connections, and keeps the open ones. */
  stopListening(): void {
    this.#server?.close();
    this.#server = undefined;
  }

  /** Applies to open connections and to new ones. */
  let(mode: Mode): void {
    this.#mode = mode;
    if (mode === 'black hole') this.swallow();
    else this.dropAll();
  }

  /** Drops all traffic on the open connections, permanently. */
  swallow(): void {
    for (const connection of this.connections) connection.swallow();
  }

  dropAll(): void {
    for (const connection of this.connections) connection.destroy();
  }

  stop(): void {
    this.stopListening();
    this.dropAll();
  }

  #accept(client: Socket): void {
    if (this.#mode === 'cut') {
      client.resetAndDestroy();
      return;
    }
    const { hosts = onLoopback } = this.#options;
    const address = client.remoteAddress ?? hosts.own;
    // On loopback, the server sees the client's address.
    const server = connect({
      port: this.#targetPort,
      host: hosts.target,
      ...(hosts === onLoopback && { localAddress: address }),
    });
    const peer = this.#options.identify?.(address) ?? { source: address, endsWhenIdle: false };
    const connection = new Passage(peer, client, server);
    this.connections.add(connection);
    for (const socket of [client, server])
      socket.once('close', () => client.destroyed && server.destroyed && this.connections.delete(connection));
    if (this.#mode === 'black hole') connection.swallow();
    this.#options.onConnection?.(connection);
  }
}
