import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import type { RedisPair } from '../support/redis/redis-pair.ts';
import { runInTurn } from './bench-run.ts';
import type { HandoverContender } from './contender.ts';
import { Contest, own } from './contest.ts';
import { resultTable } from './result-table.ts';

type Step = keyof Omit<HandoverContender, 'discovery'>;
type Fault = (step: Step, run: number) => Promise<void> | undefined;

const none: Fault = () => undefined;
const refusal = (): Promise<void> => Promise.reject(new Error('refused\nwith a long log'));

/** Three runs of each. The clock jumps whenever nothing else is left to do. */
async function play(t: TestContext, faults: Readonly<Record<string, Fault>>) {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const contest = new Contest(() => undefined);
  let runningPairs = 0;
  const startPair = async () => {
    runningPairs += 1;
    const stop = async () => {
      runningPairs -= 1;
    };
    return { stop } as RedisPair;
  };
  const contenders = Object.entries(faults).map(([name, fault]) => {
    let runs = 0;
    const make = (): HandoverContender => {
      runs += 1;
      const step = (which: Step) => async () => fault(which, runs);
      return { setUp: step('setUp'), handOver: step('handOver'), tearDown: step('tearDown') };
    };
    return [name, make] as const;
  });
  const result = runInTurn(
    { runs: 3, contest, contenders: Object.fromEntries(contenders) },
    { startPair, measure: ({ contender }) => contender.handOver().then(() => 'moved') },
    (measures) => ({ moves: measures.length }),
  );
  while ((await Promise.race([result, turn()])) === undefined) t.mock.timers.runAll();
  assert.equal(runningPairs, 0);
  return { contest, summaries: await result };
}

test('a reference that hangs once loses that run only, and does not fail the benchmark', async (t) => {
  const { contest, summaries } = await play(t, {
    reference: (step, run) => (step === 'handOver' && run === 2 ? new Promise(() => undefined) : undefined),
    [own]: none,
  });
  assert.deepEqual(summaries, { reference: { moves: 2, failedRuns: 1 }, [own]: { moves: 3, failedRuns: 0 } });
  assert.deepEqual(contest.failures, [{ contender: 'reference', problem: 'timed out after 300 s' }]);
  assert.equal(contest.hasOwnFailure, false);
});

test('a contender that never starts has a row without figures', async (t) => {
  const { summaries } = await play(t, {
    reference: (step) => (step === 'setUp' ? refusal() : undefined),
    [own]: none,
  });
  assert.deepEqual(summaries.reference, { failedRuns: 3 });
  assert.match(resultTable({ contenders: summaries }), /failedRuns.*reference +│ 3 +│ +│/s);
});

for (const failing of ['setUp', 'handOver', 'tearDown'] as const)
  test(`a failure of Understudy in ${failing} fails the benchmark, after the other runs`, async (t) => {
    const { contest, summaries } = await play(t, {
      [own]: (step, run) => (step === failing && run === 1 ? refusal() : undefined),
      reference: none,
    });
    assert.deepEqual(contest.failures, [{ contender: own, problem: 'refused' }]);
    assert.equal(contest.hasOwnFailure, true);
    assert.deepEqual(summaries.reference, { moves: 3, failedRuns: 0 });
  });
