import { backoffMs } from '../../../reconcilers/backoff.ts';
import type { SinkReport } from '../../../reconcilers/facts/observation.ts';
import type { Clock } from '../../ports/clock.ts';
import { Deadline } from '../time/deadline.ts';
import { type Delivery, failed } from './delivery.ts';

const firstPauseMs = 1_000;
const longestPauseMs = 60_000;
/** A sink that fails for less than this (ms) is not reported: it may only be restarting. */
const blipMs = 60_000;
/** Overall timeout of one attempt, in ms: some servers never finish their response. */
const longestTryMs = 60_000;

/** The attempts to reach one sink: when the next is due, and since when they have failed. */
export class Attempts {
  readonly #clock: Pick<Clock, 'now'>;
  #failures = 0;
  #since: number | undefined;
  #problem = '';
  #nextAt = 0;
  #isTried = false;

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock;
  }

  get isDue(): boolean {
    return this.#clock.now() >= this.#nextAt;
  }

  async make(attempt: () => Promise<Delivery>): Promise<Delivery> {
    const late = failed(`it did not come to an end within ${longestTryMs / 1000} s.`);
    const delivery = await new Deadline(longestTryMs).race(attempt(), late);
    this.#note(delivery);
    return delivery;
  }

  /** undefined before the first attempt. A failure is reported only once it has lasted for `blipMs`. */
  get report(): Pick<SinkReport, 'failing'> | undefined {
    if (!this.#isTried) return undefined;
    const since = this.#since;
    return since === undefined || this.#clock.now() - since < blipMs
      ? {}
      : { failing: { since, problem: this.#problem } };
  }

  #note(delivery: Delivery): void {
    this.#isTried = true;
    if (delivery.kind === 'delivered') {
      this.#failures = 0;
      this.#since = undefined;
      this.#nextAt = 0;
      return;
    }
    const now = this.#clock.now();
    const pause = backoffMs(this.#failures + 1, firstPauseMs, longestPauseMs);
    this.#failures += 1;
    this.#since ??= now;
    this.#problem = delivery.problem;
    this.#nextAt = now + Math.max(pause, delivery.retryAfterMs ?? 0);
  }
}
