import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { setTimeout as delay, setImmediate as nextTurn } from 'node:timers/promises';
import { createServer as createTlsServer, type Server as TlsServer } from 'node:tls';
import { keyPattern } from '../../adapters/backup/keys/key-pattern.ts';
import { requests } from '../../adapters/redis/transport/resp-request.ts';
import type { Certificate } from '../../ports/certificate.ts';
import { codeOf } from '../../ports/error-code.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { limitConnections } from '../clients/connection-limit.ts';
import { closeGracefully, graceMs, type Listen, listenOn } from '../clients/listening.ts';
import type { SentinelClient } from './client-command.ts';
import { answerCommand, needsAuth, type SentinelBackend } from './commands.ts';
import { moveEvents, type PubSubEvent, replicaEvents } from './groups.ts';
import { encodeReply, type Reply } from './resp-reply.ts';

/** Clients subscribe to a handful of channels with short names. More would slow down a change of primary. */
const maxSubscriptions = 64;
const maxChannelLength = 128;

/** The subscription commands: which of the client's sets each changes, and whether it adds or removes. */
const subscriptions = {
  SUBSCRIBE: { of: 'channels', adds: true },
  PSUBSCRIBE: { of: 'patterns', adds: true },
  UNSUBSCRIBE: { of: 'channels', adds: false },
  PUNSUBSCRIBE: { of: 'patterns', adds: false },
} as const;

/** Delay (ms) of +switch-master for ioredis: with `failoverDetector` it gives up if that arrives while it reconnects. */
const reconnectMs = 1_500;
/** So many such delays outlast the longest wait of a query. */
const maxDelays = 7;

/** For how long (ms) a new subscriber gets the last move. */
const replayMs = { ioredis: 60_000, other: 900_000 };

const isTooLong = (channel: string): boolean => channel.length > maxChannelLength;

interface Connection extends SentinelClient {
  readonly socket: Socket;
  /** Monotonic, in ms. */
  readonly connectedAt: number;
  isAnswering: boolean;
  /** It has subscribed as ioredis does, whose older versions do not name themselves. */
  mayBeIoredis?: boolean;
}

/** Emulates a Redis Sentinel from the controller's state, so that Sentinel clients work without changes. */
export class SentinelServer {
  readonly #backend: SentinelBackend;
  readonly #clients = new Set<Connection>();
  readonly #listener: Listener;
  /** The hosts that know of the last move, for `replayMs.ioredis`. */
  #notifiedHosts: Set<string | undefined> | undefined;
  readonly #notifiedTimer = setTimeout(() => {
    this.#notifiedHosts = undefined;
  }, replayMs.ioredis).unref();
  #lastId = 0;
  #isClosing = false;

  constructor(backend: SentinelBackend, certificate?: Certificate) {
    this.#backend = backend;
    this.#listener = new Listener((socket) => void this.#serve(socket), certificate);
  }

  /** Resolves with the port once it listens. Throws UnderstudyError. */
  async listen(host: string, port: number, listen?: Listen): Promise<number> {
    try {
      const opened = await this.#listener.listen(host, port, listen);
      this.#backend.directory.on('move', (move) => this.#announceMove(moveEvents(move)));
      this.#backend.directory.on('replica', (change) => this.#announce(replicaEvents(change)));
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

  /** At shutdown, closes an idle connection. Libraries replace such a one, but report one that closes before a reply. */
  #endIfClosing({ socket, connectedAt, isAnswering }: Connection): void {
    if (this.#isClosing && !isAnswering && performance.now() - connectedAt > graceMs) socket.destroySoon();
  }

  async #serve(socket: Socket): Promise<void> {
    const client: Connection = {
      id: ++this.#lastId,
      socket,
      connectedAt: performance.now(),
      isAnswering: false,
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
        client.isAnswering = true;
        for (const reply of await this.#execute(client, args))
          if (client.muted === 0 || Object.hasOwn(Object(reply), 'push')) this.#send(client, reply);
        client.muted = Math.max(0, client.muted - 1);
        client.isAnswering = false;
        this.#endIfClosing(client);
        // Yield, or pipelined requests would starve the controller's own work.
        await nextTurn();
        // The client may also disconnect without reading everything.
        if (socket.writableNeedDrain) await drainedOrClosed(socket);
      }
    } catch (cause) {
      // A client's protocol error or a lost connection must not affect the controller.
      this.#send(client, { error: `ERR ${cause instanceof Error ? cause.message : 'no answer'}` });
    } finally {
      this.#clients.delete(client);
      socket.destroy();
    }
  }

  async #execute(client: Connection, args: readonly string[]): Promise<readonly Reply[]> {
    const [name = '', ...channels] = args;
    const change = subscriptions[name.toUpperCase() as keyof typeof subscriptions];
    if (name.toUpperCase() === 'SENTINEL') this.#notifiedHosts?.add(client.socket.remoteAddress);
    if (change === undefined || (await needsAuth(this.#backend, client)))
      return [await answerCommand(this.#backend, client, args)];
    const set = client[change.of];
    const named: readonly (string | null)[] =
      channels.length > 0 ? channels : change.adds ? [] : set.size > 0 ? [...set] : [null];
    if (named.length === 0) return [{ error: `ERR wrong number of arguments for '${name}' command` }];
    const count = client.channels.size + client.patterns.size;
    if (change.adds && (count + named.length > maxSubscriptions || channels.some(isTooLong)))
      return [{ error: `ERR at most ${maxSubscriptions} channels of ${maxChannelLength} letters` }];
    client.mayBeIoredis = count === 0 && args.join(' ') === 'subscribe +switch-master';
    if (change.adds && count === 0) void this.#replayMoves(client);
    return named.map((channel) => {
      if (channel !== null && change.adds) set.add(channel);
      else if (channel !== null) set.delete(channel);
      return {
        push: [
          name.toLowerCase(),
          { optional: channel ?? undefined },
          client.channels.size + client.patterns.size,
        ],
      };
    });
  }

  /**
   * Sends recent moves to a new subscriber, since Lettuce does not ask then. ioredis reconnects and subscribes again at
   * each +switch-master, so it gets one only if its host has neither asked nor heard since the move.
   */
  async #replayMoves(client: Connection): Promise<void> {
    const [{ directory }, host, now] = [this.#backend, client.socket.remoteAddress, Date.now()];
    // Wait briefly, since the client may subscribe to its channels one by one.
    await Promise.all([directory.whenRead(), delay(graceMs, undefined, { ref: false })]);
    if (client.mayBeIoredis && this.#notifiedHosts?.has(host) !== false) return;
    if (client.mayBeIoredis) this.#notifiedHosts?.add(host);
    const moves = directory.movesBetween(now - replayMs[client.mayBeIoredis ? 'ioredis' : 'other'], now);
    for (const event of moves.flatMap(moveEvents))
      if (event.channel === '+switch-master') this.#publish(event, [client]);
  }

  #announceMove(events: readonly PubSubEvent[]): void {
    this.#notifiedHosts = new Set([...this.#clients].map(({ socket }) => socket.remoteAddress));
    this.#notifiedTimer.refresh();
    this.#announce(events);
  }

  #announce(events: readonly PubSubEvent[]): void {
    for (const event of events) {
      if (event.afterMs === 0) this.#publish(event);
      else setTimeout(() => this.#publish(event), event.afterMs).unref();
    }
  }

  #publish({ channel, text }: PubSubEvent, clients: Iterable<Connection> = this.#clients): void {
    for (const client of clients) {
      const send = (): void => this.#send(client, { push: ['message', channel, text] });
      if (client.channels.has(channel) && client.mayBeIoredis) void this.#afterDiscovery(client).then(send);
      else if (client.channels.has(channel)) send();
      for (const pattern of client.patterns)
        if (keyPattern(pattern)(Buffer.from(channel)))
          this.#send(client, { push: ['pmessage', pattern, channel, text] });
    }
  }

  /** Waits until the client's host has no query under way. ioredis opens a new connection for each discovery. */
  async #afterDiscovery({ socket }: Connection): Promise<void> {
    const isAsking = (other: Connection): boolean =>
      other.channels.size + other.patterns.size === 0 &&
      other.socket.remoteAddress === socket.remoteAddress &&
      (other.isAnswering || performance.now() - other.connectedAt < 2 * reconnectMs);
    for (let left = maxDelays; left > 0; left -= 1) {
      await delay(reconnectMs, undefined, { ref: false });
      if (socket.destroyed || ![...this.#clients].some(isAsking)) return;
    }
  }

  /** Disconnects a client that does not read: its answers would fill the memory. */
  #send({ socket, protocol }: Connection, reply: Reply): void {
    if (socket.writableLength > 1_048_576) socket.destroy();
    else socket.write(encodeReply(reply, protocol));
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

/** More connections than all programs of a group need. Each costs the controller memory. */
const maxClients = 4_096;

/** The first byte of a TLS handshake. No command starts with it. */
const handshake = 0x16;

const tlsRequiredError =
  '-ERR This port speaks TLS, and you do not. With redis-cli, add: --tls --cacert FILE. Or start the controller without --sentinel-cert-from.\r\n';
const noTlsError =
  '-ERR This port does not speak TLS. Start the controller with --sentinel-cert-from FILE, or connect without TLS.\r\n';

/** Accepts connections, with TLS if there is a certificate. A client in the wrong mode gets an error, and does not hang. */
export class Listener {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  readonly #certificate: Certificate | undefined;
  readonly #secure: TlsServer | undefined;

  constructor(serve: (socket: Socket) => void, certificate?: Certificate) {
    this.#certificate = certificate;
    if (certificate !== undefined) {
      const { pem } = certificate;
      this.#secure = createTlsServer({ cert: pem, key: pem }, serve);
      this.#secure.on('tlsClientError', (_fault, socket) => socket.destroy());
    }
    this.#server = createServer({ noDelay: true }, (socket) => this.#accept(socket, serve));
    limitConnections(this.#server, maxClients);
  }

  /** Resolves with the port once it listens. */
  async listen(host: string, port: number, listen: Listen = listenOn): Promise<number> {
    await listen(this.#server, { host, port });
    // Connections that are open keep the certificate that they began with.
    this.#certificate?.watch((pem) => this.#secure?.setSecureContext({ cert: pem, key: pem }));
    return (this.#server.address() as AddressInfo).port;
  }

  close(): Promise<void> {
    return closeGracefully(this.#server, () => {
      for (const socket of this.#sockets) socket.destroy();
    });
  }

  #accept(socket: Socket, serve: (socket: Socket) => void): void {
    this.#sockets.add(socket);
    socket.on('error', () => undefined).on('close', () => this.#sockets.delete(socket));
    socket.once('data', (first: Buffer) => {
      socket.pause();
      const isTls = first[0] === handshake;
      if (isTls !== (this.#secure !== undefined)) {
        socket.end(isTls ? noTlsError : tlsRequiredError).resume();
        return;
      }
      socket.unshift(first);
      if (this.#secure === undefined) serve(socket);
      else this.#secure.emit('connection', socket);
    });
  }
}
