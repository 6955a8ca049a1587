import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runSeeds } from './run-seeds.ts';
import type { RunResult } from './simulation.ts';
import { Simulation } from './simulation.ts';
import { Summary } from './summary.ts';

const day = 24;

/** breaks.proof.ts hunts its mutants in the same seeds. */
const mostSeeds = 20;

test('twenty varied seeds of a day each: no rule broken, and all at rest once the faults stop', {
  skip: process.env.UNDERSTUDY_PROOF !== '1' && 'the soak runs it, with UNDERSTUDY_PROOF=1',
}, async () => {
  const results: RunResult[] = [];
  await runSeeds({ first: 1, count: mostSeeds, hours: day, placement: 'apart' }, (result) => {
    results.push(result);
    return undefined;
  });
  const failed = results.filter(({ verdict }) => verdict !== 'ok');
  assert.deepEqual(
    failed.map(({ seed, verdict, why, recent }) => ({ seed, verdict, why, recent })),
    [],
  );
  const summary = new Summary(day, 'apart');
  for (const result of results) summary.add(result);
  assert.deepEqual(summary.aboveCeiling, []);
  const sum = (figure: (result: RunResult) => number): number =>
    results.reduce((total, result) => total + figure(result), 0);
  assert.ok(sum(({ faults }) => faults) > 1_000, 'hardly anything befell them');
  assert.ok(sum(({ tally }) => tally.switchovers) > 20, 'hardly a switchover');
  assert.ok(sum(({ tally }) => tally.failovers) > 50, 'hardly a failover');
  assert.ok(sum(({ tally }) => tally.copies) > 20, 'hardly any diverged data');
  assert.ok(sum(({ tally }) => tally.retriedSaves) > 0, 'no failed save was retried');
  const promotions = sum(({ tally }) => tally.promotions);
  assert.ok(promotions > 100, 'hardly a promotion');
  // Controllers without a record ask more often: what an operator accepts is no decision of theirs to be judged.
  const accepted = sum(({ tally }) => tally.unjudged.accepted);
  assert.ok(accepted < 0.2 * promotions, 'an operator decides too much');
  const judged = sum(({ tally }) => tally.judgedPromotions);
  assert.ok(judged > 0.95 * (promotions - accepted), 'many promotions are not judged');
  assert.ok(
    sum(({ tally }) => tally.lossesJudged) > 0.8 * sum(({ tally }) => tally.lossesTold),
    'many losses are not',
  );
});

test('a seed is replayed to the letter, and another one is another story', async () => {
  const run = (seed: number): Promise<RunResult> => new Simulation({ seed, hours: 4, setup: 'varied' }).run();
  const first = await run(3);
  const again = await run(3);
  assert.deepEqual(again, first);
  assert.notEqual((await run(4)).hash, first.hash);
});
