import assert from 'node:assert/strict';
import { test } from 'node:test';
import { WorkQueue } from '../../../controller/loop/work-queue.ts';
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
  });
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

test('a key that has just failed goes before routine work, which waits only once', async () => {
  const { queue, until } = clocked();
  queue.addRoutine('routine', 10, 250);
  queue.addRoutine('failed', 10, 250);
  queue.addAfter('deadline', 10);
  queue.setFailing('failed', true);
  assert.deepEqual(await until(10), ['failed', 'deadline']);
  assert.deepEqual(await until(259), []);
  assert.deepEqual(await until(260), ['routine']);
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
