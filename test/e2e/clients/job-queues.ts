import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { reapOnExit } from '../../../controller/demo/reap-on-exit.ts';
import { freePort } from '../../support/redis/free-port.ts';
import { until } from '../../support/redis/until.ts';
import { RealGroup } from '../servers/real-group.ts';
import type { Library } from './libraries.ts';

const source = (file: string): string => join(import.meta.dirname, 'programs', file);

/** Each program gets ROLE, and the Sentinel's PORT and NAME. It prints `queued N` or `done N` for each job. */
export const jobQueues: readonly Library[] = [
  { name: 'BullMQ', packages: [], argv: [process.execPath, source('bullmq.mjs')] },
  {
    name: 'Celery',
    packages: ['python3-celery', 'python3-redis'],
    argv: ['/usr/bin/python3', source('celery-jobs.py')],
  },
];

const switchovers = 10;
/** Celery looks for unacknowledged jobs every 100 s. */
const redeliveryMs = 150_000;

export interface QueueRow {
  readonly name: string;
  readonly switchovers: number;
  readonly jobs: number;
  readonly repeated: number;
}

/** One producer and one worker. */
class QueueRun {
  readonly name: string;
  readonly queued: number[] = [];
  readonly done: number[] = [];
  readonly #children: readonly ChildProcess[];
  #log = '';

  constructor({ name, argv: [command = '', ...args] }: Library, port: number) {
    this.name = name;
    this.#children = ['worker', 'producer'].map((ROLE) => {
      const child = spawn(command, args, { env: { ...process.env, ROLE, PORT: String(port), NAME: 'real' } });
      reapOnExit(child);
      child.stderr.on('data', (text: Buffer) => {
        this.#log = `${this.#log}${text}`.slice(-3_000);
      });
      createInterface({ input: child.stdout }).on('line', (line) => {
        const [event, id] = line.split(' ');
        if (event === 'queued' || event === 'done') this[event].push(Number(id));
      });
      return child;
    });
  }

  /** Waits until the worker has done a job that is queued from now on. */
  async works(): Promise<void> {
    const last = this.queued.at(-1) ?? 0;
    await this.#until(
      () => this.done.some((id) => id > last + 1),
      () => 'has stopped working',
    );
  }

  /** Waits until every job that was acknowledged so far is done. */
  async result(): Promise<QueueRow> {
    const jobs = [...this.queued];
    const lost = (): number[] => jobs.filter((id) => !this.done.includes(id));
    await this.#until(
      () => lost().length === 0,
      () => `lost the jobs ${lost().join(', ')}`,
    );
    return {
      name: this.name,
      switchovers,
      jobs: jobs.length,
      repeated: this.done.length - new Set(this.done).size,
    };
  }

  stop(): void {
    for (const child of this.#children) child.kill('SIGKILL');
  }

  async #until(holds: () => boolean, problem: () => string): Promise<void> {
    const hasExited = (): boolean =>
      this.#children.some(({ exitCode, signalCode }) => (exitCode ?? signalCode) !== null);
    await until(this.name, async () => holds() || hasExited(), {
      timeoutMs: redeliveryMs,
      everyMs: 100,
    }).catch(() => assert.fail(`${this.name} ${problem()}:\n${this.#log}`));
    assert.ok(!hasExited(), `${this.name} exited:\n${this.#log}`);
  }
}

/** Moves the primary under running job queues, on loopback. Throws if a process exits or a job is lost. */
export async function playQueues(
  chosen: readonly Library[],
  say: (line: string) => void,
): Promise<QueueRow[]> {
  const cleanups: (() => unknown)[] = [];
  try {
    const group = await RealGroup.withoutController({ after: (stop) => cleanups.push(stop) });
    const port = await freePort();
    group.startController('--sentinel', `127.0.0.1:${port}`);
    await group.untilReady();
    const runs = chosen.map((library) => new QueueRun(library, port));
    cleanups.unshift(...runs.map((run) => () => run.stop()));
    for (const run of runs) await run.works();
    for (let count = 1; count <= switchovers; count += 1) {
      const { code, err } = await group.command('switchover', count % 2 === 1 ? 'b' : 'a');
      assert.equal(code, 0, err);
      await group.untilReady();
      for (const run of runs) await run.works();
      say(
        `switchover ${count}: ${runs.map(({ name, done }) => `${name} has done ${done.length} jobs`).join(', ')}`,
      );
    }
    return await Promise.all(runs.map((run) => run.result()));
  } finally {
    for (const cleanup of cleanups) await cleanup();
  }
}
