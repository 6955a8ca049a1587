import { connect, type Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { FaultProxy, onLoopback, type ProxyHosts } from '../../support/network/fault-proxy.ts';
import { fair, type Weather } from '../../support/network/passage.ts';

/** How often a server that is down is polled. */
const pollMs = 15;

interface Ports {
  readonly target: number;
  readonly own: number;
  readonly hosts?: ProxyHosts;
}

/**
 * Plays the network in front of one Redis. All others connect through it, and each source can be disturbed
 * separately. While the server is down, new connections are refused, as without the proxy.
 */
export class Door {
  readonly port: number;
  readonly #target: { readonly port: number; readonly host: string };
  readonly #weathers = new Map<string, Weather>();
  readonly #proxy: FaultProxy;
  #line: Socket | undefined;
  #closed = false;

  private constructor(ports: Ports, nameOf: (address: string) => string, asking: string) {
    const { hosts = onLoopback } = ports;
    this.#target = { port: ports.target, host: hosts.target };
    this.port = ports.own;
    this.#proxy = new FaultProxy(ports.target, {
      hosts,
      identify: (address) => ({ source: nameOf(address), endsWhenIdle: nameOf(address) === asking }),
      onConnection: (passage) => passage.is(this.#weatherOf(passage.source)),
    });
  }

  /**
   * `sequenceNameOf`: who it is that comes from this address; `asking`: who only asks, so that the server sends it nothing on
   * its own. Open once the server behind it is up.
   */
  static open(ports: Ports, nameOf: (address: string) => string, asking: string): Door {
    const door = new Door(ports, nameOf, asking);
    void door.#watch();
    return door;
  }

  get connections(): number {
    return this.#proxy.connections.size;
  }

  weather(source: string, weather: Partial<Weather>): void {
    const now = { ...this.#weatherOf(source), ...weather };
    this.#weathers.set(source, now);
    for (const passage of this.#proxy.connections) if (passage.source === source) passage.is(now);
  }

  /** Keeps what is on its way on the connections of now, until `release`. */
  hold(source: string): void {
    for (const passage of this.#proxy.connections) if (passage.source === source) passage.hold(true);
  }

  release(source: string): void {
    for (const passage of this.#proxy.connections) if (passage.source === source) passage.hold(false);
  }

  /** Ends the connections from there; what a cut has kept of them never arrives. */
  drop(source: string): void {
    for (const passage of this.#proxy.connections) if (passage.source === source) passage.destroy();
  }

  close(): void {
    this.#closed = true;
    this.#proxy.stop();
    this.#line?.destroy();
  }

  #weatherOf(source: string): Weather {
    return this.#weathers.get(source) ?? fair;
  }

  /** Open exactly as long as somebody listens behind it. */
  async #watch(): Promise<void> {
    while (!this.#closed) {
      const line = await this.#reach();
      if (line === undefined) {
        // Behind a partition, a client cannot learn that the port is closed.
        if (![...this.#weathers.values()].some(({ cut }) => cut)) this.#proxy.stopListening();
        await delay(pollMs);
        continue;
      }
      if (!this.#closed) await this.#proxy.listen(this.port);
      // Not `once` of node:events, which takes a reset for a failure.
      await new Promise((resolve) => line.once('close', resolve));
    }
  }

  /** Opens a connection whose closing signals that the server has exited. */
  async #reach(): Promise<Socket | undefined> {
    const line = connect(this.#target);
    line.on('error', () => undefined);
    line.unref();
    line.resume();
    this.#line = line;
    const opened = Promise.withResolvers<boolean>();
    line.once('connect', () => opened.resolve(true));
    line.once('close', () => opened.resolve(false));
    return (await opened.promise) ? line : undefined;
  }
}
