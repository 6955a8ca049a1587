import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Comparison, type EventName, type Outcome, problemsOf } from './verdict.ts';

const unharmed: Outcome = { died: 0, silent: 0, jobs: 100, lost: 0, repeated: 0, errors: 0 };

const row = (event: EventName, ours: Partial<Outcome>, theirs: Partial<Outcome> = {}): Comparison => ({
  name: 'RQ',
  event,
  understudy: { ...unharmed, ...ours },
  sentinel: { ...unharmed, ...theirs },
});

test('one more death, silent worker or lost job than with Sentinel fails the run', () => {
  assert.deepEqual(
    problemsOf([row('standbyStop', { died: 1, silent: 2, lost: 4 }, { silent: 1, lost: 3 })]),
    [
      'RQ, standbyStop: 1 workers died, and 0 with Sentinel',
      'RQ, standbyStop: 2 workers went silent, and 1 with Sentinel',
      'RQ, standbyStop: 4 jobs were lost, and 3 with Sentinel',
    ],
  );
});

test('as much harm as with Sentinel passes', () => {
  const harm = { died: 1, silent: 2, lost: 3 };
  assert.deepEqual(problemsOf([row('switchover', harm, harm), row('standbyKill', {}, harm)]), []);
});

test("Sentinel's harm of another kind, event or application excuses nothing", () => {
  const problems = problemsOf([
    row('controllerRestart', { lost: 1 }, { died: 5 }),
    row('switchover', {}, { lost: 50 }),
    { ...row('controllerRestart', {}, { lost: 50 }), name: 'Celery' },
  ]);
  assert.deepEqual(problems, ['RQ, controllerRestart: 1 jobs were lost, and 0 with Sentinel']);
});

test('errors and repeated jobs in an event do not fail the run', () => {
  assert.deepEqual(problemsOf([row('switchover', { errors: 9, repeated: 2 })]), []);
});

test('errors of an idle worker fail the run, even if it has them with Sentinel too', () => {
  assert.equal(problemsOf([row('idle', { errors: 42 }, { errors: 42 })]).length, 2);
});

test('an event in which a side accepted no job fails the run', () => {
  assert.deepEqual(problemsOf([row('switchover', {}, { jobs: 0 })]), [
    'RQ, switchover: no job was accepted with sentinel, so nothing was compared',
  ]);
});
