import assert from 'node:assert/strict';
import { test } from 'node:test';
import { processTimers } from '../../../../controller/adapters/time/process-timers.ts';
import { WorkQueue } from '../../../../controller/loop/pass/work-queue.ts';
import { ManualTimers } from './manual-timers.ts';

interface Bench {
  readonly queue: WorkQueue;
  readonly begun: string[];
  /** Lets the work under way on a key end. */
  finish(key: string): void;
  /** Resolves when so many pieces of work have begun. */
  started(count: number): Promise<void>;
}

function bench(): Bench {
  const begun: string[] = [];
  const ends = new Map<string, () => void>();
  const waits: { count: number; resolve: () => void }[] = [];
  const queue = new WorkQueue((key) => {
    begun.push(key);
    for (const wait of waits) if (begun.length >= wait.count) wait.resolve();
    return new Promise((resolve) => ends.set(key, resolve));
  }, processTimers);
  return {
    queue,
    begun,
    finish: (key) => ends.get(key)?.(),
    started: (count) =>
      new Promise((resolve) => (begun.length >= count ? resolve() : waits.push({ count, resolve }))),
  };
}

test('a key is worked on by one worker at a time, and once more when it was added meanwhile', async () => {
  const { queue, begun, finish, started } = bench();
  queue.add('a');
  await started(1);
  queue.add('a');
  queue.add('a');
  assert.deepEqual(begun, ['a']);
  finish('a');
  await started(2);
  finish('a');
  await queue.close();
  assert.deepEqual(begun, ['a', 'a']);
});

test('different keys do not wait for each other', async () => {
  const { queue, begun, finish, started } = bench();
  queue.add('a');
  queue.add('b');
  await started(2);
  assert.deepEqual(begun, ['a', 'b']);
  finish('a');
  finish('b');
  await queue.close();
});

test('of two appointments of one key the earlier counts, and work at once takes the place of both', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const { queue, begun, finish, started } = bench();
  queue.addAfter('a', 50);
  queue.addAfter('a', 5_000);
  t.mock.timers.tick(50);
  await started(1);
  finish('a');
  await new Promise((resolve) => setImmediate(resolve));
  queue.addAfter('a', 70);
  queue.add('a');
  await started(2);
  finish('a');
  t.mock.timers.tick(10_000);
  await queue.close();
  assert.deepEqual(begun, ['a', 'a']);
});

test('a closed queue ends what is under way and takes nothing more', async () => {
  const { queue, begun, finish, started } = bench();
  queue.add('a');
  await started(1);
  queue.add('a');
  const closed = queue.close();
  queue.add('b');
  queue.addAfter('c', 0);
  finish('a');
  await closed;
  assert.deepEqual(begun, ['a']);
});

/** A queue on a clock that the test moves, and the keys in the order of their work. */
function clocked() {
  const begun: string[] = [];
  const timers = new ManualTimers();
  const queue = new WorkQueue(async (key) => void begun.push(key), timers);
  const until = (time: number): Promise<string[]> => timers.moveTo(time).then(() => begun.splice(0));
  return { queue, until };
}

test('a key that has just failed goes before routine work, which waits no longer than it may', async () => {
  const { queue, until } = clocked();
  queue.addRoutine('routine', 10, 250);
  queue.addRoutine('failed', 10, 250);
  queue.addAfter('deadline', 10);
  queue.setFailing('failed', true);
  assert.deepEqual(await until(10), ['failed', 'deadline']);
  assert.deepEqual(await until(259), []);
  assert.deepEqual(await until(260), ['routine']);
});

test('routine work goes on soon after the failure is over', async () => {
  const { queue, until } = clocked();
  queue.setFailing('failed', true);
  queue.addRoutine('routine', 10, 1_000);
  assert.deepEqual(await until(10), []);
  assert.deepEqual(await until(110), []);
  queue.setFailing('failed', false);
  assert.deepEqual(await until(210), ['routine']);
});

test('an event starts a key at once, although its routine work is waiting', async () => {
  const { queue, until } = clocked();
  queue.setFailing('failed', true);
  queue.addRoutine('routine', 10, 250);
  assert.deepEqual(await until(10), []);
  queue.add('routine');
  assert.deepEqual(await until(10), ['routine']);
  assert.deepEqual(await until(260), []);
});

test('a failure that has ended, or has lasted for a second, delays nothing', async () => {
  const { queue, until } = clocked();
  queue.setFailing('lasting', true);
  await until(900);
  queue.setFailing('lasting', true);
  queue.setFailing('ended', true);
  queue.setFailing('ended', false);
  queue.setFailing('deleted', true);
  queue.forget('deleted');
  queue.addRoutine('routine', 100, 250);
  assert.deepEqual(await until(1_000), ['routine']);
});

/** A thousand keys that are added at once, and whose work ends when the test says so. */
function crowded() {
  const begun: string[] = [];
  const ends = new Map<string, () => void>();
  const timers = new ManualTimers();
  const queue = new WorkQueue((key) => {
    begun.push(key);
    return new Promise((resolve) => ends.set(key, resolve));
  }, timers);
  for (let index = 0; index < 1_000; index += 1) queue.add(`key-${index}`);
  const until = (time: number): Promise<string[]> => timers.moveTo(time).then(() => begun.splice(0));
  return { queue, until, ends };
}

test('of many keys that are due only a batch begins at once, and another key when one has ended', async () => {
  const { until, ends } = crowded();
  assert.equal((await until(0)).length, 16);
  ends.get('key-3')?.();
  assert.deepEqual(await until(0), ['key-16']);
});

test('work that waits for a dead node keeps no key from beginning', async () => {
  const { until } = crowded();
  const begun = [];
  for (let time = 0; time < 1_000; time += 5) begun.push(...(await until(time)));
  assert.deepEqual(
    begun,
    Array.from({ length: 1_000 }, (_, index) => `key-${index}`),
  );
});

test('a failing key begins before those that have waited longer, and only once', async () => {
  const { queue, until } = crowded();
  await until(0);
  queue.setFailing('key-900', true);
  queue.add('key-900');
  assert.deepEqual((await until(5)).slice(0, 2), ['key-900', 'key-16']);
  const later = [];
  for (let time = 10; time < 1_000; time += 5) later.push(...(await until(time)));
  assert.equal(later.length, 1_000 - 32);
  assert.ok(!later.includes('key-900'));
});

test('keys that wait for their turn never begin once they are forgotten, or the queue is closed', async () => {
  const { queue, until, ends } = crowded();
  await until(0);
  queue.forget('key-16');
  assert.equal((await until(5))[0], 'key-17');
  const closed = queue.close();
  for (const end of ends.values()) end();
  await closed;
  assert.deepEqual(await until(100), []);
});

test('failing keys leave every fourth turn to the probes of the others', async () => {
  const { queue, until } = crowded();
  await until(0);
  for (let index = 0; index < 100; index += 1) {
    queue.setFailing(`failed-${index}`, true);
    queue.add(`failed-${index}`);
  }
  assert.equal((await until(5)).filter((key) => key.startsWith('key')).length, 4);
});

test('keys that only wait share one rate of polls, and each keeps its deadline', async () => {
  const { queue, until } = clocked();
  const keys = Array.from({ length: 30 }, (_, index) => `key-${index}`);
  for (const key of keys) queue.addPoll(key, 100, 1_000);
  queue.addPoll('deadline', 100, 120);
  assert.deepEqual(await until(100), ['key-0', 'key-1']);
  assert.deepEqual(await until(120), ['deadline']);
  assert.equal((await until(1_000)).length, 28);
  for (const key of keys) queue.addRoutine(key, 1_000, 0);
  queue.addPoll('alone', 5, 1_000);
  assert.deepEqual(await until(1_005), ['alone']);
});

test('a late turn begins less work, so that work does not pile up on a busy processor', async () => {
  const { until } = crowded();
  await until(0);
  assert.equal((await until(20)).length, 4);
  assert.equal((await until(520)).length, 1);
  assert.equal((await until(525)).length, 16);
});
