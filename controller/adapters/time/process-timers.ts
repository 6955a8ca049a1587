import type { Timers } from '../../ports/clock.ts';

/** The timers of this process. */
export const processTimers: Timers = {
  now: () => performance.now(),
  after: (milliseconds, call) => {
    const timer = setTimeout(call, milliseconds);
    return () => clearTimeout(timer);
  },
};
