import type { Absence } from '../../reconcilers/facts/time/watched-time.ts';

/** The loop's clock. It never jumps, so a wrong wall clock cannot affect decisions. */
export interface Clock {
  /** Milliseconds since the Unix epoch: read once at the start, then counted by a monotonic clock. */
  now(): number;
  sleep(milliseconds: number): Promise<void>;
  /** The latest times in which this process did not run, oldest first. Absent: it always runs. */
  absences?(): readonly Absence[];
}

/** The timers that wake the loop. A simulation replaces them to run through days in seconds. */
export interface Timers {
  /** Milliseconds of a clock that never jumps; only differences mean something. */
  now(): number;
  /** Calls once after a delay. Gives the function that cancels the call. */
  after(milliseconds: number, call: () => void): () => void;
}
