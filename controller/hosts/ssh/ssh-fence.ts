import { setTimeout as delay } from 'node:timers/promises';
import { type Outcome, refused, unknown } from '../../../reconcilers/action.ts';
import { shellCommand } from '../../../reconcilers/facts/shell-word.ts';
import type { FencePort } from '../../ports/fence.ts';
import { Deadline } from '../../redis/transport/deadline.ts';
import { lastLine, remoteText } from './remote-text.ts';
import { SshConnection } from './transport/ssh-connection.ts';
import type { SshLogin, Unreached } from './transport/ssh-login.ts';
import { type Ran, SshSession } from './transport/ssh-session.ts';

export interface SshFenceOptions {
  readonly login: SshLogin;
  /** Program and arguments. */
  readonly command: readonly string[];
  readonly confirm: { readonly command: readonly string[]; readonly stdout: string };
  readonly powerOn?: readonly string[];
  /** The whole of it ends within this (ms); absent: 15 s. */
  readonly limitMs?: number;
}

const powerOffMs = 15_000;
/** The part of that time that the command itself may take; then it is asked what has become of the node. */
const commandShare = 0.5;
const askMs = 3_000;
/** Nothing waits for long for a mere question. */
const lookMs = 1_500;
const pauseMs = 200;

type Tried = Ran | Unreached;

/** Switches a node off from another machine; it counts as off only when the confirming command says so. */
export class SshFence implements Required<FencePort> {
  readonly #options: SshFenceOptions;
  readonly #connection: SshConnection;

  constructor(options: SshFenceOptions) {
    this.#options = options;
    this.#connection = new SshConnection(options.login);
  }

  /** A command that fails is not the end: the node may be off already, and the confirmation tells. */
  async powerOff(withinMs = Number.POSITIVE_INFINITY): Promise<Outcome> {
    const { command, confirm } = this.#options;
    const limitMs = Math.min(this.#options.limitMs ?? powerOffMs, withinMs);
    const deadline = new Deadline(limitMs);
    let ordered = await this.#run(command, limitMs * commandShare, deadline);
    let confirmed: Tried | undefined;
    while (deadline.left > 0) {
      if (isUnusable(ordered)) return this.#failure(ordered, ordered);
      const asked = await this.#run(confirm.command, askMs, deadline);
      if (hasEnded(asked) && asked.stdout.trim() === confirm.stdout) return { kind: 'done' };
      // What was last said weighs more than a silence after it.
      if (confirmed === undefined || hasEnded(asked) || !hasEnded(confirmed)) confirmed = asked;
      await delay(Math.min(pauseMs, deadline.left));
      // It was never sent: the machine has come back since, or never will.
      if ('state' in ordered) ordered = await this.#run(command, limitMs * commandShare, deadline);
    }
    return this.#failure(ordered, confirmed ?? ordered);
  }

  async isOff(): Promise<Outcome> {
    const { confirm } = this.#options;
    const deadline = this.#connection.deadline(lookMs);
    const session = await this.#connection.session(deadline);
    const asked =
      session instanceof SshSession
        ? await session.run({
            command: shellCommand(confirm.command),
            limitMs: Math.max(deadline.left, session.leastLimitMs),
          })
        : session;
    const isOff = hasEnded(asked) && asked.stdout.trim() === confirm.stdout;
    return isOff ? { kind: 'done' } : this.#failure(asked, asked);
  }

  async powerOn(): Promise<Outcome> {
    const { powerOn, limitMs = powerOffMs } = this.#options;
    const { name } = this.#connection;
    if (powerOn === undefined) return refused('NotSupported', `${name}: the fence has no powerOn.`);
    const ran = await this.#run(powerOn, limitMs, new Deadline(limitMs));
    if (!hasEnded(ran)) return unknown(`${name}: ${ran.detail}`);
    if (ran.code === 0) return { kind: 'done' };
    const message = `${name}: ${powerOn.join(' ')}: ${lastLine(ran.stderr) || `exit code ${ran.code}`}`;
    return refused('PowerOnFailed', message);
  }

  close(): void {
    this.#connection.close();
  }

  #failure(ordered: Tried, confirmed: Tried): Outcome {
    const { command, confirm } = this.#options;
    const { name } = this.#connection;
    if (isUnusable(confirmed)) return refused('HostUnusable', confirmed.detail);
    if (!hasEnded(confirmed)) return unknown(`${name}: ${confirmed.detail}`);
    const said = JSON.stringify(remoteText(confirmed.stdout) || lastLine(confirmed.stderr));
    const [asked, wanted] = [confirm.command.join(' '), JSON.stringify(confirm.stdout)];
    const before = hasEnded(ordered)
      ? lastLine(ordered.stderr) || `exit code ${ordered.code}`
      : ordered.detail;
    const message = `${name}: ${asked} says ${said}, not ${wanted} (${command.join(' ')}: ${before}).`;
    return refused('FenceNotConfirmed', message);
  }

  async #run(argv: readonly string[], limitMs: number, deadline: Deadline): Promise<Tried> {
    const session = await this.#connection.session(deadline);
    if (!(session instanceof SshSession)) return session;
    // sshd hands one string to the login shell.
    return session.run({ command: shellCommand(argv), limitMs: Math.min(limitMs, deadline.left) });
  }
}

const hasEnded = (tried: Tried): tried is Extract<Ran, { kind: 'ended' }> =>
  'kind' in tried && tried.kind === 'ended';

const isUnusable = (tried: Tried): tried is Unreached => 'state' in tried && tried.state === 'unusable';
