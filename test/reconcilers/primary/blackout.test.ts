import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimGroup } from '../../support/world/sim-group.ts';
import { runLoop, runWithWrites } from '../../support/world/sim-steps.ts';

/** With the timings that `setup` writes on a LAN. */
async function lanGroup() {
  const group = new SimGroup(['a', 'b'], 5);
  group.edit({ failover: { ...group.spec.failover, unreachableAfterSeconds: 2 } });
  assert.ok(await group.settle());
  await runWithWrites(group, 2_000);
  return group;
}

/** These nodes have no link to the switch. */
function unplug({ world }: SimGroup, ...nodes: string[]): void {
  for (const node of ['a', 'b']) for (const way of ['@', '@host']) world.cut(way, node, nodes.includes(node));
  world.cut('a', 'b', nodes.length > 0);
}

for (const gapSeconds of [5, 15, 90])
  for (const laterSeconds of [1, 4])
    test(`after ${gapSeconds} s without a network, a primary that returns ${laterSeconds} s after its standby stays`, async () => {
      const group = await lanGroup();
      unplug(group, 'a', 'b');
      await runWithWrites(group, gapSeconds * 1_000);
      unplug(group, 'a');
      await runWithWrites(group, laterSeconds * 1_000);
      unplug(group);
      assert.ok(await group.settle());
      assert.equal(group.status.currentPrimary, 'a');
      assert.deepEqual(group.world.writesOn('a'), [...group.world.acknowledged]);
    });

test('a primary that does not return with the network is replaced', async () => {
  const group = await lanGroup();
  unplug(group, 'a', 'b');
  await runLoop(group, 15);
  unplug(group, 'a');
  await runLoop(group, 7);
  assert.equal(group.status.currentPrimary, 'b');
});

test('a record of a standby in sync does not bound what a primary accepted before it died with its controller', async () => {
  const group = await lanGroup();
  const { world } = group;
  group.storeFails = true;
  unplug(group, 'b');
  await runWithWrites(group, 55_000);
  const before = world.acknowledged.size;
  world.write();
  assert.equal(world.acknowledged.size, before + 1);
  assert.equal(group.status.nodes?.[1]?.inSync, true);

  world.power('a', false);
  group.restart();
  group.storeFails = false;
  unplug(group);
  await runLoop(group, 60);
  assert.equal(world.get('b').role, 'replica');
  assert.match(group.condition('Ready')?.message ?? '', /accept-data-of b/);
});
