import type { Lifetime } from '../../../controller/loop/pass/pollers/jobs.ts';
import type { Clock } from '../../../controller/ports/clock.ts';

/** The lifetime of a group that is never released, for a test that makes its own passes. */
export const endless = (clock: Pick<Clock, 'now'> & Partial<Clock> = { now: Date.now }): Lifetime => ({
  clock: { sleep: async () => undefined, ...clock },
  signal: new AbortController().signal,
  wake: () => undefined,
});
