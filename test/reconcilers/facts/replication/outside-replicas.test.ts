import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimGroup } from '../../../support/world/sim-group.ts';
import { becomeReplica, takesWrites } from '../../../support/world/sim-redis.ts';

/** A group of a and b under lease, and x, a replica of a that the spec does not name. */
async function withOutsideReplica({ hasOldWatches }: { hasOldWatches: boolean }): Promise<SimGroup> {
  const group = new SimGroup(['a', 'b', 'x'], 15);
  const { world, spec } = group;
  world.hasOldWatches = hasOldWatches;
  world.outside.add('x');
  group.spec = { ...spec, nodes: spec.nodes.filter(({ name }) => name !== 'x') };
  assert.ok(await group.settle());
  becomeReplica(world.get('x'), 'a', world.now);
  await pass(group, 10);
  return group;
}

/** Seconds of the loop's own rhythm; fails when two nodes take writes at a time. */
async function pass(group: SimGroup, seconds: number): Promise<void> {
  const { world } = group;
  for (const end = world.now + seconds * 1000; world.now < end; ) {
    const result = await group.pass();
    const open = [...world.redis.values()].filter((redis) => takesWrites(redis, world.now));
    assert.ok(open.length <= 1, `${open.map(({ name }) => name).join(' and ')} take writes`);
    world.advance(result === 'acted' ? 1 : 500);
  }
}

/** The network breaks between a with x on one side, and b with the controller on the other. */
function cut(group: SimGroup, severed: boolean): void {
  for (const other of ['@', '@host', 'b']) group.world.cut('a', other, severed);
  group.world.cut('b', 'x', severed);
}

test('a replica outside the spec keeps nobody waiting for longer than the lease, and never two nodes taking writes', async () => {
  const group = await withOutsideReplica({ hasOldWatches: false });
  assert.equal(group.condition('FailoverReady')?.status, 'True', group.condition('FailoverReady')?.message);
  cut(group, true);
  await pass(group, 15);
  assert.equal(group.status.currentPrimary, 'a');
  await pass(group, 20);
  assert.equal(group.status.currentPrimary, 'b');
  assert.ok(takesWrites(group.world.get('b'), group.world.now));
  cut(group, false);
  assert.ok(await group.settle());
});

for (const restarts of [false, true])
  test(`where the script of a node is too old for it, nobody is promoted while such a replica may keep the old primary writing${restarts ? ', also by a controller that starts then' : ''}`, async () => {
    const group = await withOutsideReplica({ hasOldWatches: true });
    const before = group.condition('FailoverReady');
    assert.equal(before?.reason, 'FencingMissing');
    assert.match(before.message, /node install --node a/);
    cut(group, true);
    if (restarts) group.restart();
    await pass(group, 30);
    const why = group.condition('Ready');
    assert.equal(why?.reason, 'FencingMissing');
    assert.match(why.message, /not in spec\.nodes/);
    await pass(group, 90);
    assert.equal(group.status.currentPrimary, 'a');
    // The way out that the messages name; by now a may have taken any number of writes that b never heard of.
    group.world.power('a', false);
    group.annotations = {
      'understudy.dev/confirm-fenced': `a@${group.status.epoch}`,
      'understudy.dev/accept-data-of': `b@${group.status.epoch}`,
    };
    await pass(group, 5);
    assert.equal(group.status.currentPrimary, 'b');
  });

test('a replica outside the spec that is detached is forgotten', async () => {
  const group = await withOutsideReplica({ hasOldWatches: true });
  becomeReplica(group.world.get('x'), 'b', group.world.now);
  await pass(group, 5);
  assert.equal(group.condition('FailoverReady')?.status, 'True', group.condition('FailoverReady')?.message);
});

test('a node that does not answer the controller explains a replica, and a standby in mid-sync is none too many', async () => {
  const group = new SimGroup(['a', 'b'], 15);
  group.world.hasOldWatches = true;
  assert.ok(await group.settle());
  group.world.cut('@', 'b', true);
  await pass(group, 10);
  assert.ok(group.status.nodes?.every(({ outsideReplica }) => outsideReplica === undefined));
  group.world.cut('@', 'b', false);
  await pass(group, 10);
  assert.ok(group.status.nodes?.every(({ outsideReplica }) => outsideReplica === undefined));
});
