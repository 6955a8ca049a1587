import type { Clock } from '../../../ports/clock.ts';

/** What all background work of one group shares. */
export interface Lifetime {
  readonly clock: Clock;
  /** Aborted when the group is no longer managed or this controller stops leading, but never by a reconnect. */
  readonly signal: AbortSignal;
  /** Requests a reconcile pass of the group. */
  readonly wake: () => void;
}

/** One run of a job. It must not reject, and must release what it has opened once `signal` is aborted. */
type Work<Result> = (signal: AbortSignal) => Promise<Result | undefined>;

/**
 * Work that a pass starts and does not wait for. It has no timer, and runs never overlap. A later pass reads
 * its result.
 */
export class Job<Result> {
  readonly #clock: Clock;
  readonly #cancelled = new AbortController();
  readonly signal: AbortSignal;
  readonly subject: string;
  startedAt: number = Number.NEGATIVE_INFINITY;
  isRunning = false;
  result: Result | undefined;

  constructor({ clock, signal }: Lifetime, subject = '') {
    this.#clock = clock;
    this.signal = AbortSignal.any([signal, this.#cancelled.signal]);
    this.subject = subject;
  }

  /** Starts the work, unless the last run is still going or began less than `periodMs` ago. */
  every(periodMs: number, work: Work<Result>): void {
    const now = this.#clock.now();
    if (this.signal.aborted || this.isRunning || now - this.startedAt < periodMs) return;
    this.startedAt = now;
    this.isRunning = true;
    void work(this.signal).then((result) => {
      this.isRunning = false;
      this.result = result ?? this.result;
    });
  }

  once(work: Work<Result>): void {
    this.every(Number.POSITIVE_INFINITY, work);
  }

  /** Returns the result and clears it, so that only one pass gets it. */
  collect(): Result | undefined {
    const { result } = this;
    this.result = undefined;
    return result;
  }

  cancel(reason?: unknown): void {
    this.#cancelled.abort(reason);
  }
}

/** A job for each node or unit. */
export class Jobs<Result> {
  readonly #lifetime: Lifetime;
  readonly #jobs = new Map<string, Job<Result>>();

  constructor(lifetime: Lifetime) {
    this.#lifetime = lifetime;
  }

  /**
   * Gets or creates the job of this name. A different `subject` cancels and replaces it, so no stale result is used.
   */
  of(name: string, subject = ''): Job<Result> {
    if (this.#jobs.get(name)?.subject !== subject) this.cancel(name);
    return this.#jobs.getOrInsertComputed(name, () => new Job(this.#lifetime, subject));
  }

  resultOf(name: string): Result | undefined {
    return this.#jobs.get(name)?.result;
  }

  cancel(name: string): void {
    this.#jobs.get(name)?.cancel();
    this.#jobs.delete(name);
  }
}
