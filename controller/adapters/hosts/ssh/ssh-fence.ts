import { setTimeout as delay } from 'node:timers/promises';
import { type Outcome, refused, unknown } from '../../../../reconcilers/action.ts';
import { shellCommand } from '../../../../reconcilers/facts/shell-word.ts';
import type { FencePort } from '../../../ports/fence.ts';
import { RoundTrip } from '../../redis/transport/round-trip.ts';
import { CappedDeadline, Deadline } from '../../time/deadline.ts';
import { lastLine, remoteText } from './remote-text.ts';
import type { Urgency } from './transport/login-backoff.ts';
import { openSession } from './transport/open-session.ts';
import { loginName, type SshLogin, type Unreached } from './transport/ssh-login.ts';
import { type Ran, SshSession } from './transport/ssh-session.ts';

export interface SshFenceOptions {
  readonly login: SshLogin;
  /** The power-off command and its arguments. */
  readonly command: readonly string[];
  readonly confirm: { readonly command: readonly string[]; readonly stdout: string };
  readonly powerOn?: readonly string[];
  readonly limitMs: number;
  /** How long (ms) a power-off waits for the prior state. A late "on" still counts; a late "off" may be our doing. */
  readonly headStartMs?: number;
  /** Routine checks log in again after this long (ms), so that a revoked key is found. */
  readonly keepMs?: number;
}

/** The result of `confirm.command`. `unusable`: it failed. `silent`: it did not finish, or was never sent. */
interface Answer {
  readonly state: 'off' | 'on' | 'unusable' | 'silent';
  readonly text: string;
}

interface Call {
  readonly deadline: Deadline;
  session: SshSession;
  isOver: boolean;
  lastState?: Answer['state'];
}

interface CachedSession {
  /** Absent: the host is not known to allow a second connection, so none is kept open. */
  session?: SshSession;
  readonly until: Deadline;
}

const pollMs = 200;
const defaultKeepMs = 360_000;
const defaultHeadStartMs = 500;
/** If the power-off command runs longer than this, polling of `confirm.command` starts in parallel. */
const slowCommandMs = 500;
const done: Outcome = { kind: 'done' };
const late: Ran = { kind: 'lost', detail: 'there was no answer in time' };

/**
 * Powers a node off by a command over SSH, such as on its hypervisor. It counts as off only once
 * `confirm.command` says so. Only periodic (`routine`) checks share a connection. Others log in anew, since
 * an idle one could be dead when needed.
 */
export class SshFence implements FencePort {
  readonly #options: SshFenceOptions;
  readonly #name: string;
  readonly #roundTrip = new RoundTrip();
  readonly #sessions = new Set<SshSession>();
  #cached: CachedSession | undefined;
  #isClosed = false;

  constructor(options: SshFenceOptions) {
    this.#options = options;
    this.#name = loginName(options.login);
  }

  /**
   * Reads the power state, since only a machine that we switched off (`switchedOff`) is switched on again.
   * Then sends the command, which must start within `leftMs`, the rest of the leader's lease, and polls until
   * the node is off.
   */
  async powerOff(leftMs?: () => number): Promise<Outcome> {
    const { command, limitMs, headStartMs = defaultHeadStartMs } = this.#options;
    const deadline = new Deadline(limitMs);
    const sendDeadline = new CappedDeadline(deadline, leftMs);
    const session = await this.#logIn(sendDeadline, 'urgent');
    if (!(session instanceof SshSession)) return unsent(session);
    const call: Call = { deadline, session, isOver: false };
    let priorState: Answer['state'] | undefined;
    const priorCheck = this.#readPowerState(call).then(({ state }) => {
      priorState = state;
    });
    await new CappedDeadline(new Deadline(headStartMs), () => sendDeadline.left).race(priorCheck, undefined);
    if (sendDeadline.left <= 1 || !session.isOpen) {
      session.close();
      return unsent({ state: 'silent', detail: `${this.#name}: the command could not be sent in time.` });
    }
    const wasOff = priorState === 'off';
    // The command is sent even if the machine is off, since it may also keep a cluster manager from restarting it.
    const started = Promise.withResolvers<boolean>();
    // Disconnect if the command has not started in time: a host that is slow to open the channel must not run it late.
    void sendDeadline.race(started.promise, false).then((isInTime) => isInTime || session.close());
    let [isRunning, hasFailed] = [true, false];
    const running = this.#run(call, command, () => started.resolve(true)).finally(() => {
      started.resolve(true);
      isRunning = false;
    });
    const concluded = running.then((result) => {
      hasFailed = isFailure(result);
      return call.lastState === 'off' ? done : this.#confirmOff(call, result);
    });
    const confirmedEarly = delay(slowCommandMs, undefined, { ref: false })
      .then(() => this.#poll(call, () => isRunning && session.isOpen))
      .then((answer) => (answer?.state === 'off' ? done : concluded));
    const outcome = await Promise.race([concluded, confirmedEarly]);
    call.isOver = true;
    // Disconnect only after the command ends: it may still be cleaning up, and must not lose its stdout.
    void concluded.then(() => call.session.close());
    if (outcome.kind !== 'done') return outcome;
    if (wasOff) return { kind: 'done', switchedOff: false };
    return priorState === 'on' && !hasFailed ? { kind: 'done', switchedOff: true } : done;
  }

  isOff(purpose?: 'routine'): Promise<Outcome> {
    return purpose === 'routine' ? this.#checkRoutinely() : this.#usingLogin((call) => this.#check(call));
  }

  async powerOn(): Promise<Outcome> {
    const { powerOn } = this.#options;
    if (powerOn === undefined) return refused('NotSupported', `${this.#name}: the fence has no powerOn.`);
    return this.#usingLogin(async (call) => {
      const ran = await this.#run(call, powerOn);
      const message = `${this.#name}: ${failureOf(powerOn, ran)}`;
      if (ran.kind === 'lost') return unknown(message);
      return ran.code === 0 ? done : refused('PowerOnFailed', message);
    });
  }

  close(): void {
    this.#isClosed = true;
    for (const session of this.#sessions) session.close();
  }

  async #check(call: Call): Promise<Outcome> {
    const { state, text } = await this.#readPowerState(call);
    const message = `${this.#name}: ${text}.`;
    if (state === 'off') return done;
    if (state === 'silent') return unknown(message);
    return refused(state === 'on' ? 'FenceNotConfirmed' : 'FenceUnusable', message);
  }

  /** Checks the power state over the cached connection. Logs in again if that has expired or gives no reply. */
  async #checkRoutinely(): Promise<Outcome> {
    const deadline = new Deadline(this.#options.limitMs);
    if (this.#cached !== undefined && this.#cached.until.left > 0) {
      const { session } = this.#cached;
      if (session === undefined) return this.#usingLogin((call) => this.#check(call));
      const outcome = session.isOpen ? await this.#check({ deadline, session, isOver: false }) : undefined;
      if (outcome !== undefined && (outcome.kind !== 'unknown' || deadline.left <= 1)) return outcome;
    }
    const previous = this.#cached?.session;
    const session = await this.#logIn(deadline);
    const wereBothOpen = previous?.isOpen === true;
    previous?.close();
    this.#cached = undefined;
    if (!(session instanceof SshSession)) return unsent(session);
    const call: Call = { deadline, session, isOver: false };
    const outcome = await this.#check(call);
    if (outcome.kind === 'unknown') call.session.close();
    else void this.#cacheSession(call.session, wereBothOpen);
    return outcome;
  }

  /**
   * Caches a connection, but only if the host allows a second for a power-off. Tests that, unless `allowsTwo` is true.
   */
  async #cacheSession(session: SshSession, allowsTwo: boolean): Promise<void> {
    const { limitMs, keepMs = defaultKeepMs } = this.#options;
    const cached: CachedSession = { until: new Deadline(keepMs) };
    this.#cached = cached;
    const second = allowsTwo ? session : await this.#logIn(new Deadline(limitMs));
    if (second !== session) session.close();
    if (!(second instanceof SshSession)) return;
    if (this.#cached === cached) cached.session = second;
    else second.close();
  }

  /**
   * Confirms a power-off and returns its outcome. It checks even if the command failed: the node may be off already.
   */
  async #confirmOff(call: Call, result: Ran): Promise<Outcome> {
    const { command, limitMs } = this.#options;
    const hasFailed = isFailure(result);
    const answer = await this.#poll(call, (last) => !hasFailed || (last?.state ?? 'silent') === 'silent');
    if (answer?.state === 'off') return done;
    const summary =
      result.kind === 'ended' && !hasFailed
        ? `${command.join(' ')} succeeded, but was not confirmed within ${limitMs / 1_000} s`
        : failureOf(command, result);
    const message = `${this.#name}: ${summary}${answer === undefined ? '' : `; ${answer.text}`}.`;
    if (!hasFailed || answer === undefined || answer.state === 'silent') return unknown(message);
    return refused(answer.state === 'on' ? 'FenceNotConfirmed' : 'FenceUnusable', message);
  }

  /** Polls until the node is off. Resolves with the last answer, which a later timeout does not replace. */
  async #poll(call: Call, shouldPoll: (last: Answer | undefined) => boolean): Promise<Answer | undefined> {
    let last: Answer | undefined;
    while (call.deadline.left > 1 && !call.isOver && !this.#isClosed && shouldPoll(last)) {
      const answer = await this.#readPowerState(call);
      if (last === undefined || answer.state !== 'silent') last = answer;
      if (answer.state === 'off' || !shouldPoll(last)) break;
      await delay(Math.min(pollMs, call.deadline.left));
    }
    return last;
  }

  async #readPowerState(call: Call): Promise<Answer> {
    const answer = await this.#runConfirm(call);
    call.lastState = answer.state;
    return answer;
  }

  async #runConfirm(call: Call): Promise<Answer> {
    const { command, stdout } = this.#options.confirm;
    if (!call.session.isOpen) {
      const session = await this.#logIn(call.deadline);
      if (!(session instanceof SshSession)) return { state: 'silent', text: session.detail };
      call.session = session;
    }
    const ran = await this.#run(call, command);
    if (ran.kind === 'lost') return { state: 'silent', text: failureOf(command, ran) };
    // The exit code alone is no error: `systemctl is-active` reports the state with it.
    if (ran.stdout.trim() === stdout) return { state: 'off', text: '' };
    if (ran.code !== 0 && lastLine(ran.stderr) !== '')
      return { state: 'unusable', text: failureOf(command, ran) };
    const [said, wanted] = [JSON.stringify(remoteText(ran.stdout)), JSON.stringify(stdout)];
    return { state: 'on', text: `${command.join(' ')} says ${said}, not ${wanted}` };
  }

  async #usingLogin(work: (call: Call) => Promise<Outcome>): Promise<Outcome> {
    const deadline = new Deadline(this.#options.limitMs);
    const session = await this.#logIn(deadline);
    if (!(session instanceof SshSession)) return unsent(session);
    const call: Call = { deadline, session, isOver: false };
    return work(call).finally(() => call.session.close());
  }

  #run({ session, deadline }: Call, argv: readonly string[], onStart = (): void => undefined): Promise<Ran> {
    // sshd hands one string to the login shell.
    return deadline.race(session.run({ command: shellCommand(argv), limitMs: deadline.left, onStart }), late);
  }

  async #logIn(deadline: Deadline, urgency: Urgency = 'routine'): Promise<SshSession | Unreached> {
    const unreachable: Unreached = { state: 'silent', detail: `${this.#name} did not answer in time` };
    if (this.#isClosed || deadline.left === 0) return unreachable;
    const opening = openSession({ ...this.#options.login, urgency }, undefined, this.#roundTrip);
    const opened = await deadline.race(opening, unreachable);
    if (opened instanceof SshSession && deadline.left > 0 && !this.#isClosed) {
      this.#sessions.add(opened);
      void opened.ended.then(() => this.#sessions.delete(opened));
      return opened;
    }
    void opening.then((unused) => unused instanceof SshSession && unused.close());
    return opened instanceof SshSession ? unreachable : opened;
  }
}

const unsent = ({ state, detail }: Unreached): Outcome =>
  refused(state === 'unusable' ? 'HostUnusable' : 'FenceUnusable', detail);

const isFailure = (ran: Ran): boolean => ran.kind === 'ended' && ran.code !== 0;

function failureOf(argv: readonly string[], ran: Ran): string {
  const why =
    ran.kind === 'lost'
      ? ran.detail
      : lastLine(ran.stderr) || lastLine(ran.stdout) || `exit code ${ran.code}`;
  return `${argv.join(' ')}: ${why.replace(/\.$/, '')}`;
}
