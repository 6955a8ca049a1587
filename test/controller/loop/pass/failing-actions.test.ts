import assert from 'node:assert/strict';
import { test } from 'node:test';
import { unknown } from '../../../../reconcilers/action.ts';
import { takesWrites } from '../../../support/node/server.ts';
import { RunningLoop } from './running-loop.ts';

function assertLeaseHasTime({ group: { world } }: RunningLoop): void {
  assert.ok((world.host('a').leaseUntil ?? 0) - world.now >= 3_000, 'a renewal is overdue');
}

test('an action that keeps failing backs off to 5 s, while the lease is renewed every second', async () => {
  const loop = await RunningLoop.start();
  loop.host('a').startUnits = async () => unknown('systemd does not answer');
  loop.group.world.crashUnit('a', 'bot-a.service');
  await loop.run(20_000, () => assertLeaseHasTime(loop));
  loop.events.length = 0;
  await loop.run(60_000, () => assertLeaseHasTime(loop));
  assert.ok(loop.count('startUnits') >= 10 && loop.count('startUnits') <= 12, `${loop.count('startUnits')}`);
});

test('without a store, the lease is renewed and the primary accepts writes when its standby dies', async () => {
  const loop = await RunningLoop.start();
  const { world } = loop.group;
  loop.group.storeFails = true;
  loop.group.leaveCrashedRedisDown();
  await loop.run(20_000, () => assertLeaseHasTime(loop));
  loop.crash('b');
  await loop.run(20_000, () => assertLeaseHasTime(loop));
  assert.ok(takesWrites(world.get('a'), world.now));
});
