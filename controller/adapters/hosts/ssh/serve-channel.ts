import { randomInt } from 'node:crypto';
import type { NodeSSH } from 'node-ssh';
import type { ClientChannel } from 'ssh2';
import { Deadline } from '../../time/deadline.ts';
import { loginMs } from './transport/ssh-login.ts';

interface Starting {
  readonly limit: Deadline;
  pendingReply?: Promise<unknown>;
}

type Reply = Answer | 'late' | 'starting' | undefined;

/**
 * Keeps `understudy-node serve` running on one SSH channel (the "serve channel"), so that a call needs no new session.
 */
export class ServeChannel {
  readonly #ssh: NodeSSH;
  #channel: QueryChannel | undefined;
  /**
   * Set until the script first replies in time. Until its `limit`, a timeout leaves the channel open for a slow start.
   */
  #starting: Starting | undefined;
  #mayKeepChannel = true;
  #isExecuting = false;

  constructor(ssh: NodeSSH) {
    this.#ssh = ssh;
  }

  /** True if the script was started on this connection, and its channel was not given up. */
  get isInUse(): boolean {
    return this.#channel !== undefined && this.#mayKeepChannel;
  }

  /**
   * Sends a query, one at a time. `command` starts the script if it is not running. undefined: the script is
   * unavailable. `late`: timed out. The channel is closed, so that the reply cannot be mistaken for that of a
   * later query. `starting`: timed out while the script was still starting. The channel stays open, and the
   * late reply is dropped.
   */
  async ask(query: string, command: string, deadline: Deadline): Promise<Reply> {
    // The script exits without a reply when its file was replaced. In that case, start the new one and ask again.
    const answer = this.#channel && (await this.#askOn(this.#channel, query, deadline));
    if (answer !== undefined) return answer;
    const channel = await this.#open(command, deadline);
    if (channel === 'late' || channel === undefined) return channel;
    this.#channel = channel;
    this.#starting = { limit: new Deadline(loginMs) };
    return this.#askOn(channel, query, deadline);
  }

  /**
   * While the script starts, an earlier query may be unanswered. Its reply is awaited and dropped before this is sent.
   */
  async #askOn(channel: QueryChannel, query: string, deadline: Deadline): Promise<Reply> {
    const starting = this.#starting;
    if (starting === undefined) return askOrClose(channel, query, deadline);
    const isBusy = (await deadline.race(starting.pendingReply ?? Promise.resolve(), 'late')) === 'late';
    if (!isBusy) {
      const pendingReply = channel.ask(query);
      starting.pendingReply = pendingReply;
      const answer = await deadline.race(pendingReply, 'late' as const);
      if (answer !== 'late') {
        this.#starting = undefined;
        return answer;
      }
    }
    if (starting.limit.left > 0) return 'starting';
    channel.close();
    return 'late';
  }

  /**
   * Sends a command that must not run twice: unlike `ask`, this never starts the script or retries.
   * undefined: it was not sent. `late` (timed out) and `cut` (the channel closed without an answer) both mean
   * that it may have run.
   */
  async runCommand(command: string, deadline: Deadline): Promise<Answer | 'late' | 'cut' | undefined> {
    const channel = this.#channel;
    if (channel?.isOpen !== true || this.#starting !== undefined) return undefined;
    this.#isExecuting = true;
    const answer = await askOrClose(channel, command, deadline);
    this.#isExecuting = false;
    if (!this.#mayKeepChannel) channel.close();
    return answer ?? 'cut';
  }

  /** Frees this session for good, on a host that allows too few per connection. A running command finishes first. */
  makeRoom(): void {
    this.#mayKeepChannel = false;
    if (!this.#isExecuting) this.#channel?.close();
  }

  async #open(command: string, deadline: Deadline): Promise<QueryChannel | 'late' | undefined> {
    if (!this.#mayKeepChannel) return undefined;
    // It fails if the host opens no further session, or the connection has just been lost.
    const opening = openChannel(this.#ssh, command).then(
      (opened) => new QueryChannel(opened),
      () => undefined,
    );
    const channel = await deadline.race(opening, 'late' as const);
    if (channel === 'late') void opening.then((opened) => opened?.close());
    return channel;
  }
}

/** Starts a command on a channel of its own. */
export function openChannel({ connection }: NodeSSH, command: string): Promise<ClientChannel> {
  return new Promise((resolve, reject) => {
    if (connection === null) return reject(new Error('the connection was lost'));
    connection.exec(command, (error, opened) => (error === undefined ? resolve(opened) : reject(error)));
  });
}

async function askOrClose(
  channel: QueryChannel,
  query: string,
  deadline: Deadline,
): Promise<Answer | 'late' | undefined> {
  const answer = await deadline.race(channel.ask(query), 'late' as const);
  if (answer === 'late') channel.close();
  return answer;
}

/** The script's output, with the times (performance.now) at which the query was sent and the answer was complete. */
export interface Answer {
  readonly stdout: string;
  readonly sentAt: number;
  readonly heardAt: number;
}

const maxAnswerBytes = 1_048_576;
/** Query numbers start at a random value below this, so that a line injected into an answer cannot forge its end. */
const maxFirstNumber = 2 ** 47;

/** Frames queries on an SSH channel. It sends `NUMBER QUERY`, and reads lines up to `end NUMBER`. */
class QueryChannel {
  readonly #channel: ClientChannel;
  #queryNumber = randomInt(maxFirstNumber);
  #received = '';
  #settle: ((stdout: string | undefined) => void) | undefined;
  isOpen = true;

  constructor(channel: ClientChannel) {
    this.#channel = channel;
    channel.on('error', () => undefined);
    channel.on('data', (chunk: Buffer) => this.#onData(chunk));
    channel.stderr.resume();
    channel.on('end', () => this.close());
    channel.on('close', () => this.close());
  }

  /** Sends a query; only one may be pending. Returns undefined if the channel closes without a reply. */
  async ask(query: string): Promise<Answer | undefined> {
    if (!this.isOpen) return undefined;
    this.#queryNumber += 1;
    this.#received = '';
    const sentAt = performance.now();
    const stdout = await new Promise<string | undefined>((resolve) => {
      this.#settle = resolve;
      this.#channel.write(`${this.#queryNumber} ${query}\n`);
    });
    return stdout === undefined ? undefined : { stdout, sentAt, heardAt: performance.now() };
  }

  close(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.#channel.close();
    this.#settle?.(undefined);
  }

  #onData(chunk: Buffer): void {
    const settle = this.#settle;
    // Decoded once at the end: a character may be torn between two chunks.
    this.#received += chunk.toString('latin1');
    const end = `\nend ${this.#queryNumber}\n`;
    if (settle === undefined || this.#received.length > maxAnswerBytes) this.close();
    else if (this.#received.endsWith(end)) {
      this.#settle = undefined;
      settle(Buffer.from(this.#received.slice(0, 1 - end.length), 'latin1').toString('utf8'));
    }
  }
}
