import assert from 'node:assert/strict';
import { test } from 'node:test';
import { endProcess, startProcess } from '../../support/node/server.ts';
import { judgedStage } from './judged-stage.ts';

/** b has replaced a, which restarts as a primary. No controller demotes it for so long. */
function afterRestart(seconds: number, { isReachable }: { isReachable: boolean }): unknown {
  const { stage, store, judge } = judgedStage({ names: ['a', 'b'], loadMs: 0 });
  const [a, b] = [stage.server('a'), stage.server('b')];
  stage.follow(b, 'a');
  endProcess(a, 'crashed', stage.now);
  stage.raise(b, 'controller');
  store.status = { currentPrimary: 'b' };
  stage.settle(stage.now + 1_000);
  judge.settled();
  stage.cut('@1', 'a', !isReachable);
  startProcess(a, stage.now);
  for (let second = 0; second < seconds; second += 1) stage.settle(stage.now + 1_000);
  return judge.violation?.rule ?? judge.ledger.counts;
}

test('a restarted primary is excused once, for the time that its demotion takes', () => {
  assert.deepEqual(afterRestart(5, { isReachable: true }), { 'restarted-primary': 1 });
});

test('a restarted primary that the controller reaches must not go on accepting writes', () => {
  assert.equal(afterRestart(15, { isReachable: true }), 'overlap');
});

test('a restarted primary that no controller reaches is counted under a limit of its own', () => {
  assert.deepEqual(afterRestart(60, { isReachable: false }), {
    'restarted-primary': 1,
    'second-primary-out-of-reach': 1,
  });
});
