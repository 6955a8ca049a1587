import type { TestContext } from 'node:test';
import { mapStrings } from '../../crd/mask.ts';

export const yearMs = 365 * 86_400_000;

/** Returns a function that sets how far (ms) `Date.now` is ahead for the rest of the test. Other clocks go on as before. */
export function wrongWallClock(t: TestContext): (errorMs: number) => void {
  const rightTime = Date.now;
  let error = 0;
  t.mock.method(Date, 'now', () => rightTime() + error);
  return (errorMs) => {
    error = errorMs;
  };
}

/** A copy in which every field that is a time reads as a clock with this error (ms) would have written it. */
export const withShiftedTimes = <T>(value: T, errorMs: number): T =>
  mapStrings(value, (text) =>
    /^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(text) ? new Date(Date.parse(text) + errorMs).toISOString() : text,
  );
