import { randomInt } from 'node:crypto';
import type { ClientChannel } from 'ssh2';

/** What a program said to a question, and when (performance.now) the question was sent and the whole answer here. */
export interface Answer {
  readonly stdout: string;
  readonly sentAt: number;
  readonly heardAt: number;
}

const mostAnswerBytes = 1_048_576;
/** Whoever can put a line into an answer cannot guess the number that ends it. */
const highestFirstNumber = 2 ** 47;

/**
 * The channel to a program that answers questions one by one: `NUMBER QUESTION` is answered by lines and then
 * `end NUMBER`.
 */
export class QuestionChannel {
  readonly #channel: ClientChannel;
  #number = randomInt(highestFirstNumber);
  #heard = '';
  #settle: ((stdout: string | undefined) => void) | undefined;
  isOpen = true;

  constructor(channel: ClientChannel) {
    this.#channel = channel;
    channel.on('error', () => undefined);
    channel.on('data', (chunk: Buffer) => this.#hear(chunk));
    channel.stderr.resume();
    channel.on('end', () => this.close());
    channel.on('close', () => this.close());
  }

  /** One at a time. undefined: the channel has ended without an answer. */
  async ask(question: string): Promise<Answer | undefined> {
    if (!this.isOpen) return undefined;
    this.#number += 1;
    this.#heard = '';
    const sentAt = performance.now();
    const stdout = await new Promise<string | undefined>((resolve) => {
      this.#settle = resolve;
      this.#channel.write(`${this.#number} ${question}\n`);
    });
    return stdout === undefined ? undefined : { stdout, sentAt, heardAt: performance.now() };
  }

  close(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.#channel.close();
    this.#settle?.(undefined);
  }

  #hear(chunk: Buffer): void {
    const settle = this.#settle;
    // Decoded once at the end: a character may be torn between two chunks.
    this.#heard += chunk.toString('latin1');
    const end = `\nend ${this.#number}\n`;
    if (settle === undefined || this.#heard.length > mostAnswerBytes) this.close();
    else if (this.#heard.endsWith(end)) {
      this.#settle = undefined;
      settle(Buffer.from(this.#heard.slice(0, 1 - end.length), 'latin1').toString('utf8'));
    }
  }
}
