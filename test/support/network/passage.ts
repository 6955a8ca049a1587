import type { Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { reset } from './reset.ts';

/** What a network does to what one source sends to a node, and to the answers. */
export interface Weather {
  /** No data passes either way, and neither side gets an error. As with TCP, data sent meanwhile arrives afterwards. */
  readonly cut: boolean;
  readonly delayMs: number;
  /** The bandwidth of each connection, in each direction. Absent: no limit. */
  readonly bytesPerMs?: number;
}

export const fair: Weather = { cut: false, delayMs: 0, bytesPerMs: Number.POSITIVE_INFINITY };
/** A server with `tcp-keepalive 3` ends a connection that has been idle for so long (ms), if nobody answers it. */
const deadPeerMs = 6_000;
/** When the way is free again, the server learns after so long (ms) that the other side is gone. */
const keepaliveMs = 3_000;
/** After a cut, a reset shows a moment after the data that came before it (ms). */
const resetShowsMs = 20;

/** One connection through the fault proxy: two sockets, and what is on its way between them. */
export class Passage {
  readonly source: string;
  readonly #client: Socket;
  readonly #server: Socket;
  readonly #pairs: readonly (readonly [from: Socket, to: Socket])[];
  /** Its server knows within seconds that nobody is there: nothing is on its way to the client all the time. */
  readonly #endsWhenIdle: boolean;
  #weather: Weather = fair;
  #isHeld = false;
  #stoppedAt: number | undefined;
  /** What the client sent into a cut, until it is known whether it has reset the connection since. */
  #kept: Buffer[] | undefined;
  #wasReset = false;
  /** Requests that `delayRequests` keeps. */
  #delayed: Buffer[] | undefined;
  #isSwallowed = false;
  /** Sees every request. */
  onRequest: (data: Buffer) => void = () => undefined;
  /** May change a reply, or slow down the ones after it with `pauseReplies`. */
  onReply: (data: Buffer) => Buffer = (data) => data;

  constructor(
    { source, endsWhenIdle }: { source: string; endsWhenIdle: boolean },
    client: Socket,
    server: Socket,
  ) {
    this.source = source;
    this.#endsWhenIdle = endsWhenIdle;
    this.#client = client;
    this.#server = server;
    this.#pairs = [
      [client, server],
      [server, client],
    ];
    client.on('error', () => {
      this.#wasReset = true;
    });
    server.once('error', () => {
      if (!this.#isSwallowed && client.writable) client.resetAndDestroy();
    });
    for (const [from, to] of this.#pairs) this.#carry(from, to);
  }

  is(weather: Weather): void {
    this.#weather = weather;
    this.#flow();
  }

  /** As a cut, for this connection alone. */
  hold(isHeld: boolean): void {
    this.#isHeld = isHeld;
    this.#flow();
  }

  /** Nothing more passes in either direction, not even the end of the connection. */
  swallow(): void {
    this.#isSwallowed = true;
    this.hold(true);
  }

  pauseReplies(ms: number): void {
    this.#server.pause();
    setTimeout(() => this.#server.resume(), ms);
  }

  /** Keeps requests and the client's close from the server. The result delivers them, and reports what the server did. */
  delayRequests(): () => Promise<'answered' | 'closed'> {
    const delayed: Buffer[] = [];
    this.#delayed = delayed;
    return () =>
      new Promise((resolve) => {
        if (this.#server.destroyed) return resolve('closed');
        this.#server.once('data', () => resolve('answered')).once('close', () => resolve('closed'));
        this.#server.write(Buffer.concat(delayed));
      });
  }

  #flow(): void {
    if (this.#weather.cut || this.#isHeld) {
      this.#stoppedAt ??= performance.now();
      for (const [from] of this.#pairs) from.pause();
      return;
    }
    const stoppedAt = this.#stoppedAt;
    this.#stoppedAt = undefined;
    if (stoppedAt !== undefined) {
      if (this.#endsWhenIdle && performance.now() - stoppedAt > deadPeerMs) {
        this.destroy();
        return;
      }
      this.#kept = [];
      setTimeout(() => this.#deliverKept(), resetShowsMs);
    }
    for (const [from] of this.#pairs) from.resume();
  }

  /** A client that has reset the connection sends nothing again. */
  #deliverKept(): void {
    const kept = this.#kept ?? [];
    this.#kept = undefined;
    if (!this.#wasReset) for (const data of kept) this.#hand(data, this.#client, this.#server);
    else setTimeout(() => this.#server.destroy(), keepaliveMs).unref();
    if (!this.#wasReset && this.#client.destroyed) this.#server.end(() => this.#server.destroy());
  }

  destroy(): void {
    for (const [from] of this.#pairs) reset(from);
  }

  #carry(from: Socket, to: Socket): void {
    from.setNoDelay(true);
    from.on('error', () => undefined);
    let last: Promise<void> = Promise.resolve();
    let under = 0;
    let sentAt = 0;
    const later = (act: () => void, bytes = 0): void => {
      const now = performance.now();
      sentAt = Math.max(sentAt, now) + bytes / (this.#weather.bytesPerMs ?? Number.POSITIVE_INFINITY);
      const delayMs = sentAt - now + this.#weather.delayMs;
      if (delayMs === 0 && under === 0) {
        act();
        return;
      }
      const due = delay(delayMs);
      under += 1;
      last = last
        .then(() => due)
        .then(() => {
          under -= 1;
          act();
        });
    };
    from.on('data', (data: Buffer) => {
      if (from === this.#server) return later(() => this.#hand(this.onReply(data), from, to), data.length);
      this.onRequest(data);
      const kept = this.#delayed ?? this.#kept;
      if (kept === undefined) later(() => this.#hand(data, from, to), data.length);
      else kept.push(data);
    });
    // A paused socket does not report its end yet: the end is held back together with the data.
    from.on('close', () => {
      if (this.#isSwallowed || (from === this.#client && (this.#delayed ?? this.#kept) !== undefined)) return;
      later(() => void to.end(() => to.destroy()));
    });
  }

  #hand(data: Buffer, from: Socket, to: Socket): void {
    if (to.destroyed || to.write(data)) return;
    from.pause();
    to.once('drain', () => {
      if (this.#stoppedAt === undefined) from.resume();
    });
  }
}
