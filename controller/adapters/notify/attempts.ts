import { backoffMs } from '../../../reconcilers/backoff.ts';
import type { SinkReport } from '../../../reconcilers/facts/observation.ts';
import type { Clock } from '../../ports/clock.ts';
import { Deadline } from '../time/deadline.ts';
import { type Delivery, failed } from './delivery.ts';

const firstBackoffMs = 1_000;
const maxBackoffMs = 60_000;
/** A sink that fails for less than this (ms) is not reported: it may only be restarting. */
const graceMs = 60_000;
/** Overall timeout of one attempt, in ms: some servers never finish their response. */
const timeoutMs = 60_000;

/** Tracks deliveries to one notification sink: backs off after failures, and reports those that persist. */
export class Attempts {
  readonly #clock: Pick<Clock, 'now'>;
  #failures = 0;
  #failing: SinkReport['failing'];
  #nextAt = 0;
  #hasAttempted = false;

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock;
  }

  get isDue(): boolean {
    return this.#clock.now() >= this.#nextAt;
  }

  async run(attempt: () => Promise<Delivery>): Promise<Delivery> {
    const timedOut = failed(`it did not come to an end within ${timeoutMs / 1000} s.`);
    const delivery = await new Deadline(timeoutMs).race(attempt(), timedOut);
    this.#hasAttempted = true;
    if (delivery.kind === 'delivered') {
      this.#failures = 0;
      this.#failing = undefined;
      this.#nextAt = 0;
      return delivery;
    }
    const now = this.#clock.now();
    this.#failures += 1;
    this.#failing = { since: this.#failing?.since ?? now, problem: delivery.problem };
    const pause = backoffMs(this.#failures, firstBackoffMs, maxBackoffMs);
    this.#nextAt = now + Math.max(pause, delivery.retryAfterMs ?? 0);
    return delivery;
  }

  /** The sink's health for status; undefined before the first attempt. A failure shows only after `graceMs`. */
  get report(): Pick<SinkReport, 'failing'> | undefined {
    if (!this.#hasAttempted) return undefined;
    const failing = this.#failing;
    return failing === undefined || this.#clock.now() - failing.since < graceMs ? {} : { failing };
  }
}
