import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { appendFileSync, closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { reapOnExit } from '../../../controller/commands/demo/reap-on-exit.ts';
import { until } from '../redis/until.ts';
import { type LineFilter, type LogLine, parseLogLine } from './controller-log.ts';

const checkout = join(import.meta.dirname, '../../..');

/** The entry point of this checkout. */
export const mainFile: string = join(checkout, 'controller/main.ts');

/** The shell script that operators run. It sets Node's flags and the compile cache. */
export const shippedCommand: string = join(checkout, 'deploy/understudy');

/** For tests and their own entry points. Without it, each process strips the types of the same modules again. */
export const compileCache: NodeJS.ProcessEnv = { NODE_COMPILE_CACHE: join(checkout, '.cache/test-compile') };

/** The command sets V8 flags, so in a shared cache it and the tests would reject and overwrite each other's code. */
const commandCache: NodeJS.ProcessEnv = { NODE_COMPILE_CACHE: join(checkout, '.cache/node-compile') };

export interface LaunchOptions {
  /** What runs in place of `node controller/main.ts`: `[shippedCommand]`, an installed command, another entry point. */
  readonly command?: readonly string[];
  /** Rewrites the whole argv, as `lab.enter` does. The wrapper must exec it, or signals would miss the controller. */
  readonly wrap?: (argv: readonly string[]) => readonly string[];
  /** Added to this process's environment. */
  readonly env?: NodeJS.ProcessEnv;
  /** The log is also appended to this file. */
  readonly logFile?: string;
  readonly onLine?: (line: LogLine) => void;
  /** Overrides for `spawn`: `detached`, `cwd`, `uid`, `stdio`, or an `env` that inherits nothing. */
  readonly spawn?: SpawnOptions;
}

/** How a process ended, and all that it printed. */
export interface Ended {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly out: string;
  readonly err: string;
}

/** One process of `understudy`. It starts at once, and is killed when this process exits. */
export class ControllerProcess {
  readonly child: ChildProcess;
  /** Resolves when the process has exited and its output has been read. */
  readonly ended: Promise<Ended>;
  /** Its stderr so far, as text and parsed. */
  log = '';
  readonly lines: LogLine[] = [];
  #out = '';
  #hasEnded = false;

  constructor(args: readonly string[], options: LaunchOptions = {}) {
    const argv = [...(options.command ?? [process.execPath, mainFile]), ...args];
    const [program = '', ...rest] = options.wrap?.(argv) ?? argv;
    const file = options.logFile === undefined ? undefined : openSync(options.logFile, 'a');
    const isCommand = argv.includes(mainFile) || argv.includes(shippedCommand);
    const env = { ...process.env, ...options.env, ...(isCommand && commandCache) };
    this.child = spawn(program, rest, { stdio: ['ignore', 'pipe', 'pipe'], env, ...options.spawn });
    reapOnExit(this.child);
    const { stdout, stderr } = this.child;
    stdout?.setEncoding('utf8').on('data', (text: string) => {
      this.#out += text;
    });
    stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.log += text;
      if (file !== undefined) appendFileSync(file, text);
    });
    if (stderr !== null)
      createInterface(stderr).on('line', (text) => {
        const line = parseLogLine(text);
        this.lines.push(line);
        options.onLine?.(line);
      });
    this.ended = new Promise((resolve) =>
      this.child.once('close', (code, signal) => {
        this.#hasEnded = true;
        if (file !== undefined) closeSync(file);
        resolve({ code, signal, out: this.#out, err: this.log });
      }),
    );
  }

  get pid(): number {
    return this.child.pid ?? Number.NaN;
  }

  get isRunning(): boolean {
    return this.child.exitCode === null && this.child.signalCode === null;
  }

  signal(name: NodeJS.Signals): void {
    this.child.kill(name);
  }

  freeze(): void {
    this.signal('SIGSTOP');
  }

  thaw(): void {
    this.signal('SIGCONT');
  }

  /** Ends it as a crash would. */
  kill(): Promise<Ended> {
    this.signal('SIGKILL');
    return this.ended;
  }

  /** Sends SIGTERM, also to a frozen process, and SIGKILL after `killAfterMs` if that is given. */
  stop(killAfterMs?: number): Promise<Ended> {
    this.signal('SIGTERM');
    this.thaw();
    if (killAfterMs === undefined) return this.ended;
    const timer = setTimeout(() => this.signal('SIGKILL'), killAfterMs);
    return this.ended.finally(() => clearTimeout(timer));
  }

  /** The current end of the log, for `since` and `line`. */
  get mark(): number {
    return this.lines.length;
  }

  since(mark: number): readonly LogLine[] {
    return this.lines.slice(mark);
  }

  /** Waits for the first matching line from `mark` on. Throws with the log at the timeout, or when the process ends. */
  async line(what: string, matches: LineFilter, { mark = 0, timeoutMs = 60_000 } = {}): Promise<LogLine> {
    const find = async (): Promise<LogLine | undefined> => {
      const found = this.since(mark).find(matches);
      if (found === undefined && this.#hasEnded) throw new Error('the process has ended');
      return found;
    };
    return until(what, find, { timeoutMs, everyMs: 5 }).catch((cause: unknown) => {
      throw new Error(`the controller did not log: ${what}\n${this.logTail()}`, { cause });
    });
  }

  logTail(lines = 40): string {
    return this.log.trimEnd().split('\n').slice(-lines).join('\n');
  }
}

/** Runs one command to its end. Presses Ctrl-C once its stderr matches `interruptAt`. */
export function runCommand(
  args: readonly string[],
  { interruptAt, ...options }: LaunchOptions & { readonly interruptAt?: RegExp } = {},
): Promise<Ended> {
  const command = new ControllerProcess(args, options);
  const interrupt = (): void => {
    if (interruptAt?.test(command.log) !== true) return;
    command.child.stderr?.off('data', interrupt);
    command.signal('SIGINT');
  };
  command.child.stderr?.on('data', interrupt);
  return command.ended;
}
