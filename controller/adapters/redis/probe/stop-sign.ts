import { type InfoFields, partOf } from './info.ts';

/** How long (ms) a rise of the error count is remembered, since two probes may fall between two errors of the hook. */
const riseValidMs = 2_000;

/**
 * Detects that a pod's stop hook is running, on a Redis 8 that is out of memory and so refuses the hook's SUBSCRIBE. The
 * hook then keeps causing the error UNDERSTUDYSTOPPING. Its count in INFO must be rising, since a count outlives the hook.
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
