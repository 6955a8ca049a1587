import os from 'node:os';

/** How long (ms) this controller is still certain to be the only one that acts. At 0 it may not act at all. */
export interface Leadership {
  leftMs(): number;
}

/** A write to the store takes effect within this time (ms), or never. */
export const writeMs = 5_000;

/**
 * Elapsed time, by whichever clock shows more: the monotonic clock stands still while a machine sleeps, and the time
 * since boot is coarse. Neither follows a step of the wall clock.
 */
export class Stopwatch {
  readonly #monotonic = performance.now();
  readonly #uptimeSeconds = os.uptime();

  get elapsedMs(): number {
    return Math.max(performance.now() - this.#monotonic, (os.uptime() - this.#uptimeSeconds) * 1000);
  }
}
