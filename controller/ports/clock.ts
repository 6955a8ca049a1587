import type { Absence } from '../../reconcilers/facts/time/observed-time.ts';

/** The loop's clock. It never steps, so a wrong wall clock changes no lease or timeout. */
export interface Clock {
  /** Milliseconds since the Unix epoch: read once at the start, then counted by a monotonic clock. */
  now(): number;
  sleep(milliseconds: number): Promise<void>;
  /**
   * How far (ms) the wall clock is ahead of `now`. It changes only when the wall clock steps. Absent: it never does.
   */
  wallAheadMs?(): number;
  /** Returns the recent periods in which this process was frozen, oldest first. Without this method, it never is. */
  absences?(): readonly Absence[];
}

export const wallNow = (clock: Pick<Clock, 'now' | 'wallAheadMs'>): number =>
  clock.now() + (clock.wallAheadMs?.() ?? 0);

/** The timers that wake the loop. A simulation replaces them to run through days in seconds. */
export interface Timers {
  /** Milliseconds of a clock that never jumps; only differences mean something. */
  now(): number;
  /** Calls once after a delay. Gives the function that cancels the call. */
  after(milliseconds: number, call: () => void): () => void;
}
