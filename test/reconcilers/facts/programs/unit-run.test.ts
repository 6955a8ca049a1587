import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { UnitView } from '../../../../reconcilers/facts/observation.ts';
import {
  isCrashLoop,
  provedAt,
  runAfter,
  runAfterStart,
  runWhileKeptDown,
  type UnitRun,
} from '../../../../reconcilers/facts/programs/unit-run.ts';

const running: UnitView = {
  name: 'bot.service',
  state: 'running',
  result: 'success',
  restarts: 0,
  enabledAtBoot: false,
  restartsItself: true,
};
const waiting: UnitView = { ...running, state: 'starting', result: 'exit-code' };

/** Probes, once a second, a program that exits after `lifeMs` and is restarted 10 s later. */
function observe(lifeMs: number, forMs: number): UnitRun {
  let run = runAfterStart(undefined, 0);
  const cycleMs = lifeMs + 10_000;
  for (let now = 0; now <= forMs; now += 1000) {
    const restarts = Math.floor(now / cycleMs);
    const unit = now % cycleMs < lifeMs ? running : waiting;
    run = runAfter(run, { ...unit, restarts }, now);
  }
  return run;
}

for (const seconds of [1, 15, 40, 120, 600])
  test(`a program that ends ${seconds} s after each start is in a crash loop`, () => {
    assert.equal(isCrashLoop(observe(seconds * 1000, 4 * (seconds + 10) * 1000)), true);
  });

test('one that crashes once in some hours is not', () => {
  const hours = 3 * 3_600_000;
  assert.equal(isCrashLoop(observe(hours, 5 * hours)), false);
});

test('a crash loop is over when the program has outlived its last crash', () => {
  const looping = observe(15_000, 100_000);
  const { restarts } = { restarts: looping.ends };
  let run = looping;
  for (let now = 101_000; now <= 130_000; now += 1000) run = runAfter(run, { ...running, restarts }, now);
  assert.equal(isCrashLoop(run), false);
});

test('a planned change waits until a program has lived for longer than before its last crash', () => {
  const first = runAfter(runAfterStart(undefined, 0), running, 1000);
  assert.equal(provedAt(first, running, 20), 20_000);
  const crashed = runAfter(first, waiting, 40_000);
  const again = runAfterStart(crashed, 100_000);
  assert.equal(provedAt(again, running, 20), 150_000);
  assert.equal(provedAt(again, { ...running, notifiesReady: true }, 20), 0);
});

const trialAfter = (run: UnitRun): number => provedAt(runAfterStart(run, 1e8), running, 20) - 1e8;
const begun = runAfter(runAfterStart(undefined, 0), running, 1000);

test('a crash at an age that no trial reaches does not prolong the next one', () => {
  assert.equal(trialAfter(runAfter(begun, waiting, 110_000)), 120_000);
  assert.equal(trialAfter(runAfter(begun, waiting, 600_000)), 20_000);
});

test('a crash that the program has since outlived does not prolong a trial', () => {
  let run = runAfter(begun, waiting, 100_000);
  for (const now of [101_000, 300_000]) run = runAfter(run, { ...running, restarts: 1 }, now);
  assert.equal(trialAfter(run), 20_000);
});

test('an error exit of a program that is meant to be down does not prolong a trial', () => {
  const failed = { ...waiting, state: 'failed' } as const;
  assert.equal(trialAfter(runWhileKeptDown(begun, failed, 100_000)), 20_000);
});

test('a probe just between the count of a restart and that restart does not end a crash loop', () => {
  const looping = runAfter({ ends: 3, crashes: 3, upSince: 0 }, { ...waiting, restarts: 4 }, 1000);
  assert.equal(isCrashLoop(runAfter(looping, { ...running, restarts: 4 }, 2000)), true);
  assert.equal(isCrashLoop(runAfter(looping, { ...running, restarts: 0 }, 2000)), false);
});
