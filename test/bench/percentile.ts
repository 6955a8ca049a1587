export interface Percentiles {
  p50: number;
  /** The same as `worst` for fewer than 100 values. */
  p99: number;
  worst: number;
}

/**
 * The nearest-rank percentile: the smallest value that at least `percent` % of the values do not exceed, so always a
 * value that was measured; p99 of fewer than 100 values is the greatest. Throws without values.
 */
export function percentile(values: readonly number[], percent: number): number {
  const sorted = values.toSorted((a, b) => a - b);
  const value = sorted[Math.max(0, Math.ceil((percent / 100) * sorted.length) - 1)];
  if (value === undefined) throw new Error('no values to take a percentile of');
  return value;
}

/** Rounded to a hundredth. */
export function percentiles(values: readonly number[]): Percentiles {
  const at = (percent: number) => hundredths(percentile(values, percent));
  return { p50: at(50), p99: at(99), worst: at(100) };
}

export function hundredths(value: number): number {
  return Math.round(value * 100) / 100;
}
