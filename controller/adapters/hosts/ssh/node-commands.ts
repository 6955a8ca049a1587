import { UnderstudyError } from '../../../ports/understudy-error.ts';
import type { Deadline } from '../../time/deadline.ts';
import type { NodeScript, ScriptCall, ScriptMode } from './node-script.ts';
import { isScriptArg } from './script-args.ts';
import { failureOf, greeting, type ScriptReply, scriptReply } from './script-reply.ts';
import type { SshConnection } from './transport/ssh-connection.ts';
import { loginMs, type Unreached } from './transport/ssh-login.ts';
import { type Ran, SshSession } from './transport/ssh-session.ts';

export interface CallResult {
  readonly ran: Ran;
  readonly reply: ScriptReply;
}

const notFoundCode = 127;

/** How often a host without `serveCommand` is checked again: `node install` may have been run since. */
const recheckMs = 600_000;
/**
 * A `hello` that takes longer means that every command starts slowly, as with a heavy shell profile or sudo with LDAP.
 */
const slowStartMs = 500;
/**
 * A call is not sent if the login has left it less than this part of its time: its timeout would close the connection.
 */
const minTimeShare = 0.25;
/** The long-running form of an installed script. Its SSH channel stays open, and is called the serve channel below. */
const serveCommand = 'understudy-node serve';
/** The read-only verbs that `serveCommand` accepts. */
const probeVerbs = ['observe', 'role-at-start', 'clock'];
/** The verbs that `serveCommand` also accepts: those that clients and programs wait for. */
const commandVerbs = [
  'start',
  'stop',
  'begin-stop',
  'start-redis',
  'stop-redis',
  'expect-address',
  'allow-stop',
];

/**
 * What `hello` revealed: if the script is installed (`forced`) or sent with each call (`piped`), and what it serves.
 */
interface ScriptInfo {
  readonly session: SshSession;
  readonly mode: ScriptMode;
  readonly servesProbes: boolean;
  readonly foundAt: number;
}

/**
 * Runs the verbs (subcommands) of deploy/understudy-node on one host, over the serve channel where possible.
 * A command uses its own session if it is slow, needs input or finds the serve channel busy. It is sent once:
 * if the channel closes, the next probe shows the outcome. A timeout closes the channel, so a late reply cannot be
 * mistaken for a new one. With a piped script, or with `MaxSessions 1`, each probe uses its own session.
 */
export class NodeCommands {
  readonly #connection: SshConnection;
  readonly #script: NodeScript;
  readonly #user: string;
  /** Cached per connection, since the host may have been reinstalled before the next one. */
  readonly #scriptInfos = new WeakMap<SshSession, ScriptInfo>();
  readonly #greetings = new WeakMap<SshSession, Promise<ScriptInfo | Unreached>>();

  constructor(connection: SshConnection, script: NodeScript, user: string) {
    this.#connection = connection;
    this.#script = script;
    this.#user = user;
  }

  deadline(floorMs: number): Deadline {
    return this.#connection.deadline(floorMs);
  }

  /**
   * Runs a verb. A slow link or host may extend the deadline. Returns `Unreached` if nothing was sent. Never rejects.
   */
  async ask(call: ScriptCall, deadline: Deadline): Promise<CallResult | Unreached> {
    const args = [call.verb, ...call.args];
    if (!args.every(isScriptArg)) {
      const detail = `${args.find((word) => !isScriptArg(word))} cannot be said to a host`;
      return { state: 'unusable', detail };
    }
    const minMs = deadline.left * minTimeShare;
    const remote = await this.#connect(deadline);
    if ('state' in remote) return remote;
    if (deadline.left < minMs) return this.#loginPending();
    const { session } = remote;
    const command = this.#script.command(remote.mode, this.#user, call);
    const ran =
      (await this.#tryServeChannel(remote, call, deadline)) ??
      (await session.run({ ...command, limitMs: limitOf(session, deadline) }));
    return { ran, reply: scriptReply(ran) };
  }

  /** Tests the login and the script with generous timeouts. Returns the problem, or undefined. Never rejects. */
  async whyUnusable(): Promise<Unreached | undefined> {
    const deadline = this.deadline(3 * loginMs);
    const remote = await this.#connect(deadline);
    if ('state' in remote) return remote;
    // `hello` has already run an installed script. A piped script has yet to be tested through sudo.
    if (remote.mode === 'forced') return undefined;
    const result = await this.ask({ verb: 'hello', args: [], limitSeconds: loginMs / 1000 }, deadline);
    if ('state' in result) return result;
    const { ran, reply } = result;
    if (reply.kind === 'done') return undefined;
    const detail = `${this.#connection.name}: ${reply.message}`;
    return { state: ran.kind === 'lost' ? 'silent' : 'unusable', detail };
  }

  /** Streams the output of a verb. Throws UnderstudyError. */
  async stream(call: ScriptCall, deadline: Deadline): Promise<AsyncIterable<Buffer> & { destroy(): void }> {
    const remote = await this.#connect(deadline);
    if ('state' in remote) throw new UnderstudyError('BackupFailed', remote.detail);
    const { command, stdin } = this.#script.command(remote.mode, this.#user, call);
    return remote.session.stream(command, stdin);
  }

  /**
   * Sends the call over the serve channel, to save a session, sudo and a shell: probes come each second, and
   * clients wait for commands. undefined: the call needs its own session, also if the channel is busy, so
   * that none waits for a hung one.
   */
  async #tryServeChannel(remote: ScriptInfo, call: ScriptCall, deadline: Deadline): Promise<Ran | undefined> {
    const { session } = remote;
    const { verb, args } = call;
    if (!remote.servesProbes || session.isServeBusy) return undefined;
    const line = [verb, ...args].join(' ');
    if (commandVerbs.includes(verb)) return session.runServed(line, limitOf(session, deadline));
    if (!probeVerbs.includes(verb)) return undefined;
    const ran = await session.ask(line, serveCommand, limitOf(session, deadline));
    if (ran === undefined)
      this.#scriptInfos.set(session, { ...remote, servesProbes: false, foundAt: performance.now() });
    return ran;
  }

  /** Logs in if necessary, and finds out how the host runs the script. */
  async #connect(deadline: Deadline): Promise<ScriptInfo | Unreached> {
    const session = await this.#connection.session(deadline);
    if (!(session instanceof SshSession)) return session;
    const cached = this.#scriptInfos.get(session);
    if (cached !== undefined && (cached.servesProbes || performance.now() - cached.foundAt < recheckMs))
      return cached;
    const greeted =
      this.#greetings.get(session) ?? this.#greet(session).finally(() => this.#greetings.delete(session));
    this.#greetings.set(session, greeted);
    return deadline.race(greeted, this.#loginPending());
  }

  #loginPending(): Unreached {
    return { state: 'silent', detail: `${this.#connection.name}: the login is still in progress` };
  }

  /** Runs `hello` and caches how the host runs the script. As part of the login, it outlasts the call that began it. */
  async #greet(session: SshSession): Promise<ScriptInfo | Unreached> {
    const ran = await session.run({ command: 'understudy-node hello', limitMs: loginMs });
    if (ran.kind === 'lost') return { state: 'silent', detail: `${this.#connection.name}: ${ran.detail}` };
    const { ranMs = 0 } = ran;
    session.startMs = ranMs > slowStartMs ? ranMs : 0;
    const reply = scriptReply(ran);
    if (reply.kind === 'done' || ran.code === notFoundCode) {
      const forced = reply.kind === 'done' && reply.value.includes('mode forced') ? reply.value : undefined;
      const remote: ScriptInfo = {
        session,
        mode: forced === undefined ? 'piped' : 'forced',
        // The last of the `serves` lines: a script without it could drop a command that is sent over the channel.
        servesProbes: forced?.includes('serves clock') === true,
        foundAt: performance.now(),
      };
      this.#scriptInfos.set(session, remote);
      return remote;
    }
    const why = ran.code === 0 ? reply.message : failureOf(ran.code, ran.stderr);
    const installed = ran.stdout.startsWith('understudy-node ') && !ran.stdout.startsWith(`${greeting}\n`);
    const detail = `${this.#connection.name}: ${why}.`;
    return { state: 'unusable', detail, ...(installed ? { isOutdated: true } : {}) };
  }
}

const limitOf = (session: SshSession, deadline: Deadline): number =>
  Math.max(deadline.left, session.minLimitMs);
