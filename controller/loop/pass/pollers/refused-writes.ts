import type { RedisView } from '../../../../reconcilers/facts/observation.ts';

/**
 * What it takes to report a replica's refusals. Less is a person's mistake in redis-cli, or a client on its way to the
 * new primary. `rises` counts the probes that showed new refusals.
 */
const threshold = { refusals: 10, rises: 5, lastingMs: 20_000 } as const;
/** A report ends after this long (ms) without a refusal, or after twice the longest pause so far. */
const minQuietMs = 30_000;
/** Refusals that are further apart than this (ms) are unrelated. */
const maxPauseMs = 300_000;

interface Series {
  readonly since: number;
  lastAt: number;
  longestPauseMs: number;
  refusals: number;
  rises: number;
  isReported: boolean;
}

const seriesAt = (now: number, isReported: boolean): Series => ({
  since: now,
  lastAt: now,
  longestPauseMs: 0,
  refusals: 0,
  rises: 0,
  isReported,
});

/** Follows one node's count of READONLY errors, to tell whether a client keeps writing to it as a replica. */
export class RefusedWrites {
  #count: number | undefined;
  #series: Series | undefined;

  /** `reportedAt`: status has the finding from an earlier controller at this time (ms). */
  constructor(reportedAt?: number) {
    this.#series = reportedAt === undefined ? undefined : seriesAt(reportedAt, true);
  }

  /** Records a probe, and returns whether the refusals go on. */
  note(view: RedisView, now: number): boolean {
    if (this.#hasEnded(view, now)) this.#series = undefined;
    if (view.state === 'answers') {
      const count = view.readOnlyErrors ?? 0;
      const added = count - (this.#count ?? count);
      this.#count = count;
      if (added > 0 && view.role === 'replica') this.#add(added, now);
    }
    return this.#series?.isReported === true;
  }

  #hasEnded(view: RedisView, now: number): boolean {
    if (this.#series === undefined || (view.state === 'answers' && view.role === 'primary')) return true;
    const { isReported, lastAt, longestPauseMs } = this.#series;
    return now - lastAt > (isReported ? Math.max(minQuietMs, 2 * longestPauseMs) : maxPauseMs);
  }

  #add(refusals: number, now: number): void {
    this.#series ??= seriesAt(now, false);
    const series = this.#series;
    series.longestPauseMs = Math.min(maxPauseMs, Math.max(series.longestPauseMs, now - series.lastAt));
    series.lastAt = now;
    series.refusals += refusals;
    series.rises += 1;
    series.isReported ||=
      series.refusals >= threshold.refusals &&
      series.rises >= threshold.rises &&
      now - series.since >= threshold.lastingMs;
  }
}
