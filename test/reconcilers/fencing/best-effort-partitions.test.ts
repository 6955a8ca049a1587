import assert from 'node:assert/strict';
import { test } from 'node:test';
import { acceptDataOfAnnotation, confirmFencedAnnotation } from '../../../crd/annotations.ts';
import { endProcess, takesWrites } from '../../support/node/server.ts';
import { isolate } from '../../support/world/events.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { runLoop } from '../../support/world/sim-steps.ts';

/** A settled group of nodes without hosts, as the Redis chart makes it. */
async function pods(...names: string[]): Promise<SimGroup> {
  const group = new SimGroup(names);
  group.isElected = true;
  group.edit({
    nodes: group.spec.nodes.map(({ name, redis }) => ({ name, redis })),
    units: [],
    failover: { ...group.spec.failover, fencing: 'BestEffort' },
  });
  assert.ok(await group.settle());
  return group;
}

const writers = ({ spec, world }: SimGroup): string[] =>
  spec.nodes.map(({ name }) => name).filter((name) => takesWrites(world.get(name), world.now));

/** Cuts a and c off from b and the controller. */
async function partitioned(): Promise<SimGroup> {
  const group = await pods('a', 'b', 'c');
  for (const name of ['a', 'c']) isolate(group.world, name, true);
  group.world.cut('a', 'c', false);
  await runLoop(group, 15);
  return group;
}

test('no node is promoted while a silent third one may keep the old primary open', async () => {
  const group = await partitioned();
  assert.match(group.condition('Ready')?.message ?? '', /confirm-off a\n.*c does not answer either/);
  await runLoop(group, 120);
  assert.deepEqual(writers(group), ['a']);
});

test('the last node takes over once an operator has confirmed that the primary is off', async () => {
  const group = await partitioned();
  group.world.power('a', false);
  group.annotations = { [confirmFencedAnnotation]: `a@${group.status.epoch}` };
  await runLoop(group, 10);
  assert.deepEqual(writers(group), ['b']);
});

test('after a long partition, accepting the data of the last node still waits for that confirmation', async () => {
  const group = await partitioned();
  await runLoop(group, 120);
  group.annotations = { [acceptDataOfAnnotation]: `b@${group.status.epoch}` };
  await runLoop(group, 10);
  assert.deepEqual(writers(group), ['a']);
  assert.match(group.condition('Ready')?.message ?? '', /confirm-off a/);
  group.world.power('a', false);
  group.annotations[confirmFencedAnnotation] = `a@${group.status.epoch}`;
  await runLoop(group, 10);
  assert.deepEqual(writers(group), ['b']);
});

test('a silent third node is an obstacle to a failover before one is needed', async () => {
  const group = await pods('a', 'b', 'c');
  isolate(group.world, 'c', true);
  await runLoop(group, 15);
  assert.equal(group.condition('FailoverReady')?.reason, 'FencingMissing');
});

test('a third node whose port is closed holds up no failover', async () => {
  const group = await pods('a', 'b', 'c');
  endProcess(group.world.get('c'), 'crashed', group.world.now);
  await runLoop(group, 15);
  isolate(group.world, 'a', true);
  await runLoop(group, 15);
  assert.deepEqual(writers(group), ['b']);
});

test('a leader that is cut off together with the primary leaves its write fence on', async () => {
  const group = await pods('a', 'b');
  // The standby is already recorded as unreachable, so status does not change.
  group.world.cut('@', 'b', true);
  await runLoop(group, 15);
  isolate(group.world, 'b', true);
  group.storeFails = true;
  await runLoop(group, 10);
  assert.deepEqual(writers(group), []);
  group.storeFails = false;
  await runLoop(group, 2);
  assert.deepEqual(writers(group), ['a']);
});

test('the lift needs no store if no other controller can lead, or the standby is seen to be down', async () => {
  const [single, crashed] = [await pods('a', 'b'), await pods('a', 'b')];
  single.isElected = false;
  isolate(single.world, 'b', true);
  endProcess(crashed.world.get('b'), 'crashed', crashed.world.now);
  for (const group of [single, crashed]) {
    group.storeFails = true;
    await runLoop(group, 10);
    assert.deepEqual(writers(group), ['a']);
  }
});
