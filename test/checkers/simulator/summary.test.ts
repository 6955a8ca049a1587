import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ceilingOf } from '../excuses/ceilings.ts';
import { Summary } from './summary.ts';
import { freshTally } from './tally.ts';

/** Seeds of a day each that break no rule, and are excused so often. */
function summaryOf(...counts: number[]): Summary {
  const summary = new Summary();
  const run = {
    verdict: 'ok',
    why: '',
    hash: '',
    hours: 24,
    faults: 1,
    passes: 1,
    convergedInMs: 0,
    recent: [],
  } as const;
  for (const [seed, count] of counts.entries())
    summary.add({ ...run, seed, tally: freshTally(), excuses: { 'slow-link': count } });
  return summary;
}

test('excuses are summed by ID, with their seeds', () => {
  const summary = summaryOf(1, 2);
  assert.deepEqual(summary.excuseFigures, {
    excuses: { 'slow-link': 3 },
    excusedSeeds: { 'slow-link': [0, 1] },
    aboveCeiling: [],
  });
  assert.match(summary.excuseLines.join(), /slow-link \(data loss\): 3 of at most \d+, seeds 0 1$/);
});

test('an excuse above its ceiling fails a run in which no seed failed', () => {
  const ceiling = ceilingOf('slow-link', 'simulator', 2);
  assert.equal(summaryOf(ceiling - 1, 1).worst, 'ok');
  const above = summaryOf(ceiling, 1);
  assert.deepEqual([above.worst, above.figures(1).ok], ['violation', false]);
});
