import assert from 'node:assert/strict';
import { test } from 'node:test';
import { repoint } from '../../../../controller/loop/execute/roles.ts';
import { changesOf } from '../../../../reconcilers/lineage/expiry.ts';
import { startPair } from '../../../support/redis/redis-pair.ts';
import { until } from '../../../support/redis/until.ts';
import { nodeAt } from './node-at.ts';

test('a write since the probe keeps a node from following a primary that is down, and an expired key does not', async (t) => {
  const { primary, replica, stop } = await startPair();
  t.after(stop);
  const [a, b] = [nodeAt(t, 'a', primary), nodeAt(t, 'b', replica)];
  await replica.kill();
  const demotionAfter = async (change: () => Promise<unknown>): Promise<string> => {
    const view = await a.redis.observe();
    assert.ok(view.state === 'answers' && view.unsavedChanges !== undefined);
    await change();
    const expected = { expectedOffset: view.offset, expectedChanges: changesOf(view) };
    return (await repoint(a, b, { epoch: 1, wasPrimary: true, whileDown: true, ...expected })).kind;
  };

  assert.equal(await demotionAfter(() => primary.call('SET', 'order', 'filled')), 'refused');

  await primary.call('SAVE');
  const savedWrite = () => primary.call('SET', 'order', 'settled').then(() => primary.call('SAVE'));
  assert.equal(await demotionAfter(savedWrite), 'refused');

  await primary.call('SET', 'lease', '1', 'PX', 500);
  const expiry = () =>
    until('the key has expired', async () => (await primary.call('GET', 'lease')) === null);
  assert.equal(await demotionAfter(expiry), 'done');
  assert.equal(await primary.info('role'), 'slave');
});
