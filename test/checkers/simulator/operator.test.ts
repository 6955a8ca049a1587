import assert from 'node:assert/strict';
import { test } from 'node:test';
import { judgedStage } from './judged-stage.ts';
import { answerQuestions } from './operator.ts';

test('the simulated operator runs a command that status prints, also where another node holds more (seed 3271)', () => {
  const { stage, store, judge } = judgedStage({ names: ['a', 'b', 'c'] });
  stage.follow(stage.server('c'), 'b');
  stage.settle(stage.now + 60_000);
  assert.ok(stage.server('a').data.offset > 0);
  const lastTransitionTime = '2026-01-01T00:00:00Z';
  const asks = (message: string) => {
    const condition = { type: 'Ready', status: 'False', reason: 'NoEligibleCandidate', message } as const;
    store.status = { epoch: 7, conditions: [{ ...condition, observedGeneration: 1, lastTransitionTime }] };
  };
  asks(
    'c lost contact with a. Start a. To give those writes up and continue with c, run: understudy accept-data-of c',
  );
  assert.equal(answerQuestions(stage, store, judge, { isCareful: true }), 'c@7');
  store.annotate({});
  stage.settle(stage.now + 600_000);
  assert.equal(answerQuestions(stage, store, judge, { isCareful: true }), undefined);
  assert.equal(answerQuestions(stage, store, judge), 'c@7');
  asks('nothing to answer');
  assert.equal(answerQuestions(stage, store, judge), undefined);
});
