import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimGroup } from '../../support/world/sim-group.ts';
import { endProcess } from '../../support/world/sim-redis.ts';

test('a failover that the standby refuses says why, and goes on when the standby accepts it', async () => {
  const group = new SimGroup(['ct100', 'ct101']);
  const { world } = group;
  assert.ok(await group.settle());
  world.refuseRoles.add('ct101');
  endProcess(world.get('ct100'), 'crashed', world.now);
  for (let pass = 0; pass < 10; pass += 1) {
    await group.pass();
    world.advance(1_000);
  }
  for (const type of ['Ready', 'PrimaryAsRequested'])
    assert.match(group.condition(type)?.message ?? '', /^ct101 refuses to change its role: NOPERM/);
  world.refuseRoles.clear();
  await group.pass();
  assert.equal(world.get('ct101').role, 'primary');
});

test('a second primary that refuses to become a replica says why', async () => {
  const group = new SimGroup(['ct100', 'ct101']);
  const { world } = group;
  assert.ok(await group.settle());
  world.refuseRoles.add('ct101');
  world.promote(world.get('ct101'));
  for (let pass = 0; pass < 4; pass += 1) {
    await group.pass();
    world.advance(1_000);
  }
  assert.match(group.condition('ReplicaInSync')?.message ?? '', /^ct101 refuses to change its role: NOPERM/);
});
