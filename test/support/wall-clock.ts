import type { TestContext } from 'node:test';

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
