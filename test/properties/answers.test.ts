import assert from 'node:assert/strict';
import { test } from 'node:test';
import { acceptDataOfAnnotation } from '../../crd/annotations.ts';
import { endProcess, startProcess } from '../support/node/server.ts';
import { SimGroup } from '../support/world/sim-group.ts';
import { runWithWrites } from '../support/world/sim-steps.ts';

/** The old primary ct100 is back with writes of its own, and its disk takes no copy of them: status asks what to do. */
async function asking(saveMs = 0): Promise<SimGroup> {
  const group = new SimGroup(['ct100', 'ct101']);
  group.leaveCrashedRedisDown();
  group.spec = { ...group.spec, failover: { ...group.spec.failover, cooldownSeconds: 0 } };
  assert.ok(await group.settle());
  const { world } = group;
  const old = world.get('ct100');
  world.cut('ct100', 'ct101', true);
  for (let write = 0; write < 3; write += 1) world.write();
  old.snapshot = old.data;
  endProcess(old, 'crashed', world.now);
  world.cut('ct100', 'ct101', false);
  await runWithWrites(group, 5_000);
  assert.equal(group.status.currentPrimary, 'ct101');
  old.savesFail = true;
  old.saveMs = saveMs;
  startProcess(old, world.now);
  await runWithWrites(group, 60_000);
  assert.equal(old.role, 'primary');
  return group;
}

function answer(group: SimGroup): void {
  const { currentPrimary, epoch } = group.status;
  group.annotations = { [acceptDataOfAnnotation]: `${currentPrimary}@${epoch}` };
}

test('an answer that is given while the controller is down is carried out, though a save takes 5 s', async () => {
  const group = await asking(5_000);
  group.restart();
  answer(group);
  await runWithWrites(group, 120_000);
  assert.equal(group.world.get('ct100').role, 'replica');
});

test('an answer is carried out though its node is silent for a moment', async () => {
  const group = await asking();
  group.world.cut('@', 'ct100', true);
  answer(group);
  await runWithWrites(group, 2_000);
  group.world.cut('@', 'ct100', false);
  await runWithWrites(group, 60_000);
  assert.equal(group.world.get('ct100').role, 'replica');
});

test('an answer that is given while the group is paused is carried out when it is resumed', async () => {
  const group = await asking();
  group.edit({ paused: true });
  answer(group);
  await runWithWrites(group, 5_000);
  group.edit({ paused: false });
  await runWithWrites(group, 60_000);
  assert.equal(group.world.get('ct100').role, 'replica');
});
