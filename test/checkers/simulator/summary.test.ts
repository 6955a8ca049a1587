import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ceilingOf } from '../excuses/ceilings.ts';
import { measured } from '../excuses/measured.ts';
import type { Placement } from './setting.ts';
import type { Setup } from './setups.ts';
import { Summary } from './summary.ts';
import { freshTally } from './tally.ts';

/** Seeds of a day each that break no rule, and are excused so often. */
function summaryOf(
  counts: readonly number[],
  first = 0,
  placement?: Placement,
  setup: Setup = 'varied',
): Summary {
  const summary = new Summary(24, placement);
  const run = {
    setup,
    verdict: 'ok',
    costs: { 'slow-link': 7 },
    why: '',
    hash: '',
    hours: 24.5,
    faults: 1,
    passes: 1,
    convergedInMs: 0,
    recent: [],
  } as const;
  for (const [index, count] of counts.entries())
    summary.add({ ...run, seed: first + index, tally: freshTally(), excuses: { 'slow-link': count } });
  return summary;
}

test('excuses are summed by ID, with their seeds', () => {
  const summary = summaryOf([1, 2]);
  assert.deepEqual(summary.excuseFigures, {
    excuses: { 'slow-link': 3 },
    incidents: { 'slow-link': { count: 3, cluster: 2 } },
    excusedSeeds: { 'slow-link': [0, 1] },
    aboveCeiling: [],
  });
  assert.match(
    summary.excuseLines.join(),
    /slow-link \(Replication is asynchronous\): 3 of at most \d+, seeds 0 1$/,
  );
});

test('an excuse above its ceiling fails a run in which no seed failed', () => {
  const ceiling = ceilingOf('slow-link', { kind: 'simulator', length: 2, hasOtherSeeds: true });
  assert.equal(summaryOf([ceiling - 1, 1]).worst, 'ok');
  const above = summaryOf([ceiling, 1]);
  assert.deepEqual([above.worst, above.figures(1).ok], ['violation', false]);
});

test('the shipped set-ups have no ceiling, and their excuses are listed apart', () => {
  const summary = summaryOf([1_000, 1], 5, undefined, 'pods');
  assert.equal(summary.worst, 'ok');
  assert.deepEqual(summary.setupFigures, {
    shippedExcuses: { 'slow-link': { count: 1_001, highestCostMs: 7, seeds: [5, 6] } },
    setups: { 5: 'pods', 6: 'pods' },
  });
});

for (const placement of [undefined, 'nodes'] as const)
  test(`the measured seeds have a lower ceiling than others, with placement ${placement ?? 'by seed'}`, () => {
    const kind = placement ?? 'simulator';
    const { length } = measured[kind];
    const counts = new Array<number>(length).fill(0).with(0, ceilingOf('slow-link', { kind, length }) + 1);
    assert.equal(summaryOf(counts, 1, placement).worst, 'violation');
    assert.equal(summaryOf(counts, 1_000, placement).worst, 'ok');
  });
