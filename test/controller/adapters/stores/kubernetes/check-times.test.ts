import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { ControllerEvent } from '../../../../../controller/loop/pass/controller.ts';
import {
  CheckTimes,
  checkPeriodMs,
  refreshPauseMs,
} from '../../../../../controller/serve/kubernetes/check-times.ts';
import { type Outcome, unknown } from '../../../../../reconcilers/action.ts';

const start = Date.parse('2030-01-01T00:00:00Z');

/** Its store never keeps the time, like a server with an old CRD. */
function stage(context: TestContext, lastCheck?: number) {
  context.mock.timers.enable({ apis: ['Date', 'setTimeout'], now: start });
  const state = { leftMs: 15_000, outcome: { kind: 'done' } as Outcome };
  const refreshed: string[] = [];
  const refreshCheck = async (key: string): Promise<Outcome> => {
    refreshed.push(key);
    return state.outcome;
  };
  const times = new CheckTimes(
    { lastCheckOf: () => lastCheck, refreshCheck },
    { leftMs: () => state.leftMs },
  );
  const pass = (key: string, epoch = 1): void =>
    times.note({
      ...{ kind: 'decided', key },
      ...{ situation: { status: { epoch: 1 } }, decision: { status: { epoch } } },
    } as ControllerEvent);
  const wait = async (ms: number): Promise<void> => {
    await new Promise(setImmediate);
    context.mock.timers.tick(ms);
    await new Promise(setImmediate);
  };
  return { state, refreshed, pass, wait };
}

test('the time is refreshed when it is five minutes old, and only after a pass', async (context) => {
  const { refreshed, pass, wait } = stage(context, start);
  await wait(checkPeriodMs - 1);
  pass('a');
  await wait(checkPeriodMs);
  assert.deepEqual(refreshed, []);
  pass('a');
  assert.deepEqual(refreshed, ['a']);
});

test('a CRD that drops the time gets no more writes than any other, and a failed one is tried sooner', async (context) => {
  const { state, refreshed, pass, wait } = stage(context);
  const tenMinutes = async (): Promise<number> => {
    for (let second = 0; second < 600; second += 5) {
      pass('a');
      await wait(5_000);
    }
    return refreshed.splice(0).length;
  };
  assert.equal(await tenMinutes(), 2);
  state.outcome = unknown('timed out');
  assert.equal(await tenMinutes(), 20);
});

test('many groups take turns, and one whose status is about to change loses its turn', async (context) => {
  const { refreshed, pass, wait } = stage(context);
  for (const key of ['a', 'b', 'c', 'd']) pass(key);
  pass('b', 2);
  assert.deepEqual(refreshed, ['a']);
  await wait(refreshPauseMs);
  assert.deepEqual(refreshed, ['a', 'c']);
  await wait(refreshPauseMs);
  assert.deepEqual(refreshed, ['a', 'c', 'd']);
});

test('a leader whose lease is ending refreshes nothing', async (context) => {
  const { state, refreshed, pass, wait } = stage(context);
  state.leftMs = 1_000;
  pass('a');
  await wait(refreshPauseMs);
  assert.deepEqual(refreshed, []);
});
