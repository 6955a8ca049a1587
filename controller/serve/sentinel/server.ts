import type { Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { requests } from '../../adapters/redis/transport/resp-request.ts';
import type { Certificate } from '../../ports/certificate.ts';
import { codeOf } from '../../ports/error-code.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { graceMs, type Listen } from '../clients/listening.ts';
import { answerCommand, needsAuth, type SentinelBackend } from './commands.ts';
import { type Connection, send, subscriptionCount } from './connection.ts';
import { Discovery } from './discovery.ts';
import { Listener } from './listener.ts';
import { Publisher } from './publisher.ts';
import type { Reply } from './resp-reply.ts';

/** Clients subscribe to a handful of channels with short names. More would slow down a change of primary. */
const maxSubscriptions = 64;
const maxChannelLength = 128;

const subscriptions = {
  SUBSCRIBE: { of: 'channels', adds: true },
  PSUBSCRIBE: { of: 'patterns', adds: true },
  UNSUBSCRIBE: { of: 'channels', adds: false },
  PUNSUBSCRIBE: { of: 'patterns', adds: false },
} as const;

const isTooLong = (channel: string): boolean => channel.length > maxChannelLength;

/** Emulates a Redis Sentinel from the controller's state, so that Sentinel clients work without changes. */
export class SentinelServer {
  readonly #backend: SentinelBackend;
  readonly #clients = new Set<Connection>();
  readonly #listener: Listener;
  readonly #publisher: Publisher;
  #lastId = 0;
  #isClosing = false;

  constructor(backend: SentinelBackend, certificate?: Certificate) {
    this.#backend = backend;
    this.#publisher = new Publisher(backend.directory, this.#clients);
    this.#listener = new Listener((socket) => void this.#serve(socket), certificate);
  }

  /** Resolves with the port once it listens. Throws UnderstudyError. */
  async listen(host: string, port: number, listen?: Listen): Promise<number> {
    try {
      const opened = await this.#listener.listen(host, port, listen);
      this.#publisher.start();
      return opened;
    } catch (cause) {
      const message = `--sentinel ${host}:${port}: cannot listen there (${codeOf(cause)}). Choose another address or port; a real Sentinel has 26379.`;
      throw new UnderstudyError('BadUsage', message, { cause });
    }
  }

  close(): Promise<void> {
    this.#isClosing = true;
    const closed = this.#listener.close();
    for (const client of this.#clients) this.#endIfClosing(client);
    return closed;
  }

  /** At shutdown, closes a connection only when idle: client libraries then reconnect, and report no failed query. */
  #endIfClosing({ socket, connectedAt, isAnswering }: Connection): void {
    if (this.#isClosing && !isAnswering && performance.now() - connectedAt > graceMs) socket.destroySoon();
  }

  async #serve(socket: Socket): Promise<void> {
    const client: Connection = {
      id: ++this.#lastId,
      socket,
      connectedAt: performance.now(),
      isAnswering: false,
      discovery: new Discovery(),
      address: `${socket.remoteAddress}:${socket.remotePort}`,
      muted: 0,
      protocol: 2,
      hasPassword: false,
      channels: new Set(),
      patterns: new Set(),
    };
    this.#clients.add(client);
    socket.on('error', () => undefined);
    try {
      for await (const args of requests(socket)) {
        if (args[0]?.toUpperCase() === 'QUIT') {
          socket.end('+OK\r\n');
          return;
        }
        const askedAt = performance.now();
        client.isAnswering = true;
        // `muted` counts the replies that CLIENT REPLY OFF or SKIP still suppresses. Pub/sub replies are always sent.
        for (const reply of await this.#execute(client, args))
          if (client.muted === 0 || Object.hasOwn(Object(reply), 'push')) send(client, reply);
        client.muted = Math.max(0, client.muted - 1);
        client.isAnswering = false;
        client.discovery.note(args, askedAt);
        this.#endIfClosing(client);
        // Yield, or pipelined requests would starve the controller's own work.
        await nextTurn();
        // The client may also disconnect without reading everything.
        if (socket.writableNeedDrain) await drainedOrClosed(socket);
      }
    } catch (cause) {
      // A client's protocol error or a lost connection must not affect the controller.
      send(client, { error: `ERR ${cause instanceof Error ? cause.message : 'no answer'}` });
    } finally {
      this.#clients.delete(client);
      socket.destroy();
    }
  }

  async #execute(client: Connection, args: readonly string[]): Promise<readonly Reply[]> {
    const [name = '', ...channels] = args;
    const change = subscriptions[name.toUpperCase() as keyof typeof subscriptions];
    if (name.toUpperCase() === 'SENTINEL') this.#publisher.noteQuery(client);
    if (change === undefined || (await needsAuth(this.#backend, client)))
      return [await answerCommand(this.#backend, client, args)];
    const set = client[change.of];
    // Without arguments, an unsubscribe covers the whole set. If the set is empty, it gets one reply with a
    // nil channel.
    const named: readonly (string | null)[] =
      channels.length > 0 ? channels : change.adds ? [] : set.size > 0 ? [...set] : [null];
    if (named.length === 0) return [{ error: `ERR wrong number of arguments for '${name}' command` }];
    const count = subscriptionCount(client);
    if (change.adds && (count + named.length > maxSubscriptions || channels.some(isTooLong)))
      return [{ error: `ERR at most ${maxSubscriptions} channels of ${maxChannelLength} letters` }];
    // A new subscriber may have missed a change of primary. publisher.ts replays it, with other rules for ioredis.
    client.mayBeIoredis = count === 0 && args.join(' ') === 'subscribe +switch-master';
    if (change.adds && count === 0) void this.#publisher.replayMoves(client);
    return named.map((channel) => {
      if (channel !== null && change.adds) set.add(channel);
      else if (channel !== null) set.delete(channel);
      return { push: [name.toLowerCase(), { optional: channel ?? undefined }, subscriptionCount(client)] };
    });
  }
}

function drainedOrClosed(socket: Socket): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      socket.off('drain', end).off('close', end);
      resolve();
    };
    socket.on('drain', end).on('close', end);
  });
}
