import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync, rmSync } from 'node:fs';
import { endProcessesOf, killProcessesOf } from './own-processes.ts';
import { reapOnExit } from './reap-on-exit.ts';
import { buildStage, type Stage } from './stage.ts';
import { StatusWatch } from './status-watch.ts';
import type { Traffic } from './traffic/traffic.ts';

const graceMs = 3_000;

/** What a run of the demo owns: its folder and every process that names it. Ended whatever happens, unless kept. */
export class Session {
  readonly stage: Stage;
  readonly status: StatusWatch;
  readonly #keep: boolean;
  #controller: ControllerProcess | undefined;
  #traffic: Traffic | undefined;

  private constructor(stage: Stage, keep: boolean) {
    this.stage = stage;
    this.status = new StatusWatch(stage.statusFile);
    this.#keep = keep;
    if (!keep) process.once('exit', this.#leaveNothing);
  }

  static async open(keep: boolean): Promise<Session> {
    return new Session(await buildStage(), keep);
  }

  /** Starts `understudy run`; the signal is aborted when it ends. */
  startController(): AbortSignal {
    this.#controller = new ControllerProcess(this.stage, this.#keep);
    return this.#controller.ended;
  }

  ownTraffic(traffic: Traffic): void {
    this.#traffic = traffic;
  }

  controllerLog(): string {
    return this.#controller?.logTail() ?? '';
  }

  /** Ends everything in order and removes the folder; kept, only the writers end. */
  async close(): Promise<void> {
    this.status.close();
    await this.#traffic?.close();
    if (this.#keep) return;
    // The controller is stopped first, or it would start the others again.
    await this.#controller?.stop();
    await endProcessesOf(this.stage.folder, graceMs);
    this.#leaveNothing();
    process.off('exit', this.#leaveNothing);
  }

  readonly #leaveNothing = (): void => {
    killProcessesOf(this.stage.folder);
    rmSync(this.stage.folder, { recursive: true, force: true, maxRetries: 3 });
  };
}

/** Node's arguments that start this same command again, from a checkout or from the bundle. */
const main = [...process.execArgv, ...process.argv.slice(1, 2)];
const logLines = 15;
const stopMs = 5_000;

/** The real controller, run as an operator runs it: `understudy run --file group.yaml --http PORT`. */
class ControllerProcess {
  readonly #child: ChildProcess;
  readonly #log: string;
  readonly #ended = new AbortController();

  /** `outlives`: it goes on when this process ends. */
  constructor(stage: Stage, outlives: boolean) {
    this.#log = stage.controllerLog;
    const log = openSync(this.#log, 'a');
    const run = ['run', '--file', stage.groupFile, '--http', String(stage.page.port)];
    this.#child = spawn(process.execPath, [...main, ...run], {
      stdio: ['ignore', log, log],
      // A group of its own: Ctrl-C in the terminal is for the demo, which then ends things in order.
      detached: true,
    });
    closeSync(log);
    if (outlives) this.#child.unref();
    else reapOnExit(this.#child);
    this.#child.once('exit', (code, signal) => {
      this.#ended.abort(new Error(`the controller exited unexpectedly (${code ?? signal})`));
    });
  }

  /** Aborted when the process has ended. */
  get ended(): AbortSignal {
    return this.#ended.signal;
  }

  logTail(): string {
    return readFileSync(this.#log, 'utf8').trimEnd().split('\n').slice(-logLines).join('\n');
  }

  async stop(): Promise<void> {
    if (this.#ended.signal.aborted) return;
    const exited = new Promise((resolve) => this.#child.once('exit', resolve));
    this.#child.kill('SIGTERM');
    const impatience = setTimeout(() => this.#child.kill('SIGKILL'), stopMs);
    await exited;
    clearTimeout(impatience);
  }
}

/** Runs a command of the command line to its end; throws with what it said when it fails. */
export async function understudy(...words: readonly string[]): Promise<void> {
  const child = spawn(process.execPath, [...main, ...words], { stdio: ['ignore', 'pipe', 'pipe'] });
  reapOnExit(child);
  let said = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      said += text;
    });
  }
  const code = await new Promise((resolve) => child.once('close', resolve));
  if (code !== 0) throw new Error(`understudy ${words.join(' ')} exited with ${code}:\n${said.trim()}`);
}
