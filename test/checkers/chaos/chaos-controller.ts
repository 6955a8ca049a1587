import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, mkdirSync, openSync } from 'node:fs';
import { basename, join } from 'node:path';
import { reapOnExit } from '../../../controller/demo/reap-on-exit.ts';

const main = join(import.meta.dirname, '../../../controller/main.ts');

/** The real controller in a process of its own (`understudy run --file …`), which is killed, frozen and started again. */
export class ChaosController {
  readonly #groupFile: string;
  readonly #log: string;
  /** What starts it; absent: nothing stands between. */
  readonly #launcher: readonly string[];
  #child: ChildProcess | undefined;
  /** Ended without having been told to, with what it ended with. */
  readonly deaths: string[] = [];

  constructor(groupFile: string, log: string, launcher: readonly string[] = []) {
    this.#groupFile = groupFile;
    this.#log = log;
    this.#launcher = launcher;
  }

  /**
   * Another controller over the same files. A controller refuses a group that another one on its machine works on: this
   * one sees the folder under a second name, as another machine would.
   */
  twin(folder: string): ChaosController {
    const beside = join(folder, 'beside');
    mkdirSync(beside, { recursive: true });
    const mount = 'mount --bind "$1" "$2" && shift 2 && exec "$@"';
    const own = process.getuid?.() === 0 ? [] : ['--user', '--map-root-user'];
    const launcher = ['unshare', ...own, '--mount', 'sh', '-c', mount, 'sh', folder, beside];
    return new ChaosController(join(beside, basename(this.#groupFile)), this.#log, launcher);
  }

  get runs(): boolean {
    return this.#child !== undefined;
  }

  start(): void {
    if (this.#child !== undefined) return;
    const log = openSync(this.#log, 'a');
    const command = [...this.#launcher, process.execPath, main, 'run', '--file', this.#groupFile];
    const child = spawn(command[0] ?? '', command.slice(1), {
      stdio: ['ignore', log, log],
      // A group of its own: Ctrl-C in the terminal is for the chaos, which then ends things in order.
      detached: true,
    });
    closeSync(log);
    reapOnExit(child);
    this.#child = child;
    child.once('exit', (code, signal) => {
      if (this.#child !== child) return;
      this.#child = undefined;
      this.deaths.push(`${code ?? signal}`);
    });
  }

  freeze(): void {
    this.#child?.kill('SIGSTOP');
  }

  thaw(): void {
    this.#child?.kill('SIGCONT');
  }

  /** Resolves when it is gone. */
  async kill(): Promise<void> {
    const child = this.#child;
    if (child === undefined) return;
    this.#child = undefined;
    const exited = new Promise((resolve) => child.once('exit', resolve));
    child.kill('SIGKILL');
    await exited;
  }
}
