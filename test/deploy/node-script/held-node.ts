import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';

/** The script while it answers probes over a held channel. */
export class HeldNode {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #ended: Promise<unknown>;
  #said = '';

  constructor(child: ChildProcessWithoutNullStreams) {
    this.#child = child;
    child.stdin.on('error', () => undefined);
    child.stdout.on('data', (chunk: Buffer) => {
      this.#said += chunk.toString('utf8');
    });
    child.stderr.resume();
    this.#ended = once(child, 'close');
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  /** All that is said until the answer's end; without one, until the script's own end. */
  async ask(line: string): Promise<string> {
    this.#said = '';
    this.#child.stdin.write(`${line}\n`);
    const end = `\nend ${line.split(' ')[0]}\n`;
    while (!this.#said.endsWith(end)) {
      const heard = once(this.#child.stdout, 'data').then(() => true);
      if (!(await Promise.race([heard, this.#ended.then(() => false)]))) break;
    }
    return this.#said;
  }

  /** Resolves when it has ended and nothing holds its stdout any more. */
  async ended(): Promise<void> {
    await this.#ended;
  }

  /** As when the connection ends. */
  async close(): Promise<void> {
    this.#child.stdin.end();
    await this.#ended;
  }
}
