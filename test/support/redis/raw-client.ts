import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { Endpoint } from '../../../controller/ports/redis-node.ts';
import { until } from './until.ts';

/** A client that never retries or reconnects, and keeps all that it receives. */
export class RawClient {
  received = '';
  isClosed = false;
  readonly #socket: Socket;

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.on('error', () => undefined);
    socket.on('data', (data) => (this.received += String(data)));
    socket.on('close', () => (this.isClosed = true));
  }

  /** Connects, sends the inline commands, and waits for the first reply. It ends with the test. */
  static async start(
    t: { after(stop: () => void): void },
    server: Endpoint,
    ...commands: readonly string[]
  ): Promise<RawClient> {
    const socket = connect(server.port, server.host);
    t.after(() => socket.destroy());
    const client = new RawClient(socket);
    client.send(...commands);
    await once(socket, 'data');
    return client;
  }

  get errors(): string[] {
    return this.received.match(/^-[A-Z]+/gm) ?? [];
  }

  send(...commands: readonly string[]): void {
    this.#socket.write(commands.map((command) => `${command}\r\n`).join(''));
  }

  /** Sends the commands again whenever a reply arrives. */
  repeat(...commands: readonly string[]): void {
    this.#socket.on('data', () => this.send(...commands));
    this.send(...commands);
  }

  async untilReceived(text: string): Promise<void> {
    await until(`the client to receive ${text}`, async () => this.received.includes(text));
  }

  async untilClosed(): Promise<void> {
    await until('the client to be disconnected', async () => this.isClosed);
  }
}
