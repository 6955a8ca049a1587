import { setTimeout as delay } from 'node:timers/promises';
import { keyPattern } from '../../adapters/backup/keys/key-pattern.ts';
import type { Directory } from '../clients/directory.ts';
import { graceMs } from '../clients/listening.ts';
import { type Connection, send } from './connection.ts';
import { moveEvents, type PubSubEvent, replicaEvents } from './groups.ts';
import type { Reply } from './resp-reply.ts';

/**
 * Delay (ms) of +switch-master for ioredis: with `failoverDetector` it gives up if that arrives while it reconnects.
 */
const reconnectMs = 1_500;
/** The most delays in a row. Together they outlast the longest time that a client's query waits for its answer. */
const maxDelays = 7;

/** For how long (ms) a new subscriber gets the last move. */
const replayMs = { ioredis: 60_000, other: 900_000 };

/** Sends Sentinel's events, such as +switch-master for a move of the primary, to the clients that have subscribed. */
export class Publisher {
  readonly #directory: Directory;
  readonly #clients: ReadonlySet<Connection>;
  #moves = 0;
  /** Client IPs connected at the last move, or that learnt of it since. undefined: no move in `replayMs.ioredis`. */
  #notifiedHosts: Set<string | undefined> | undefined;
  readonly #notifiedTimer = setTimeout(() => {
    this.#notifiedHosts = undefined;
  }, replayMs.ioredis).unref();

  constructor(directory: Directory, clients: ReadonlySet<Connection>) {
    this.#directory = directory;
    this.#clients = clients;
  }

  start(): void {
    this.#directory.on('move', (move) => this.#announceMove(moveEvents(move)));
    this.#directory.on('replica', (change) => this.#announce(replicaEvents(change)));
  }

  noteQuery({ socket }: Connection): void {
    this.#notifiedHosts?.add(socket.remoteAddress);
  }

  /**
   * Sends recent moves to a new subscriber, as Lettuce does not query on reconnect. ioredis resubscribes at each
   * +switch-master, and would loop. So it gets one only if its host has not learnt of the move (`#notifiedHosts`).
   */
  async replayMoves(client: Connection): Promise<void> {
    const [directory, host, now] = [this.#directory, client.socket.remoteAddress, Date.now()];
    // Wait briefly, since the client may subscribe to its channels one by one.
    await Promise.all([directory.whenRead(), delay(graceMs, undefined, { ref: false })]);
    if (client.mayBeIoredis && this.#notifiedHosts?.has(host) !== false) return;
    if (client.mayBeIoredis) this.#notifiedHosts?.add(host);
    const moves = directory.movesBetween(now - replayMs[client.mayBeIoredis ? 'ioredis' : 'other'], now);
    for (const event of moves.flatMap(moveEvents))
      if (event.channel === '+switch-master') this.#publish(event, [client]);
  }

  #announceMove(events: readonly PubSubEvent[]): void {
    this.#moves += 1;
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
    const message: Reply = { push: ['message', channel, text] };
    const delayed = new Set<Connection>();
    for (const client of clients) {
      if (client.channels.has(channel) && client.mayBeIoredis) delayed.add(client);
      else if (client.channels.has(channel)) send(client, message);
      for (const pattern of client.patterns)
        if (keyPattern(pattern)(Buffer.from(channel)))
          send(client, { push: ['pmessage', pattern, channel, text] });
    }
    void this.#sendAfterDiscovery(delayed, message);
  }

  /** Sends the message to each waiting client once its host asks for no primary, or after the last delay. */
  async #sendAfterDiscovery(waiting: Set<Connection>, message: Reply): Promise<void> {
    for (let delays = 1; waiting.size > 0; delays += 1) {
      const moves = this.#moves;
      await delay(reconnectMs, undefined, { ref: false });
      // Each move makes the clients reconnect, and they may be asking another controller.
      if (delays < maxDelays && this.#moves !== moves) continue;
      const asking = [...this.#clients].filter((client) => client.isAnswering || client.discovery.mayGoOn);
      const busyHosts = new Set(asking.map(({ socket }) => socket.remoteAddress));
      for (const client of waiting) {
        if (delays < maxDelays && busyHosts.has(client.socket.remoteAddress)) continue;
        waiting.delete(client);
        send(client, message);
      }
    }
  }
}
