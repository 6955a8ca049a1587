import assert from 'node:assert/strict';
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { appendFileSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { type Application, settingsOf } from './applications.ts';
import type { System } from './systems.ts';
import type { EventName, Outcome } from './verdict.ts';

const queues = ['busy', 'idle'] as const;
type Queue = (typeof queues)[number];
type Role = Queue | 'producer';

/** The mean time between two jobs of the busy worker. */
const paceMs = 200;
/** Three times BullMQ's wait after a lost connection, which is the longest of the four. */
const noAnswerMs = 45_000;

/** One event in one round, until the next begins. */
interface Period {
  readonly event: EventName | 'start';
  readonly died: Set<Role>;
  silent: number;
  errors: number;
}

interface Job {
  readonly queue: Queue;
  acceptedIn?: Period;
  runs: number;
}

/**
 * A producer, a busy worker and an idle worker, which are restarted as a supervisor would.
 *
 * Each program gets SETTINGS and PASSWORD, and a worker also its QUEUE. The producer reads lines of `QUEUE NUMBER`, and
 * tries each enqueue once. They print `queued NUMBER`, `done NUMBER` and `error TEXT`.
 */
export class ApplicationRun {
  readonly application: Application;
  readonly #system: System;
  readonly #logFile: string;
  readonly #env: NodeJS.ProcessEnv;
  readonly #children = new Map<Role, ChildProcessWithoutNullStreams>();
  readonly #jobs: Job[] = [];
  #period: Period = { event: 'start', died: new Set(), silent: 0, errors: 0 };
  readonly #periods: Period[] = [];
  #pace: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(application: Application, system: System, logFile: string) {
    this.application = application;
    this.#system = system;
    this.#logFile = logFile;
    this.#env = {
      PATH: process.env.PATH,
      SETTINGS: settingsOf(application, system.sentinels),
      PASSWORD: readFileSync(system.lab.passwordFile, 'utf8'),
    };
  }

  async start(): Promise<void> {
    for (const role of ['producer', ...queues] as const) this.#spawn(role);
    for (const queue of queues)
      assert.ok(await this.#works(queue), `${this.application.name} does no job: see ${this.#logFile}`);
    this.#keepBusy();
  }

  begin(event: EventName): void {
    this.#period = { event, died: new Set(), silent: 0, errors: 0 };
    this.#periods.push(this.#period);
    this.#log(`--- ${event}`);
  }

  /** Waits until both workers have done a new job, and replaces one that does not. Returns what went wrong in this period. */
  async check(): Promise<string[]> {
    const period = this.#period;
    const checkWorker = async (queue: Queue): Promise<void> => {
      if (await this.#works(queue)) return;
      period.silent += 1;
      this.#log(`${queue} is silent`);
      this.#kill(queue);
      this.#spawn(queue);
      assert.ok(
        await this.#works(queue),
        `a new ${this.application.name} worker does no job: see ${this.#logFile}`,
      );
    };
    await Promise.all(queues.map(checkWorker));
    return Object.entries({ died: period.died.size, silent: period.silent, errors: period.errors })
      .filter(([, count]) => count > 0)
      .map(([what, count]) => `${this.application.name} ${what}: ${count}`);
  }

  /** Stops the load, and gives the application this long to deliver the jobs that are still open. */
  async drain(timeoutMs: number): Promise<void> {
    clearTimeout(this.#pace);
    const deadline = performance.now() + timeoutMs;
    do await delay(1_000);
    while (this.#jobs.some(isLost) && performance.now() < deadline);
    for (const [number, job] of this.#jobs.entries()) if (isLost(job)) this.#log(`lost ${number}`);
  }

  outcome(event: EventName): Outcome {
    const periods = this.#periods.filter((period) => period.event === event);
    const jobs = this.#jobs.filter(({ acceptedIn }) => acceptedIn?.event === event);
    return {
      died: sum(periods.map(({ died }) => died.size)),
      silent: sum(periods.map(({ silent }) => silent)),
      jobs: jobs.length,
      lost: jobs.filter(isLost).length,
      repeated: sum(jobs.map(({ runs }) => Math.max(0, runs - 1))),
      errors: sum(periods.map(({ errors }) => errors)),
    };
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#pace);
    for (const role of this.#children.keys()) this.#kill(role);
  }

  /** The pace varies, so that an event falls anywhere in a job. */
  #keepBusy(): void {
    this.#enqueue('busy');
    this.#pace = setTimeout(() => this.#keepBusy(), 2 * paceMs * Math.random());
  }

  #enqueue(queue: Queue): void {
    const number = this.#jobs.push({ queue, runs: 0 }) - 1;
    this.#children.get('producer')?.stdin.write(`${queue} ${number}\n`);
  }

  /** Sends a job every second, since a single one may be lost. */
  async #works(queue: Queue): Promise<boolean> {
    const first = this.#jobs.length;
    for (let waited = 0; waited < noAnswerMs && !this.#isStopped; waited += 1_000) {
      this.#enqueue(queue);
      await delay(1_000);
      if (this.#jobs.slice(first).some((job) => job.queue === queue && job.runs > 0)) return true;
    }
    return false;
  }

  #spawn(role: Role): void {
    if (this.#isStopped || this.#children.has(role)) return;
    const [command = '', ...args] = this.#system.lab.enter(this.application.argv);
    const env = role === 'producer' ? this.#env : { ...this.#env, QUEUE: role };
    // Celery and RQ fork, so each program gets a process group.
    const child = spawn(command, args, { env, detached: true });
    this.#children.set(role, child);
    child.stdin.on('error', (error) => this.#log(`${role}: ${error.message}`));
    createInterface({ input: child.stdout }).on('line', (line) => this.#read(role, line));
    createInterface({ input: child.stderr }).on('line', (line) => this.#log(`${role}: ${line}`));
    child.on('exit', (code, signal) => {
      if (this.#children.get(role) !== child) return;
      this.#log(`${role} exited (${signal ?? code})`);
      this.#period.died.add(role);
      this.#kill(role);
      setTimeout(() => this.#spawn(role), 1_000);
    });
  }

  #kill(role: Role): void {
    const pid = this.#children.get(role)?.pid;
    this.#children.delete(role);
    try {
      if (pid !== undefined) process.kill(-pid, 'SIGKILL');
    } catch {
      // The whole group has already exited.
    }
  }

  #read(role: Role, line: string): void {
    this.#log(`${role}: ${line}`);
    const [word, number] = line.split(' ');
    const job = this.#jobs[Number(number)];
    if (word === 'error') this.#period.errors += 1;
    else if (word === 'queued' && job !== undefined) job.acceptedIn = this.#period;
    else if (word === 'done' && job !== undefined) job.runs += 1;
  }

  #log(line: string): void {
    if (!this.#isStopped) appendFileSync(this.#logFile, `${new Date().toISOString()} ${line}\n`);
  }
}

const isLost = ({ acceptedIn, runs }: Job): boolean => acceptedIn !== undefined && runs === 0;
const sum = (counts: readonly number[]): number => counts.reduce((total, count) => total + count, 0);
