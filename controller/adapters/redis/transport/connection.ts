import type { ConnectionOptions } from 'node:tls';
import { Redis, Command as RedisCommand } from 'ioredis';
import type { RedisData } from '../../../../reconcilers/facts/observation.ts';
import { excerpt } from '../../../../reconcilers/facts/outside-text.ts';
import { Deadline } from '../../time/deadline.ts';
import { chainOf } from '../../tls/certificate-chain.ts';
import { type Answer, type Answers, type Command, errorOf, list, textOf } from '../answers.ts';
import { markIn } from '../membership/group-mark.ts';
import type { IdentitySettings, Standing } from '../membership/membership.ts';
import type { Credentials } from '../membership/named-server.ts';
import { commandTrips, connectTrips, defaultTimeoutMs, type RedisNodeOptions } from '../options.ts';
import { parseInfo } from '../probe/info.ts';
import {
  isAtClientLimit,
  isClosedByPeer,
  type NoAnswer,
  tlsPortAdvice,
  viewOfConnectError,
  viewOfErrorReply,
} from './classify-fault.ts';
import { answersWithoutTls } from './port-checks.ts';
import { type RoundTrip, supportedRoundTripMs } from './round-trip.ts';
import { connectorOver, TcpSocket } from './tcp-socket.ts';

/** A connection as its server knows it. Ids start again when a server restarts, so the address is needed too. */
export interface ClientIdentity {
  readonly id: number;
  /** `ip:port` of our end. */
  readonly address: string;
}

export interface DialOptions extends RedisNodeOptions {
  /** Made from `tls` by `tlsOptions`. Absent: without TLS. */
  readonly secure: ConnectionOptions | undefined;
  /** Records how long each handshake and reply took. */
  readonly roundTrip: RoundTrip;
}

export type Opened =
  | { readonly kind: 'open'; readonly connection: Connection }
  | { readonly kind: 'none'; readonly view: NoAnswer }
  /** The server accepted the connection and closed it before it answered the login. */
  | { readonly kind: 'closed' };

/** An error reply may quote a name or rule of any length, and ends up in status. */
const maxErrorLength = 1_000;

type Result = PromiseSettledResult<unknown>;

type Settled = 'connected' | 'failed' | 'plain' | 'late';

export interface Wire {
  readonly identity: ClientIdentity;
  isFormer: boolean;
  neededNoPassword?: boolean;
  run(commands: readonly Command[], timeoutMs: number): Promise<Answers>;
}

/** One authenticated connection, used until it is lost. It never reconnects, and never queues or repeats a command. */
export class Connection implements Wire {
  /** The TCP socket itself, below TLS. */
  readonly #tcp = new TcpSocket();
  readonly #redis: Redis;
  readonly #options: DialOptions;
  identity: ClientIdentity = { id: 0, address: '' };
  /** The connection logged in with the previous password, or without one although the group has one. */
  isFormer = false;
  /** The latter is the case. */
  neededNoPassword = false;
  /** Whether the server belongs to this group, as checked at the login. */
  standing: Standing | undefined;
  /** The server has another address than the one that was dialled. */
  isBehindProxy = false;
  /** That other address, unless it is a Unix socket. */
  ownAddress: RedisData['ownAddress'];
  /** Commands to send once, right after the next request. Their replies are ignored. */
  trailing: readonly Command[] | undefined;
  #error: unknown;
  /** Called once when the connection ends, except after `close` or a timeout. */
  onLost: (() => void) | undefined;

  private constructor(options: DialOptions) {
    this.#options = options;
    this.#redis = new Redis({ ...ioredisOptions(options), Connector: connectorOver(this.#tcp, options) });
    this.#redis.on('error', (error) => {
      this.#error = error;
    });
    this.#redis.on('close', () => {
      const { onLost } = this;
      this.onLost = undefined;
      onLost?.();
    });
  }

  /**
   * Connects and logs in. `predecessor` is this adapter's previous connection. The server ends it first, so
   * that no command sent over it can take effect after a command sent over the new one.
   */
  static async open(options: DialOptions, predecessor?: ClientIdentity): Promise<Opened> {
    const connection = new Connection(options);
    const deadline = loginDeadline(options);
    const outcome = await connection.#connect(deadline);
    if (outcome === 'connected') return connection.#logIn(predecessor, deadline);
    connection.close();
    const isUnresolved = options.membership?.names.isWaitingFor(options.host) === true;
    if (outcome === 'late')
      return { kind: 'none', view: isUnresolved ? unresolvedView : { state: 'silent' } };
    if (outcome === 'plain') return { kind: 'none', view: withoutTlsView };
    return connection.#whyFailed();
  }

  /**
   * Runs the commands over a new connection. Its login skips CLIENT SETNAME, which Redis refuses while a
   * script runs. So the server cannot identify itself, and gets nothing at an address that is in doubt.
   */
  static async once(options: DialOptions, commands: readonly Command[]): Promise<Answers> {
    const connection = new Connection(options);
    try {
      const outcome = await connection.#connect(loginDeadline(options));
      if (outcome !== 'connected' || (await connection.#refusal({}))) return { kind: 'notSent' };
      const login = authentication(options);
      const reply = await connection.run(
        [...login, ...commands],
        (options.commandTimeoutMs ?? defaultTimeoutMs) + options.roundTrip.allowanceMs(commandTrips),
      );
      return reply.kind === 'answered' ? { ...reply, answers: reply.answers.slice(login.length) } : reply;
    } finally {
      connection.close();
    }
  }

  /** The address that the host name has led to; undefined if the host is an address. */
  get resolvedIp(): string | undefined {
    const { remoteAddress } = this.#tcp;
    return remoteAddress === this.#options.host ? undefined : remoteAddress;
  }

  /** Whether the host name had several addresses. */
  get hasOtherAddresses(): boolean {
    return (this.#tcp.resolution?.addresses.length ?? 0) > 1;
  }

  /** The certificates that the server has sent; none without TLS. */
  get presented(): readonly Buffer[] {
    return this.#tcp.presented;
  }

  get isOpen(): boolean {
    const { stream, status } = this.#redis;
    return status === 'ready' && stream.writable && this.#tcp.writable;
  }

  /** Sends the commands in one write and gives their answers in order, one each. */
  run(commands: readonly Command[], timeoutMs: number): Promise<Answers> {
    // Every command passes here and is written at once, so after this check nothing is sent.
    if (!this.isOpen || timeoutMs <= 0) return Promise.resolve({ kind: 'notSent' });
    const { promise, resolve } = Promise.withResolvers<Answers>();
    const sentAt = performance.now();
    void this.#send(commands).then((results) => {
      cancel();
      const reply = this.#answersOf(results);
      if (reply.kind === 'answered') this.#options.roundTrip.noteReply(performance.now() - sentAt);
      resolve(reply);
    });
    // Start the timeout only now, after the write.
    const cancel = new Deadline(timeoutMs).onExpiry(() => {
      this.close();
      resolve({ kind: 'late' });
    });
    if (this.trailing !== undefined) void this.#send(this.trailing);
    this.trailing = undefined;
    return promise;
  }

  /**
   * Like ioredis's pipeline, but without support for clusters, transactions and scripts, which would slow every probe.
   */
  #send(commands: readonly Command[]): Promise<readonly Result[]> {
    let request = '';
    const requestBuffer = {
      isPipeline: true as const,
      destination: { redis: this.#redis },
      write: (text: string | Buffer) => {
        request += text;
      },
    };
    const results = commands.map(([name, ...args]) => {
      const command = new RedisCommand(name, args, { replyEncoding: 'utf8' });
      this.#redis.sendCommand(command, requestBuffer);
      return command.promise;
    });
    this.#redis.stream.write(request);
    return Promise.allSettled(results);
  }

  /** Closes it now. ioredis's own disconnect() closes gracefully, and waits 2 s for a peer that may be hung. */
  close(): void {
    this.onLost = undefined;
    this.#tcp.reset();
  }

  /**
   * Opens TCP, then TLS. TCP has a short timeout of its own, so that a host that returns is found without
   * TCP's backoff.
   */
  async #connect(deadline: Deadline): Promise<Settled> {
    const { roundTrip, secure, connectTimeoutMs = defaultTimeoutMs } = this.#options;
    const begunAt = performance.now();
    const accepted = new Promise<void>((resolve) => this.#tcp.once('connect', resolve));
    const connected = this.#redis.connect().then(
      () => 'connected' as const,
      () => 'failed' as const,
    );
    const handshake = roundTrip.deadline(connectTimeoutMs, 1).ignoreStalls();
    const tcp = await handshake.race(Promise.race([accepted, connected]), 'late' as const);
    if (tcp === 'late' || tcp === 'failed') return tcp;
    const acceptedAt = performance.now();
    roundTrip.noteHandshake(acceptedAt - begunAt);
    if (secure === undefined) return deadline.race(connected, 'late');
    const outcome = await this.#awaitTls(connected, roundTrip.deadline(connectTimeoutMs / 2, 2), deadline);
    if (outcome === 'connected') roundTrip.noteHandshake(performance.now() - acceptedAt);
    return outcome;
  }

  /** Waits for the TLS handshake. Returns 'plain' if it is not done when `due`, and the server answers without TLS. */
  async #awaitTls(connected: Promise<Settled>, due: Deadline, deadline: Deadline): Promise<Settled> {
    const earlyResult = await due.ignoreStalls().race(connected, 'late' as const);
    if (earlyResult !== 'late') return earlyResult;
    const plainCheck = new AbortController();
    const plain: Promise<Settled> = answersWithoutTls(this.#options, plainCheck.signal).then((yes) =>
      yes ? 'plain' : connected,
    );
    const outcome = await deadline.race<Settled, 'late'>(Promise.race([connected, plain]), 'late');
    plainCheck.abort();
    return outcome;
  }

  async #logIn(
    predecessor: ClientIdentity | undefined,
    deadline: Deadline,
    options: RedisNodeOptions = this.#options,
  ): Promise<Opened> {
    const sentAt = performance.now();
    const reply = await this.run(logInCommands(options, predecessor), deadline.left);
    if (reply.kind === 'answered') {
      this.#options.roundTrip.noteHandshake(performance.now() - sentAt);
      const fault = reply.answers.find((answer) => 'error' in answer);
      if (fault === undefined) return this.#finishLogin(reply.answers);
      if (this.#isMemberWithoutPassword(reply.answers)) {
        this.isFormer = this.neededNoPassword = true;
        return this.#finishLogin(reply.answers);
      }
      const [former, ...earlier] = options.formerPasswords ?? [];
      const refused = viewOfErrorReply(fault.error).state === 'unauthorised';
      if (refused && former !== undefined) {
        this.isFormer = true;
        return this.#logIn(predecessor, deadline, { ...options, password: former, formerPasswords: earlier });
      }
      const view = viewOfErrorReply(fault.error);
      // A stranger that rejects us must not hold up a failover. A server that is merely overloaded may be ours.
      const refusal = view.state === 'busy' || isAtClientLimit(fault.error) ? undefined : this.#refusal({});
      this.close();
      return { kind: 'none', view: (await refusal) ?? view };
    }
    this.close();
    // With TLS 1.3 a server refuses the client's certificate, or its absence, only after the handshake.
    if (reply.kind === 'lost') return this.#whyFailed();
    return { kind: 'none', view: reply.kind === 'garbled' ? garbledView : { state: 'silent' } };
  }

  /**
   * True if only AUTH failed, because the server has no password. It is about to get the group's, so it must prove
   * that it belongs to the group: a stranger would lose its clients.
   */
  #isMemberWithoutPassword(answers: readonly Answer[]): boolean {
    const [auth, ...others] = answers;
    if (!errorOf(auth).includes('without any password configured') || others.some(errorOf)) return false;
    return this.#options.membership?.standingOf(this.#options, identitySettingsIn(answers)) === 'member';
  }

  /** Records our client ID, or disconnects if the server is not this group's. Once is enough: a restart disconnects. */
  async #finishLogin(answers: readonly Answer[]): Promise<Opened> {
    const { membership, port } = this.#options;
    const { masterauth, announced } = identitySettingsIn(answers);
    this.standing = membership?.standingOf(this.#options, { masterauth, announced });
    const info = parseInfo(answers.slice(-5, -3).map(textOf).join('\r\n'));
    const refusal =
      this.standing === 'foreign'
        ? foreignView({ masterauth })
        : await this.#refusal({
            runId: info.get('run_id'),
            isMember: this.standing === 'member',
            hasOurData: membership?.hasDataOf(this.#options, info, { masterauth }) === true,
          });
    if (refusal !== undefined) {
      this.close();
      return { kind: 'none', view: refusal };
    }
    this.identity = identityOf(answers.at(-1));
    const serverAddress = /\bladdr=(\S+)/.exec(textOf(answers.at(-1)))?.[1]?.replace(/[[\]]/g, '');
    this.isBehindProxy = serverAddress !== `${this.#tcp.remoteAddress}:${port}`;
    const [, ownHost, ownPort] = /^([\da-f.:]+):(\d+)$/.exec(serverAddress ?? '') ?? [];
    if (this.isBehindProxy && ownHost !== undefined)
      this.ownAddress = { host: ownHost, port: Number(ownPort) };
    return { kind: 'open', connection: this };
  }

  async #refusal(shown: Credentials): Promise<NoAnswer | undefined> {
    const { resolution, remoteAddress = '' } = this.#tcp;
    const server = this.#options.membership?.namedServerAt(this.#options);
    return resolution && server?.refusal(resolution, remoteAddress, shown);
  }

  #answersOf(results: readonly Result[]): Answers {
    const answers: Answer[] = [];
    for (const result of results) {
      if (result.status === 'fulfilled') answers.push({ value: result.value });
      // The error object contains the command, which may include a password, so only its text is passed on.
      else if (result.reason.name === 'ReplyError')
        answers.push({ error: excerpt(this.#redacted(result.reason.message), maxErrorLength) });
      // ioredis's decoder gives its error no name, so only the message identifies it.
      else return { kind: result.reason.message.startsWith('Unknown RESP type') ? 'garbled' : 'lost' };
    }
    return { kind: 'answered', answers };
  }

  #redacted(text: string): string {
    const { password, formerPasswords = [] } = this.#options;
    return [password ?? [], formerPasswords].flat().reduce((masked, secret) => secret.redact(masked), text);
  }

  #whyFailed(): Opened {
    if (this.#error === undefined || isClosedByPeer(this.#error)) return { kind: 'closed' };
    const chain = () => chainOf(this.presented, this.#options.tls?.ca);
    return { kind: 'none', view: viewOfConnectError(this.#error, chain) };
  }
}

/**
 * The deadline for connecting and logging in. It allows for the slowest supported round trip, since behind a proxy the
 * TCP handshake says nothing about the distance. If a caller gives up sooner, the login goes on for a later call.
 */
const loginDeadline = ({ connectTimeoutMs = defaultTimeoutMs }: RedisNodeOptions): Deadline =>
  new Deadline(connectTimeoutMs + connectTrips * supportedRoundTripMs).ignoreStalls();

export const garbledView: NoAnswer = {
  state: 'unusable',
  detail: 'it does not speak the Redis protocol',
  connection: 'failed',
};

/** The view when a server outside this group has the node's address. The node may be anywhere, so it is unreachable. */
export function foreignView({ masterauth }: IdentitySettings): NoAnswer {
  const mark = markIn(masterauth);
  const view = { state: 'silent', detail: 'another server has its address', isForeign: true } as const;
  return { ...view, ...(mark && { groupId: mark.groupId }) };
}

const unresolvedView: NoAnswer = {
  state: 'silent',
  detail: 'DNS does not answer for its name',
  isUnresolved: true,
};

const withoutTlsView: NoAnswer = {
  state: 'unusable',
  detail: `it does not speak TLS on this port: ${tlsPortAdvice}`,
};

function logInCommands(options: RedisNodeOptions, predecessor: ClientIdentity | undefined): Command[] {
  const commands = authentication(options);
  commands.push(['client', 'SETNAME', options.connectionName]);
  if (predecessor !== undefined)
    commands.push(['client', 'KILL', 'ID', predecessor.id, 'ADDR', predecessor.address]);
  if (options.membership?.namedServerAt(options) !== undefined)
    commands.push(['info', 'server'], ['info', 'replication']);
  if (options.membership !== undefined)
    commands.push(['config', 'GET', 'masterauth'], ['config', 'GET', 'replica-announce-ip']);
  commands.push(['client', 'INFO']);
  return commands;
}

/** Reads the replies to `logInCommands`. */
function identitySettingsIn(answers: readonly Answer[]): IdentitySettings {
  const [masterauth, announced] = answers.slice(-3, -1).map((answer) => list(answer)[1]);
  return { masterauth, announced };
}

function authentication({ username, password }: RedisNodeOptions): Command[] {
  if (password === undefined) return [];
  return [['auth', ...(username === undefined ? [] : [username]), password.reveal()]];
}

/** Parses the reply to CLIENT INFO (Redis 6.2 or later). */
function identityOf(answer: Answer | undefined): ClientIdentity {
  const line = textOf(answer);
  return {
    id: Number(/\bid=(\d+)/.exec(line)?.[1] ?? 0),
    address: /\baddr=(\S+)/.exec(line)?.[1] ?? '',
  };
}

/** We log in ourselves, under our own deadline: ioredis would keep the password in its options and print warnings. */
function ioredisOptions(options: DialOptions) {
  const { host, port, secure } = options;
  return {
    host,
    port,
    // The flat replies that every version since 6.0 gives.
    protocol: 2 as const,
    lazyConnect: true,
    connectTimeout: 0,
    retryStrategy: () => null,
    maxRetriesPerRequest: 0,
    autoResendUnfulfilledCommands: false,
    enableOfflineQueue: false,
    enableReadyCheck: false,
    disableClientInfo: true,
    noDelay: true,
    keepAlive: 1_000,
    ...(secure && { tls: secure }),
  };
}
