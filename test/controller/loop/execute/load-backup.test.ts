import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadBackup, promoteRestored } from '../../../../controller/loop/execute/restore.ts';
import { fenceSetting, fenceValues } from '../../../../reconcilers/facts/closed-to-writes.ts';
import { startPair } from '../../../support/redis/redis-pair.ts';
import { until } from '../../../support/redis/until.ts';
import { nodeAt } from './node-at.ts';

test('a standby that was paused for a snapshot applies the later writes of a backup, and then accepts writes', async (t) => {
  const { primary, replica, stop } = await startPair();
  t.after(stop);
  const node = nodeAt(t, 'b', replica);
  const [source, standby] = [await primary.admin(), await replica.admin()];
  await source.config('SET', 'repl-diskless-sync-delay', '0');
  await standby.replicaof('NO', 'ONE');
  await node.redis.observe();
  await node.redis.claim(1);
  assert.equal((await node.redis.pauseWrites(3_600_000)).kind, 'done');

  const { host, port } = primary;
  const loaded = await loadBackup(node, { kind: 'loadBackup', node: 'b', source: { host, port } }, 1);
  assert.equal(loaded.kind, 'done');
  const reader = await replica.admin();
  const replicationId = await until('the load', async () => {
    const view = await node.redis.observe();
    return view.state === 'answers' && view.role === 'replica' && view.link === 'up' && view.replicationId;
  });
  await source.set('later', '1');
  await until('the later write', async () => (await reader.exists('later')) === 1, { timeoutMs: 10_000 });

  assert.equal(
    (await promoteRestored(node, { kind: 'promoteRestored', node: 'b', replicationId }, 1)).kind,
    'done',
  );
  await reader.config('SET', fenceSetting, fenceValues.off);
  assert.equal(await reader.set('new', '1'), 'OK');
});
