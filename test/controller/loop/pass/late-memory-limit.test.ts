import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runLoop, settledGroup } from '../../../support/world/sim-steps.ts';

test('a standby whose maxmemory is lowered while the programs stop is not promoted', async () => {
  const group = await settledGroup(['a', 'b']);
  const standby = group.world.get('b');
  const { epoch } = group.status;
  // The switchover is recorded under a new epoch, between the probe and its first action.
  Object.defineProperty(standby, 'isTooSmall', { get: () => group.status.epoch !== epoch });
  group.edit({ primary: 'b' });
  await runLoop(group, 10);
  assert.deepEqual([standby.isTooSmall, standby.role], [true, 'replica']);
  assert.equal(group.condition('UnitsPlaced')?.status, 'True');
});
