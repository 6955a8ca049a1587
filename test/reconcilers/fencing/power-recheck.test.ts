import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Outcome } from '../../../reconcilers/action.ts';
import { lost } from '../../support/node/outcomes.ts';
import { isolate } from '../../support/world/events.ts';
import type { SimGroup } from '../../support/world/sim-group.ts';
import { deviceOf, fencedGroup, powerOffs, run } from './fenced-group.ts';

/** A group whose standby has just returned, so that the primary would restart without its write fence. */
async function withUnsavedFence(): Promise<SimGroup> {
  const group = await fencedGroup();
  group.world.cut('a', 'b', true);
  await run(group, 45, 1_000);
  group.world.cut('a', 'b', false);
  await run(group, 4);
  return group;
}

/** Cuts a off, and returns right after the pass that powers it off. */
async function untilPoweredOff(group: SimGroup): Promise<void> {
  isolate(group.world, 'a', true);
  for (let pass = 0; pass < 100 && powerOffs(group).length === 0; pass += 1) {
    group.world.advance(250);
    await group.pass();
  }
  assert.equal(group.world.get('b').role, 'replica');
}

/** Answers the power queries that a plan waits for, and counts them. */
function answerQueries(group: SimGroup, outcome: Outcome): { count: number } {
  const queries = { count: 0 };
  const device = deviceOf(group, 'a');
  group.fences.a = {
    ...device,
    isOff: async (purpose) => {
      if (purpose === 'routine') return device.isOff(purpose);
      queries.count += 1;
      return outcome;
    },
  };
  return queries;
}

for (const seconds of [0, 30])
  test(`an unfenced primary that is powered on again ${seconds} s before the next probe is powered off before the promotion`, async () => {
    const group = await withUnsavedFence();
    await untilPoweredOff(group);
    group.world.power('a', true);
    group.world.advance(seconds * 1000);
    await group.pass();
    assert.equal(group.world.get('b').role, 'replica');
    for (let pass = 0; pass < 40 && group.world.get('b').role === 'replica'; pass += 1) {
      group.world.advance(250);
      await group.pass();
    }
    assert.equal(group.world.get('b').role, 'primary');
    assert.deepEqual([powerOffs(group).length, group.world.machine('a').powered], [2, false]);
  });

test('a power fence that stops answering after its power-off is asked once, and the failover goes on', async () => {
  const group = await withUnsavedFence();
  const queries = answerQueries(group, lost);
  await untilPoweredOff(group);
  await run(group, 1);
  assert.deepEqual([group.status.currentPrimary, queries.count], ['b', 1]);
});

test('a primary that would restart with its write fence is replaced without another power query', async () => {
  const group = await fencedGroup({ leaseSeconds: 0 });
  await run(group, 45, 1_000);
  const queries = answerQueries(group, lost);
  await untilPoweredOff(group);
  await run(group, 1);
  assert.deepEqual([group.status.currentPrimary, queries.count], ['b', 0]);
});
