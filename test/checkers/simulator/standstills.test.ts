import assert from 'node:assert/strict';
import { test } from 'node:test';
import { endProcess, startProcess } from '../../support/node/server.ts';
import { judgedStage } from './judged-stage.ts';

/** a has written for a minute, its Redis crashes with all of that on its disk, and b's loads its data for an hour. */
function ruleBrokenAfter(minutes: number, isReplica: boolean): string | undefined {
  const { stage, store, judge } = judgedStage({ names: ['a', 'b'], appendOnly: [], loadMs: 3_600_000 });
  const begun = stage.now;
  store.status = { currentPrimary: 'a' };
  const [a, b] = [stage.server('a'), stage.server('b')];
  if (isReplica) stage.follow(b, 'a');
  else endProcess(b, 'crashed', begun);
  for (let second = 1; second <= 60; second += 1) stage.settle(begun + second * 1000);
  for (const server of [a, b]) server.snapshot = server.data;
  for (const server of [a, b]) endProcess(server, 'crashed', stage.now);
  startProcess(b, stage.now);
  for (let minute = 0; minute < minutes; minute += 1) {
    stage.settle(stage.now + 60_000);
    judge.settled();
  }
  return judge.violation?.rule;
}

test('a primary may stay down while a replica that loads its data may hold more (seed 10031)', () => {
  assert.equal(ruleBrokenAfter(20, true), undefined);
});

test('a primary that has all on its disk is started again where the other node holds nothing', () => {
  assert.equal(ruleBrokenAfter(20, false), 'standstill');
});
