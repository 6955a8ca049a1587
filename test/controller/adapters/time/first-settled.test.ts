import assert from 'node:assert/strict';
import { test } from 'node:test';
import { queryObjects } from 'node:v8';
import { firstSettled } from '../../../../controller/adapters/time/first-settled.ts';

test('the first promise to settle decides, with its value or its error', async () => {
  const [slow, quick] = [Promise.withResolvers<string>(), Promise.withResolvers<string>()];
  const first = firstSettled([slow.promise, quick.promise]);
  quick.resolve('quick');
  slow.reject(new Error('slow'));
  assert.equal(await first, 'quick');
  await assert.rejects(firstSettled([slow.promise, quick.promise]), /slow/);
});

test('a promise wakes all who wait for it, and those who come later', async () => {
  const { promise: ended, resolve } = Promise.withResolvers<string>();
  const wait = () => firstSettled([new Promise<string>(() => undefined), ended]);
  const early = [wait(), wait()];
  resolve('ended');
  assert.deepEqual(await Promise.all(early), ['ended', 'ended']);
  assert.equal(await wait(), 'ended');
});

test('a promise that stays pending keeps nothing of the races that it has lost', async () => {
  class Result {}
  const { promise: ended, resolve } = Promise.withResolvers<void>();
  for (let race = 0; race < 100; race += 1) await firstSettled([Promise.resolve(new Result()), ended]);
  assert.ok(queryObjects(Result, { format: 'count' }) <= 1);
  resolve();
});
