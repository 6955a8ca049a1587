/**
 * Aligns periodic timers to multiples of their period (beats), since waking the process costs more than a
 * routine check.
 */

/** Node's timers may fire this much (ms) early. */
const earlyMs = 2;

/** The time (ms) until the next multiple of the period. */
export const untilBeat = (periodMs: number): number =>
  periodMs + earlyMs - ((Math.floor(performance.now()) + earlyMs) % periodMs);

/** Calls `check` once in each period, until the returned function is called. It does not keep the process alive. */
export function onBeat(periodMs: number, check: () => void): () => void {
  const arm = (): NodeJS.Timeout =>
    setTimeout(() => {
      timer = arm();
      check();
    }, untilBeat(periodMs)).unref();
  let timer = arm();
  return () => clearTimeout(timer);
}
