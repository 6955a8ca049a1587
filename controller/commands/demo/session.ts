import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync, rmSync } from 'node:fs';
import { promisify } from 'node:util';
import { endProcessesOf, killProcessesOf } from './own-processes.ts';
import { reapOnExit } from './reap-on-exit.ts';
import type { Stage } from './stage.ts';
import { StatusWatch } from './status-watch.ts';
import type { Traffic } from './traffic/traffic.ts';

/** Node's arguments that start this same command again, from a checkout or from the bundle. */
const mainArgs = [...process.execArgv, ...process.argv.slice(1, 2)];
const logLines = 15;
const stopMs = 5_000;
const graceMs = 3_000;

/** Owns the demo's folder and every process that has it in its arguments. Always cleans them up, except with --keep. */
export class Session {
  readonly stage: Stage;
  readonly status: StatusWatch;
  readonly #keep: boolean;
  #controller: ChildProcess | undefined;
  /** Closed with the session. */
  traffic: Traffic | undefined;

  constructor(stage: Stage, keep: boolean) {
    this.stage = stage;
    this.status = new StatusWatch(stage.statusFile);
    this.#keep = keep;
    if (!keep) process.once('exit', this.#killAndDelete);
  }

  /** Starts the real controller as an operator does, with `understudy run`. The signal is aborted when it exits. */
  startController(): AbortSignal {
    const log = openSync(this.stage.controllerLog, 'a');
    const run = ['run', '--file', this.stage.groupFile, '--http', String(this.stage.page.port)];
    this.#controller = spawn(process.execPath, [...mainArgs, ...run], {
      stdio: ['ignore', log, log],
      // Its own process group, so that Ctrl-C reaches only the demo, which then shuts down in order.
      detached: true,
    });
    closeSync(log);
    if (this.#keep) this.#controller.unref();
    else reapOnExit(this.#controller);
    const ended = new AbortController();
    this.#controller.once('exit', (code, signal) => {
      ended.abort(new Error(`the controller exited unexpectedly (${code ?? signal})`));
    });
    return ended.signal;
  }

  controllerLog(): string {
    if (this.#controller === undefined) return '';
    return readFileSync(this.stage.controllerLog, 'utf8').trimEnd().split('\n').slice(-logLines).join('\n');
  }

  /** Stops everything in order and removes the folder. With --keep, only the writers stop. */
  async close(): Promise<void> {
    this.status.close();
    await this.traffic?.close();
    if (this.#keep) return;
    // The controller is stopped first, or it would start the others again.
    if (this.#controller !== undefined) await stop(this.#controller);
    await endProcessesOf(this.stage.folder, graceMs);
    this.#killAndDelete();
    process.off('exit', this.#killAndDelete);
  }

  readonly #killAndDelete = (): void => {
    killProcessesOf(this.stage.folder);
    rmSync(this.stage.folder, { recursive: true, force: true, maxRetries: 3 });
  };
}

async function stop(child: ChildProcess): Promise<void> {
  if (!child.kill('SIGTERM')) return; // It has already exited.
  const killTimer = setTimeout(() => child.kill('SIGKILL'), stopMs);
  await once(child, 'exit');
  clearTimeout(killTimer);
}

/** Runs an `understudy` command and waits for it. Throws with its output if it fails. */
export async function understudy(...args: readonly string[]): Promise<void> {
  const running = promisify(execFile)(process.execPath, [...mainArgs, ...args]);
  reapOnExit(running.child);
  await running.catch(({ code, stdout, stderr }) => {
    throw new Error(`understudy ${args.join(' ')} exited with ${code}:\n${(stderr + stdout).trim()}`);
  });
}
