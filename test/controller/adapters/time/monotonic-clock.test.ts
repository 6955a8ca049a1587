import assert from 'node:assert/strict';
import { test } from 'node:test';
import { monotonicClock } from '../../../../controller/adapters/time/monotonic-clock.ts';

test('the clock reports steps of the wall clock, does not follow them, and ignores jitter', (t) => {
  let [elapsed, errorMs] = [0, 0];
  t.mock.method(performance, 'now', () => elapsed);
  t.mock.method(Date, 'now', () => 1_000_000 + elapsed + errorMs);
  const clock = monotonicClock();
  const readings = [3, 60_000, 60_002, -60_000, 2].map((error) => {
    [elapsed, errorMs] = [elapsed + 1_000, error];
    return [clock.now() - elapsed, clock.wallAheadMs?.()];
  });
  assert.deepEqual(
    readings,
    [0, 60_000, 60_000, -60_000, 0].map((ahead) => [1_000_000, ahead]),
  );
});
