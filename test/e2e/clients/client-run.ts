import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { reapOnExit } from '../../../controller/commands/demo/reap-on-exit.ts';
import { until } from '../../support/redis/until.ts';
import type { Library } from './libraries.ts';

export type Way = 'address' | 'sentinel' | 'haproxy';

/** The options that a program gets through its environment. */
export interface ClientOptions {
  readonly by: Way;
  readonly host: string;
  readonly port: number;
  /** Of the group, as Sentinels know it. */
  readonly name: string;
  readonly password: string;
  /** The command that a program is run behind, for another network namespace. */
  readonly behind: readonly string[];
}

/** What a client saw of one event. */
export interface ClientOutcome {
  readonly gapMs: number;
  readonly errors: number;
}

/** A program that adds one number after the other to a list, and reports which of them Redis has accepted. */
export class ClientRun {
  readonly library: Library;
  readonly key: string;
  readonly #child: ChildProcess;
  readonly #acked: { readonly count: number; readonly at: number }[] = [];
  readonly #faults: { readonly text: string; readonly at: number }[] = [];

  constructor(library: Library, options: ClientOptions) {
    this.library = library;
    this.key = `client:${options.by}:${library.name}`;
    const [command = '', ...args] = [...options.behind, ...library.argv];
    const env = {
      ...process.env,
      BY: options.by,
      HOST: options.host,
      PORT: String(options.port),
      NAME: options.name,
      PASSWORD: options.password,
      KEY: this.key,
    };
    this.#child = spawn(command, args, { env, stdio: ['ignore', 'pipe', 'pipe'] });
    reapOnExit(this.#child);
    this.#child.on('exit', (code, signal) =>
      this.#faults.push({ text: `it ended (${signal ?? code})`, at: performance.now() }),
    );
    const note = (line: string): void => {
      const [word, count = ''] = line.split(' ');
      if (word === 'ok') this.#acked.push({ count: Number(count), at: performance.now() });
      else this.#faults.push({ text: line, at: performance.now() });
    };
    for (const stream of [this.#child.stdout, this.#child.stderr])
      if (stream !== null) createInterface({ input: stream }).on('line', note);
  }

  get acked(): readonly number[] {
    return this.#acked.map(({ count }) => count);
  }

  /** Resolves when it has written so often since then. */
  async writes(times: number, since: number): Promise<void> {
    const what = `${this.library.name} to write`;
    try {
      await until(what, async () => this.#acked.filter(({ at }) => at > since).length >= times, {
        everyMs: 20,
        timeoutMs: 40_000,
      });
    } catch (cause) {
      throw new Error(`${what}: ${this.#faults.at(-1)?.text ?? 'it said nothing'}`, { cause });
    }
  }

  /** The longest time between two writes since then, and what failed. */
  since(begin: number): ClientOutcome {
    const times = this.#acked.map(({ at }) => at);
    const gaps = times.map((at, index) => (at < begin ? 0 : at - (times[index - 1] ?? begin)));
    return {
      gapMs: Math.round(Math.max(0, ...gaps)),
      errors: this.#faults.filter(({ at }) => at >= begin).length,
    };
  }

  end(): void {
    this.#child.kill('SIGKILL');
  }
}
