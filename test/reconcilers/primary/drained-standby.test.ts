import assert from 'node:assert/strict';
import { test } from 'node:test';
import { drainAnnotation } from '../../../crd/annotations.ts';
import { changeNotices } from '../../../reconcilers/notices/with-notices.ts';
import { endProcess, startProcess } from '../../support/node/server.ts';
import { isPastGate } from '../../support/node/unit.ts';
import { SimGroup, units } from '../../support/world/sim-group.ts';
import { runWithWrites } from '../../support/world/sim-steps.ts';

/** b is drained and in sync, and the RDB of a is older than its last writes. */
async function drainedGroup(names = ['a', 'b'], prepare = (_group: SimGroup) => {}) {
  const group = new SimGroup(names, 5);
  const { world } = group;
  for (const server of world.servers.values()) server.hook = { journal: [] };
  for (const host of world.hosts.values()) for (const unit of host.units.values()) unit.hasTrial = true;
  prepare(group);
  assert.ok(await group.settle());
  await runWithWrites(group, 2_000);
  world.get('a').snapshot = world.get('a').data;
  group.annotations[drainAnnotation] = 'b';
  await runWithWrites(group, 5_000);
  return group;
}

const programsOn = ({ world }: SimGroup, node: string) =>
  units.filter((unit) => isPastGate(world.host(node).units.get(unit)));

const crashPrimary = ({ world }: SimGroup) => endProcess(world.get('a'), 'crashed', world.now);

const runDrained = (group: SimGroup, seconds: number, beforePass = () => {}) =>
  runWithWrites(group, seconds * 1_000, () => {
    assert.deepEqual(programsOn(group, 'b'), [], 'a program runs on the drained node');
    beforePass();
  });

function assertWorksOn(group: SimGroup, node: string): void {
  assert.equal(group.status.currentPrimary, node);
  assert.deepEqual(group.world.writesOn(node), [...group.world.acknowledged]);
  assert.deepEqual(programsOn(group, node), units);
  assert.deepEqual(group.world.violations, []);
}

const variants: Record<string, (group: SimGroup) => void> = {
  'by default': () => {},
  'with a virtual IP': (group) => group.addAddress(),
  'in Manual mode': (group) => group.edit({ failover: { ...group.spec.failover, mode: 'Manual' } }),
  'with warm programs': (group) => group.edit({ units: units.map((name) => ({ name, standby: 'Warm' })) }),
};

for (const [variant, prepare] of Object.entries(variants))
  test(`${variant}, a drained standby hands its data back to a primary that has crashed`, async () => {
    const group = await drainedGroup(['a', 'b'], prepare);
    crashPrimary(group);
    await runDrained(group, 15);
    assertWorksOn(group, 'a');
    assert.deepEqual(group.preserved, []);
  });

test('the notification of the promotion asks for no failback', async () => {
  const group = await drainedGroup();
  const texts: string[] = [];
  let before = group.status;
  crashPrimary(group);
  await runDrained(group, 15, () => {
    texts.push(...changeNotices(before, group.status, group).map(({ text }) => text));
    before = group.status;
  });
  assert.match(texts.join(), /b is drained, so the primary moves on/);
  assert.doesNotMatch(texts.join(), /failback/);
});

test('the data is handed back wherever the controller is killed', async () => {
  for (let effects = 1; effects <= 30; effects += 1) {
    const group = await drainedGroup();
    crashPrimary(group);
    group.meddling.killAfter = effects;
    await runDrained(group, 30);
    assertWorksOn(group, 'a');
  }
});

test('a drained standby is not promoted until its primary is back from a power loss', async () => {
  const group = await drainedGroup();
  group.world.power('a', false);
  await runDrained(group, 120);
  assert.equal(group.world.get('b').role, 'replica');
  group.world.power('a', true);
  await runDrained(group, 20);
  assertWorksOn(group, 'a');
});

test('a primary that has lost data waits for a drained standby that is restarting', async () => {
  const group = await drainedGroup();
  const { world } = group;
  endProcess(world.get('b'), 'stopped', world.now);
  crashPrimary(group);
  await runDrained(group, 40);
  startProcess(world.get('b'), world.now);
  await runDrained(group, 20);
  assertWorksOn(group, 'a');
});

test('a standby that is shutting down at the crash keeps its data for its return', async () => {
  const group = await drainedGroup();
  const { world } = group;
  world.host('b').leaving = 'goes';
  crashPrimary(group);
  await runDrained(group, 10);
  endProcess(world.get('b'), 'stopped', world.now);
  world.power('b', false);
  await runDrained(group, 30);
  world.power('b', true);
  await runDrained(group, 20);
  assertWorksOn(group, 'a');
});

test('no program returns to a drained node whose successor crashes right after the handover', async () => {
  const group = await drainedGroup(['b', 'a']);
  assert.equal(group.status.transition?.to, 'a');
  crashPrimary(group);
  await runDrained(group, 20);
  assertWorksOn(group, 'a');
});

test('if the data cannot be handed back, status offers undrain, which starts the programs', async () => {
  const group = await drainedGroup();
  group.world.cut('a', 'b', true);
  crashPrimary(group);
  await runDrained(group, 60);
  assert.equal(group.condition('UnitsPlaced')?.reason, 'UnitsNotRunning');
  assert.match(group.condition('UnitsPlaced')?.message ?? '', /undrain b/);
  delete group.annotations[drainAnnotation];
  await runWithWrites(group, 3_000);
  assertWorksOn(group, 'b');
});

test('a program that crashes after the way back does not return the primary to the drained node', async () => {
  const group = await drainedGroup();
  crashPrimary(group);
  await runDrained(group, 10);
  group.world.crashUnit('a', 'bot-a.service');
  await runDrained(group, 60);
  assertWorksOn(group, 'a');
});

test('of two standbys with the same data, the drained one is not promoted', async () => {
  const group = await drainedGroup(['a', 'b', 'c']);
  crashPrimary(group);
  await runDrained(group, 15, () => assert.equal(group.world.get('b').role, 'replica'));
  assertWorksOn(group, 'c');
});

test('a standby that lags does not open on older data than a drained one has', async () => {
  const group = await drainedGroup(['a', 'b', 'c']);
  group.world.cut('a', 'c', true);
  await runDrained(group, 8);
  group.world.power('a', false);
  await runDrained(group, 60);
  assertWorksOn(group, 'c');
});
