import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pingBytes } from '../../../reconcilers/lineage/history.ts';
import { settledGroup } from '../../support/world/sim-steps.ts';
import { seconds } from '../alone.ts';

test('a PING that the old primary sends just before its demotion does not undo the switchover', async () => {
  const group = await settledGroup(['a', 'b']);
  await seconds(group, 3, 10);
  const a = group.world.get('a');
  group.meddling.between = (what) => {
    if (what === 'follow') a.data = { ...a.data, offset: a.data.offset + pingBytes };
  };
  group.edit({ primary: 'b' });
  await group.pass();
  group.meddling.between = () => undefined;
  assert.ok(await group.settle());
  assert.deepEqual(
    group.status.history?.map(({ kind, to }) => [kind, to]),
    [['Switchover', 'b']],
  );
});
