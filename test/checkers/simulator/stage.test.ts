import assert from 'node:assert/strict';
import { test } from 'node:test';
import { judgedStage } from './judged-stage.ts';

// The controller relies on this to preserve a replica whose primary it cannot reach.
test('a paused replica keeps its link, and applies no writes until the pause ends', () => {
  const { stage } = judgedStage({ names: ['a', 'b'], fullSyncMs: 0, isUnguarded: true });
  const replica = stage.server('b');
  const pass = (seconds: number): void => {
    for (let second = 0; second < seconds; second += 1) stage.settle(stage.now + 1_000);
  };
  stage.follow(replica, 'a');
  pass(5);
  const { offset } = replica.data;
  replica.pausedUntil = stage.now + 10_000;
  pass(9);
  assert.deepEqual([replica.link, replica.data.offset], ['up', offset]);
  pass(2);
  assert.ok(replica.data.offset > offset);
});
