import type { Answers, Command } from '../answers.ts';
import type { RedisNodeOptions } from '../options.ts';
import { type ClientIdentity, Connection, type ConnectionTerms, type Opened } from './connection.ts';
import type { Deadline } from './deadline.ts';
import { RoundTrip } from './round-trip.ts';
import { tlsTerms } from './tls-terms.ts';

/** A server that accepts and closes this many connections in a row counts as unusable. */
const maxAttempts = 3;

/** The one lasting connection to a node. It is opened when needed, with one attempt at a time. */
export class HeldConnection {
  readonly roundTrip: RoundTrip = new RoundTrip();
  readonly #terms: ConnectionTerms;
  readonly #lostListeners: (() => void)[] = [];
  #current: Connection | undefined;
  #opening: Promise<Opened> | undefined;
  #predecessor: ClientIdentity | undefined;
  #closed = false;

  constructor(options: RedisNodeOptions) {
    const secure = tlsTerms(options);
    this.#terms = { ...options, roundTrip: this.roundTrip, ...(secure && { secure }) };
  }

  /** The connection that is open, or a new one, or why there is none. */
  async get(deadline: Deadline): Promise<Exclude<Opened, { kind: 'closed' }>> {
    for (let attempt = 1; ; attempt += 1) {
      if (this.#closed) return noConnection('this controller has closed its connection');
      if (this.#current?.isOpen) return { kind: 'open', connection: this.#current };
      this.#opening ??= this.#open();
      const late = { kind: 'none' as const, view: { state: 'silent' as const } };
      const opened = await deadline.race(this.#opening, late);
      if (opened.kind !== 'closed') return opened;
      if (attempt === maxAttempts) return noConnection(closing(this.#terms.secure !== undefined));
    }
  }

  /** Runs the commands over a separate connection, which is closed after them. */
  once(commands: readonly Command[]): Promise<Answers> {
    return Connection.once(this.#terms, commands);
  }

  onLost(listener: () => void): void {
    this.#lostListeners.push(listener);
  }

  close(): void {
    this.#closed = true;
    this.#current?.close();
  }

  async #open(): Promise<Opened> {
    const opened = await Connection.open(this.#terms, this.#predecessor);
    this.#opening = undefined;
    if (opened.kind !== 'open') return opened;
    const { connection } = opened;
    if (this.#closed) {
      connection.close();
      return noConnection('this controller has closed its connection');
    }
    this.#current = connection;
    this.#predecessor = connection.identity;
    connection.onLost = () => {
      for (const listener of this.#lostListeners) listener();
    };
    return opened;
  }
}

const noConnection = (detail: string) => ({
  kind: 'none' as const,
  view: { state: 'unusable' as const, detail },
});

/** A Redis with TLS closes connections without TLS and, by default, those without a client certificate. */
const closing = (byTls: boolean): string =>
  `it takes connections and closes them at once, as it does at maxclients; ${
    byTls
      ? 'if it asks its clients for certificates, set tls-auth-clients no there'
      : 'if this port of it speaks TLS, set spec.redis.tls'
  }`;
