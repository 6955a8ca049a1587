import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimGroup } from '../../support/world/sim-group.ts';

/** ct100's program takes 90 s to stop, and one look at its host gets no answer for so long (ms). */
async function switchover(silentMs: number): Promise<SimGroup> {
  const group = new SimGroup(['ct100', 'ct101']);
  assert.ok(await group.settle());
  const { world } = group;
  const unit = [...world.host('ct100').units.values()][0];
  assert.ok(unit !== undefined);
  unit.kind = 'slow';
  group.edit({ primary: 'ct101' });
  const pass = async (): Promise<void> => {
    await group.pass();
    world.advance(500);
  };
  for (let count = 0; count < 10; count += 1) await pass();
  world.cut('@host', 'ct100', true);
  for (let ms = 0; ms < silentMs; ms += 500) await pass();
  world.cut('@host', 'ct100', false);
  await pass();
  return group;
}

test('a host that misses a look while its program is stopping does not end the switchover', async () => {
  const group = await switchover(1_000);
  assert.equal(group.status.failedAttempt, undefined);
  assert.ok(await group.settle(400));
  assert.equal(group.status.currentPrimary, 'ct101');
});

test('a host that stays silent ends it', async () => {
  const group = await switchover(10_000);
  assert.equal(group.status.failedAttempt?.reason, 'OldPrimaryHostSilent');
});
