import { type InfoFields, partOf } from './info.ts';

/** How long (ms) a rise counts. The hook repeats its error several times a second, but two probes can be closer. */
const riseValidMs = 2_000;

/**
 * Detects the stop hook on a Redis 8 that is out of memory, and so refuses its SUBSCRIBE. The hook then keeps causing the
 * error UNDERSTUDYSTOPPING, which INFO counts. Only a rising count is the sign, since a count outlives the hook.
 */
export class StopSign {
  #count: number | undefined;
  #roseAt = Number.NEGATIVE_INFINITY;

  isShownIn(info: InfoFields): boolean {
    const count = Number(partOf(info.get('errorstat_UNDERSTUDYSTOPPING') ?? '', 'count') ?? 0);
    if (count > (this.#count ?? count)) this.#roseAt = performance.now();
    // A restart ends the sign at once.
    else if (count === 0) this.#roseAt = Number.NEGATIVE_INFINITY;
    this.#count = count;
    return performance.now() - this.#roseAt < riseValidMs;
  }
}
