/** Exponential backoff: `firstMs` after one failure, doubling with each further one, up to `maxMs`. */
export const backoffMs = (failures: number, firstMs: number, maxMs: number): number =>
  Math.min(firstMs * 2 ** (failures - 1), maxMs);

/** The number of consecutive attempts without lasting success, and the time (ms) of the latest. */
export interface Attempts {
  readonly count: number;
  readonly at: number;
}

/** When (ms) the next attempt is due. The backoff grows from a second to a minute. */
export const backoffEnd = ({ at, count }: Attempts): number => at + backoffMs(count, 1000, 60_000);

export const backoffLeftMs = (last: Attempts | undefined, now: number): number =>
  last === undefined ? 0 : Math.max(0, backoffEnd(last) - now);
