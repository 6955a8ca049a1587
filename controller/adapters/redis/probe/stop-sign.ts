import { type InfoFields, partOf } from './info.ts';

/** How long (ms) a rise of the error count is remembered, since two probes may fall between two errors of the hook. */
const riseValidMs = 2_000;

/**
 * A pod's stop hook announces that Redis is about to stop with a SUBSCRIBE, which a Redis 8 refuses when out of memory.
 * The hook then keeps causing the error UNDERSTUDYSTOPPING. Only a rising count in INFO shows that the hook still runs.
 */
export class StopSign {
  #count: number | undefined;
  #roseAt = Number.NEGATIVE_INFINITY;

  isShownIn(info: InfoFields): boolean {
    const count = Number(partOf(info.get('errorstat_UNDERSTUDYSTOPPING') ?? '', 'count') ?? 0);
    if (count > (this.#count ?? count)) this.#roseAt = performance.now();
    // Redis has restarted, so it is no longer stopping.
    else if (count === 0) this.#roseAt = Number.NEGATIVE_INFINITY;
    this.#count = count;
    return performance.now() - this.#roseAt < riseValidMs;
  }
}
