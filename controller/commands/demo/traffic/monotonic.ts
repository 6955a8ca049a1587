/**
 * Returns CLOCK_MONOTONIC in ms. Linux counts it from boot, so it is comparable between processes, but not machines.
 */
export function monotonicMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}
