import assert from 'node:assert/strict';
import { test } from 'node:test';
import { endProcess, startProcess } from '../../support/node/server.ts';
import { judgedStage } from './judged-stage.ts';

interface Restart {
  readonly isReachable: boolean;
  readonly hook?: 'sees b' | 'misses b' | 'is unguarded' | 'fails';
}

/** b has replaced a, which restarts as a primary. No controller demotes it for so long. */
function afterRestart(seconds: number, { isReachable, hook }: Restart): unknown {
  const hooked = hook === undefined ? [] : ['a'];
  const { stage, store, judge } = judgedStage({ names: ['a', 'b'], loadMs: 0, hooked });
  const [a, b] = [stage.server('a'), stage.server('b')];
  if (hook !== undefined && hook !== 'is unguarded') a.savedGuard = { isOn: true, admitted: [] };
  stage.follow(b, 'a');
  endProcess(a, 'crashed', stage.now);
  stage.raise(b, 'controller');
  store.status = { currentPrimary: 'b' };
  stage.settle(stage.now + 1_000);
  judge.settled();
  stage.cut('@1', 'a', !isReachable);
  stage.cut('a', 'b', hook === 'misses b');
  startProcess(a, stage.now);
  if (hook === 'fails') a.config = { ...a.savedConfig };
  judge.settled();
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

for (const [hook, expected] of [
  ['sees b', {}],
  ['misses b', { 'opened-after-start': 1 }],
  ['is unguarded', { 'unguarded-start': 1 }],
] as const)
  test(`a restarted primary whose start hook ${hook} is not counted with those that have none`, () => {
    assert.deepEqual(afterRestart(8, { isReachable: false, hook }), expected);
  });

test('nothing excuses a primary that starts open despite its start hook', () => {
  assert.equal(afterRestart(1, { isReachable: false, hook: 'fails' }), 'overlap');
});
