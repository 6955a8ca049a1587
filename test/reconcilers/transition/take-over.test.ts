import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimGroup } from '../../support/world/sim-group.ts';
import { endProcess } from '../../support/world/sim-redis.ts';

test('a controller that finds a change which it did not begin announces a newer epoch, and looks again before it acts', async () => {
  const group = new SimGroup(['a', 'b']);
  assert.ok(await group.settle());
  group.edit({ primary: 'b' });
  // The record of the switchover is written, and the controller dies.
  group.meddling.killAfter = 1;
  assert.equal(await group.pass(), 'killed');
  const { epoch = 0, transition } = group.status;
  assert.equal(transition?.to, 'b');
  await group.pass();
  const kinds = group.events.flatMap((event) => (event.kind === 'acted' ? [event.action.kind] : []));
  assert.deepEqual(kinds, ['record']);
  assert.equal(group.status.epoch, epoch + 1);
  assert.equal(group.status.transition?.epoch, epoch + 1);
  assert.ok(await group.settle());
  assert.equal(group.status.currentPrimary, 'b');
});

test('a change that is open while the epoch rises is closed', async () => {
  const group = new SimGroup(['a', 'b']);
  assert.ok(await group.settle());
  group.edit({ primary: 'b' });
  assert.ok(await group.settle());
  const { epoch = 0 } = group.status;
  const open = {
    kind: 'Switchover',
    from: 'a',
    to: 'b',
    epoch,
    fromEpoch: epoch - 1,
    step: 'StartUnits',
  } as const;
  group.status = {
    ...group.status,
    epoch: epoch + 1,
    transition: { ...open, cause: 'Requested', startTime: new Date(group.world.now).toISOString() },
  };
  assert.ok(await group.settle(30));
  assert.equal(group.status.transition, undefined);
});

test('a switchover that Redis refuses for the epoch of a controller that is gone is carried out under a newer one', async () => {
  const group = new SimGroup(['a', 'b']);
  assert.ok(await group.settle());
  const newer = (group.status.epoch ?? 0) + 5;
  for (const redis of group.world.redis.values()) redis.claimed = newer;
  group.edit({ primary: 'b' });
  assert.ok(await group.settle());
  assert.equal(group.status.currentPrimary, 'b');
  assert.ok((group.status.epoch ?? 0) > newer);
});

test('a failover that Redis refuses for the epoch of a controller that is gone goes on under a newer one', async () => {
  const group = new SimGroup(['a', 'b']);
  assert.ok(await group.settle());
  const { epoch = 0 } = group.status;
  group.world.get('b').claimed = epoch + 5;
  endProcess(group.world.get('a'), 'crashed', group.world.now);
  // Node a stays down, so the group does not come to rest.
  await group.settle(30);
  assert.equal(group.status.currentPrimary, 'b');
  assert.equal(group.status.epoch, epoch + 6);
});
