import { setTimeout as delay } from 'node:timers/promises';
import type { Validity } from '../../../../reconcilers/facts/observation.ts';
import { mostUrgent } from '../../../../reconcilers/findings/certificate.ts';
import type { Deadline } from '../../time/deadline.ts';
import { chainOf } from '../../tls/certificate-chain.ts';
import { type Answers, type Command, list } from '../answers.ts';
import { withoutMark } from '../membership/group-mark.ts';
import { defaultTimeoutMs, type RedisNodeOptions } from '../options.ts';
import { clientCertificateAdvice, type NoAnswer } from './classify-fault.ts';
import { type ClientIdentity, Connection, type DialOptions, type Opened } from './connection.ts';
import { RoundTrip } from './round-trip.ts';
import { tlsOptions } from './tls-options.ts';

/** A server that accepts and closes this many connections in a row counts as unusable. */
const maxAttempts = 3;
/** The pauses (s) between the DNS lookups of `#closeIfMoved`. Together they outlast a usual DNS cache. */
const recheckSeconds = [5, 10, 20, 40, 240];
/** The timeout (ms) of `tryLogin`. It is generous, since nothing waits for the result. */
const loginTestMs = 5_000;

/** Keeps one persistent connection to a node. It connects on demand, with one attempt at a time. */
export class PersistentConnection {
  readonly roundTrip: RoundTrip = new RoundTrip();
  readonly #options: DialOptions;
  readonly #lostListeners: (() => void)[] = [];
  #current: Connection | undefined;
  #opening: Promise<Opened> | undefined;
  #predecessor: ClientIdentity | undefined;
  #closed = false;
  /** From the latest login. The chain is built when it is first needed. */
  #certificates: { readonly presented: readonly Buffer[]; chain?: readonly Validity[] } = { presented: [] };
  #foreignResult: Extract<Opened, { kind: 'none' }> | undefined;

  constructor(options: RedisNodeOptions) {
    this.#options = { ...options, roundTrip: this.roundTrip, secure: tlsOptions(options) };
  }

  async get(deadline: Deadline): Promise<Exclude<Opened, { kind: 'closed' }>> {
    for (let attempt = 1; ; attempt += 1) {
      if (this.#closed) return closedResult;
      if (this.#current?.isOpen) return { kind: 'open', connection: this.#current };
      this.#opening ??= this.#open();
      const timedOut = { kind: 'none' as const, view: { state: 'silent' as const } };
      const opened = await deadline.race(this.#opening, timedOut);
      if (opened.kind !== 'closed') return this.#trackForeign(opened);
      if (attempt === maxAttempts)
        return { kind: 'none', view: droppedView(this.#options.secure !== undefined) };
    }
  }

  /** Runs the commands over a separate connection to the same server, which is closed after them. */
  once(commands: readonly Command[], commandTimeoutMs?: number): Promise<Answers> {
    const host = (this.#current?.isOpen && this.#current.resolvedIp) || this.#options.host;
    return Connection.once(
      { ...this.#options, host, ...(commandTimeoutMs && { commandTimeoutMs }) },
      commands,
    );
  }

  /** Tests a login over a separate connection. Returns why it failed, or undefined if it works. */
  async tryLogin(): Promise<NoAnswer | undefined> {
    const opened = await Connection.open({
      ...this.#options,
      // Change the part before the colon, or this connection would be counted as a controller.
      connectionName: this.#options.connectionName.replace(':', '-login:'),
      connectTimeoutMs: loginTestMs,
      // A slow test login must not lengthen the timeouts of the probes.
      roundTrip: new RoundTrip(),
    });
    if (opened.kind === 'closed') return droppedView(this.#options.secure !== undefined);
    // The probes report a server that is loading or busy.
    if (opened.kind === 'none')
      return ['loading', 'busy'].includes(opened.view.state) ? undefined : opened.view;
    this.#noteCertificates(opened.connection);
    await opened.connection.run([['quit']], loginTestMs);
    opened.connection.close();
    return undefined;
  }

  /** The certificate in the server's chain that needs renewal first; undefined without TLS. */
  get certificate(): Validity | undefined {
    const known = this.#certificates;
    if (known.presented.length === 0) return undefined;
    known.chain ??= chainOf(known.presented, this.#options.tls?.ca);
    return mostUrgent(known.chain, Date.now());
  }

  /** Appends the commands to the next request. Without a connection, they are dropped. */
  sendBehindNext(commands: readonly Command[]): void {
    if (this.#current !== undefined) this.#current.trailing = commands;
  }

  onLost(listener: () => void): void {
    this.#lostListeners.push(listener);
  }

  close(): void {
    this.#closed = true;
    this.#current?.close();
  }

  #noteCertificates({ presented }: Connection): void {
    if (!Buffer.concat(presented).equals(Buffer.concat(this.#certificates.presented)))
      this.#certificates = { presented };
  }

  /** If a server outside the group had this address, reports that while it is unreachable, to keep clients away. */
  #trackForeign(opened: Exclude<Opened, { kind: 'closed' }>): Exclude<Opened, { kind: 'closed' }> {
    if (opened.kind !== 'none' || opened.view.state !== 'silent') this.#foreignResult = undefined;
    else if (opened.view.isForeign === true) this.#foreignResult = opened;
    return this.#foreignResult ?? opened;
  }

  async #open(): Promise<Opened> {
    const opened = await Connection.open(this.#options, this.#predecessor);
    this.#opening = undefined;
    if (opened.kind !== 'open') return opened;
    const { connection } = opened;
    if (this.#closed) {
      connection.close();
      return closedResult;
    }
    this.#current = connection;
    this.#noteCertificates(connection);
    this.#foreignResult = undefined;
    this.#predecessor = connection.identity;
    connection.onLost = () => {
      for (const listener of this.#lostListeners) listener();
    };
    if (connection.standing === 'unproved') void this.#closeIfMoved(connection);
    return opened;
  }

  /**
   * Stale DNS may have led to another group's unmarked server. Disconnects if the name later resolves to another IP.
   */
  async #closeIfMoved(connection: Connection): Promise<void> {
    const [{ host, membership }, ip] = [this.#options, connection.resolvedIp];
    for (const seconds of ip === undefined ? [] : recheckSeconds) {
      await delay(seconds * 1000, undefined, { ref: false });
      if (!connection.isOpen) return;
      const addresses = await membership?.names.addressesOf(host).catch(() => undefined);
      if (addresses === undefined || addresses.some(({ address }) => address === ip)) continue;
      await this.#removeOwnMark(connection);
      connection.close();
    }
  }

  /** Removes our mark if we have put it on this wrong server meanwhile. Otherwise its real group would reject it. */
  async #removeOwnMark(connection: Connection): Promise<void> {
    const { membership, triesWrites: isController } = this.#options;
    const reply = await connection.run([['config', 'GET', 'masterauth']], defaultTimeoutMs);
    const [, masterauth = ''] = reply.kind === 'answered' ? list(reply.answers[0]) : [];
    if (isController && membership?.standingOf(this.#options, { masterauth }) === 'member')
      await connection.run([['config', 'SET', 'masterauth', withoutMark(masterauth)]], defaultTimeoutMs);
  }
}

const closedResult: Extract<Opened, { kind: 'none' }> = {
  kind: 'none',
  view: { state: 'unusable', detail: 'this controller has closed its connection' },
};

/** A Redis with TLS closes connections without TLS and, by default, those without a client certificate. */
export const droppedView = (byTls: boolean): NoAnswer => ({
  state: 'unusable',
  connection: 'dropped',
  detail: `it takes connections and closes them at once, as Redis does at maxclients and a tunnel does without Redis; ${
    byTls
      ? `if it asks its clients for certificates, ${clientCertificateAdvice}`
      : 'if this port of it speaks TLS, set spec.redis.tls'
  }`,
});
