import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Controller } from '../../../../controller/loop/pass/controller.ts';
import { maxYieldMs } from '../../../../controller/loop/pass/probe-phase.ts';
import { awayNode, GroupsStore } from './groups-in-memory.ts';
import { ManualTimers } from './manual-timers.ts';

const groups = 20;
const failsAt = 2_001;

/** When each other group is next probed, on the test's clock, after the first group has lost a connection. */
async function nextProbes(failure: 'none' | 'settled' | 'open'): Promise<number[]> {
  const [store, timers] = [new GroupsStore(), new ManualTimers()];
  const keys = Array.from({ length: groups }, (_, index) => `prod/group-${index}`);
  for (const key of keys) store.put(key);
  const probedAt = new Map<string, number>();
  const claim = Promise.withResolvers<void>();
  let lose = (): void => undefined;
  const controller = new Controller({
    store,
    timers,
    connect: async ({ metadata }) => {
      const [a, b] = [awayNode('a', []), awayNode('b', [])];
      if (metadata.name === 'group-0')
        a.redis.onLost = (listener) => {
          lose = listener;
        };
      return [a, b];
    },
    clock: { now: () => timers.now(), sleep: async () => undefined },
    commandTimeoutMs: 500,
    probeMs: 1_000,
    emit: ({ kind, key }) => {
      if (kind === 'decided' && timers.now() > failsAt && !probedAt.has(key)) probedAt.set(key, timers.now());
    },
  });
  await controller.start();
  for (let time = 0; time <= failsAt; time += 1) await timers.moveTo(time);
  const claimNow = store.claim.bind(store);
  if (failure === 'open')
    store.claim = (key?: string) => (key === keys[0] ? claim.promise.then(claimNow) : claimNow());
  if (failure !== 'none') lose();
  for (let time = failsAt; time <= failsAt + 1_100; time += 1) await timers.moveTo(time);
  claim.resolve();
  await controller.stop();
  return keys.slice(1).map((key) => probedAt.get(key) ?? Number.POSITIVE_INFINITY);
}

test('routine probes wait for a group that has lost a connection, until its pass finds no failed primary', async () => {
  const usual = await nextProbes('none');
  assert.ok(usual.every(Number.isFinite));
  assert.deepEqual(
    await nextProbes('open'),
    usual.map((time) => time + maxYieldMs(groups, 1_000)),
  );
  assert.deepEqual(await nextProbes('settled'), usual);
});
