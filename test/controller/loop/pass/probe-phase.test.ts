import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  batchedPhase,
  maxYieldMs,
  periodOf,
  phaseOf,
  untilPhase,
} from '../../../../controller/loop/pass/probe-phase.ts';

const keys = Array.from({ length: 1_000 }, (_, index) => `production/group-${index}`);

test('a thousand groups are spread over the second: no tenth of it has much more than its share', () => {
  const tenths = Array.from({ length: 10 }, () => 0);
  for (const key of keys) {
    const tenth = Math.floor(phaseOf(key) * 10);
    tenths[tenth] = (tenths[tenth] ?? 0) + 1;
  }
  assert.ok(Math.max(...tenths) <= 140 && Math.min(...tenths) >= 60, tenths.join(' '));
});

test('the phase of a key is always the same and lies in the period', () => {
  for (const key of keys) {
    const phase = phaseOf(key);
    assert.equal(phaseOf(key), phase);
    assert.ok(phase >= 0 && phase < 1);
  }
});

test('the next probe is at the phase, and never more than a little over a period away', () => {
  for (let now = 12_345; now < 14_345; now += 7) {
    const ahead = untilPhase(0.3, 1_000, now);
    const miss = Math.abs(((now + ahead) % 1_000) - 300);
    assert.ok(ahead > 100 && ahead <= 1_100 && miss < 1e-6, `${now}: ${ahead}`);
  }
});

test('a timer that came too early leads to no second probe', () => {
  assert.equal(Math.round(untilPhase(0.3, 1_000, 5_299.4)), 1_001);
});

test('up to 500 groups are each probed in every period; of more, each up to half as often', () => {
  const periods = [1, 500, 750, 1_000, 5_000].map((groups) => periodOf(groups, 1_000));
  assert.deepEqual(periods, [1_000, 1_000, 1_500, 2_000, 2_000]);
});

test('many groups are probed in small batches, and a few keep their own phases', () => {
  const batches = [...Map.groupBy(keys, (key) => batchedPhase(phaseOf(key), keys.length)).values()];
  assert.equal(batches.length, 100);
  assert.ok(batches.every(({ length }) => length <= 25));
  assert.equal(batchedPhase(0.37, 3), 0.37);
});

test('routine probes wait for failures only among many groups, and for at most one interval', () => {
  const waits = [1, 10, 100, 500, 5_000].map((groups) => maxYieldMs(groups, 1_000));
  assert.deepEqual(waits, [0, 0, 100, 500, 1_000]);
  assert.deepEqual([maxYieldMs(1_000, 100), maxYieldMs(1_000, 5_000)], [100, 1_000]);
});

test('a hundred groups wake the processor twice in a period', () => {
  assert.equal(new Set(keys.slice(0, 100).map((key) => batchedPhase(phaseOf(key), 100))).size, 2);
});
