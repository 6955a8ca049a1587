import assert from 'node:assert/strict';
import { test } from 'node:test';
import { reconcile } from '../../../reconcilers/reconcile.ts';
import { continued, emptyData } from '../../support/node/history.ts';
import { endProcess, startProcess } from '../../support/node/server.ts';
import { removeGuards } from '../../support/node/sim-guard.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { settledGroup } from '../../support/world/sim-steps.ts';
import { bytesPerWrite } from '../../support/world/world.ts';
import { seconds } from '../alone.ts';

async function written(names = ['a', 'b']) {
  const group = await settledGroup(names);
  await seconds(group, 3, 10);
  await seconds(group, 1);
  return { group, world: group.world, a: group.world.get('a'), b: group.world.get('b') };
}

test('a restarted primary admits the replicas that were compared with it, and not one that is away', async () => {
  const { group, world, a, b } = await written(['a', 'b', 'c']);
  endProcess(world.get('c'), 'stopped', world.now);
  endProcess(a, 'stopped', world.now);
  startProcess(a, world.now);
  await seconds(group, 3);
  assert.deepEqual([a.guard?.admitted, b.guard?.admitted, b.link], [['b'], ['a'], 'up']);
  assert.deepEqual(group.preserved, []);
});

test('an old primary that restarts as a replica of the new one is preserved before it resyncs', async () => {
  const { group, world, a } = await written();
  world.write();
  const log = world.writesIn(a.data);
  a.snapshot = a.data;
  a.savedRole = { role: 'replica', of: 'b' };
  endProcess(a, 'crashed', world.now);
  await seconds(group, 3);
  startProcess(a, world.now);
  assert.ok(await group.settle());
  assert.deepEqual(group.preserved, [log]);
});

test('a primary that returns as a replica of a standby does not resync through it', async () => {
  const { group, world, a } = await written(['a', 'b', 'c']);
  world.write();
  const log = world.writesIn(a.data);
  Object.assign(a, { appendOnly: true, savedRole: { role: 'replica', of: 'c' }, saveMs: 3_000 });
  endProcess(a, 'crashed', world.now);
  startProcess(a, world.now);
  assert.ok(await group.settle());
  assert.equal(group.status.currentPrimary, 'b');
  assert.deepEqual(group.preserved, [log]);
});

test('while an operator has to choose between two primaries, neither can resync from the other', async () => {
  const { group, world, a, b } = await written();
  world.promote(b);
  world.write();
  group.status = {};
  group.restart();
  await seconds(group, 2);
  assert.equal(group.condition('Ready')?.reason, 'SplitBrainUndecided');
  assert.deepEqual([a.guard?.admitted, b.guard?.admitted], [[], []]);
});

test('without host access, a replica keeps the writes that a regrown AOF has lost', async () => {
  const group = new SimGroup(['a', 'b']);
  const { world } = group;
  const [a, b] = [world.get('a'), world.get('b')];
  a.appendOnly = true;
  assert.ok(await group.settle());
  await seconds(group, 3, 10);
  await seconds(group, 1);
  endProcess(a, 'crashed', world.now);
  const truncated = continued({ ...b.data, offset: b.data.offset - bytesPerWrite }, 'regrown');
  a.snapshot = world.withWrite(world.withWrite(truncated));
  startProcess(a, world.now);
  world.advance(1);
  const situation = await group.situation();
  const nodes = situation.observation.nodes.map((node) => ({ ...node, host: { state: 'none' as const } }));
  const { plan } = reconcile({ ...situation, observation: { nodes } });
  assert.equal(plan.blocked?.reason, 'PreserveImpossible');
  assert.ok(plan.actions.every(({ kind }) => kind !== 'admitReplicas'));
});

test('a pause while the primary is down does not let it wipe its replica', async () => {
  const { group, world, a, b } = await written();
  const log = world.writesIn(b.data);
  endProcess(a, 'crashed', world.now);
  world.advance(1);
  group.edit({ paused: true });
  await seconds(group, 3);
  a.snapshot = emptyData('a-empty');
  startProcess(a, world.now);
  await seconds(group, 10);
  assert.deepEqual(world.writesIn(b.data), log);
});

test('a pause does not admit an absent standby that was never compared with the restarted primary', async () => {
  const { group, world, a, b } = await written();
  const log = world.writesIn(b.data);
  endProcess(b, 'stopped', world.now);
  endProcess(a, 'crashed', world.now);
  startProcess(a, world.now);
  await seconds(group, 2);
  group.edit({ paused: true });
  await seconds(group, 2);
  startProcess(b, world.now);
  await seconds(group, 10);
  assert.deepEqual(world.writesIn(b.data), log);
});

test('a standby that was promoted by hand loses its admission until its writes are preserved', async () => {
  const { group, world, a, b } = await written();
  b.saveMs = 60_000;
  world.promote(b);
  world.write();
  await seconds(group, 2);
  assert.deepEqual(a.guard?.admitted, []);
});

test('a standby that was seen as a primary loses its admission although it is down by then', async () => {
  const { group, world, a, b } = await written();
  world.promote(b);
  world.write();
  group.storeFails = true;
  await seconds(group, 1);
  endProcess(b, 'stopped', world.now);
  assert.deepEqual(a.guard?.admitted, ['b']);
  group.storeFails = false;
  await seconds(group, 2);
  assert.deepEqual(a.guard?.admitted, []);
});

test('when one node cannot admit replicas, the others use the ordinary login again', async () => {
  const { group, a, b } = await written();
  removeGuards([b]);
  await seconds(group, 2);
  assert.equal(a.savedGuard?.isOn, false);
});
