import { setTimeout as delay } from 'node:timers/promises';
import type { Absence } from '../../../reconcilers/facts/time/observed-time.ts';
import type { Clock } from '../../ports/clock.ts';
import { onBeat } from './shared-beat.ts';

/** A smaller step (ms) of the wall clock against this clock is ignored, so that times in messages stay the same. */
const minStepMs = 500;

/** Creates a clock that starts at the wall time and never jumps. It also reports clock steps and stalls (absences). */
export function monotonicClock(): Clock {
  const offset = Date.now() - performance.now();
  let log: AbsenceLog | undefined;
  let aheadMs = 0;
  return {
    wallAheadMs: () => {
      const [before, wall, after] = [performance.now(), Date.now(), performance.now()];
      // The process may have been paused between the readings, so the step is only known to lie in this range.
      const [min, max] = [wall - offset - after, wall - offset - before];
      const isWithin = (ms: number): boolean => min - minStepMs < ms && ms < max + minStepMs;
      if (!isWithin(aheadMs)) aheadMs = isWithin(0) ? 0 : Math.round(max);
      return aheadMs;
    },
    now: () => offset + performance.now(),
    sleep: (milliseconds) => delay(milliseconds),
    absences: () => {
      log ??= startAbsenceLog(offset);
      return log.tick(offset + performance.now());
    },
  };
}

/** Starts recording stalls. A clock has no `close`, so the timer stops once its log has been garbage-collected. */
function startAbsenceLog(offset: number): AbsenceLog {
  const log = new WeakRef(new AbsenceLog(offset + performance.now()));
  const stop = onBeat(tickMs, () => {
    if (log.deref()?.tick(offset + performance.now()) === undefined) stop();
  });
  // A new WeakRef keeps its target until the current job ends.
  return log.deref() as AbsenceLog;
}

/** How often (ms) the process notes that it runs. */
const tickMs = 250;
/** A longer gap (ms) between two ticks is an absence. A shorter one is ordinary load. */
const maxGapMs = 750;
/**
 * Older absences are forgotten and count as running time, so waits still end in a controller that stalls constantly.
 */
const maxAbsences = 32;

/** The times in which this process did not run, found by the gaps between its ticks. */
class AbsenceLog {
  #tickedAt: number;
  #absences: readonly Absence[] = [];

  constructor(now: number) {
    this.#tickedAt = now;
  }

  /** Returns the absences so far, oldest first. Every reader ticks, since it may run before the overdue timer does. */
  tick(now: number): readonly Absence[] {
    if (now - this.#tickedAt > maxGapMs)
      this.#absences = [...this.#absences, { from: this.#tickedAt, to: now }].slice(-maxAbsences);
    this.#tickedAt = now;
    return this.#absences;
  }
}
