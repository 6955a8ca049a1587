import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keysOf } from '../../../controller/commands/demo/traffic/acked-keys.ts';
import { Traffic } from '../../../controller/commands/demo/traffic/traffic.ts';
import { assertNoWriteLost } from '../../support/redis/acknowledged-writes.ts';
import { startPair } from '../../support/redis/redis-pair.ts';
import { RolePoller } from '../role-poller.ts';
import { RedisFailover } from './redis-failover.ts';

test('FAILOVER under writers loses nothing, and the role watch sees the promotion', async (t) => {
  const pair = await startPair();
  t.after(() => pair.stop());
  const contender = new RedisFailover();
  await contender.setUp(pair);
  const poller = await RolePoller.start(pair.replica);
  t.after(() => poller.close());
  const traffic = await Traffic.start({
    endpoints: [pair.primary.address, pair.replica.address],
    password: pair.primary.password,
  });
  t.after(() => traffic.close());
  await traffic.acked(1_000);
  await contender.handOver();
  const promotedAt = await poller.promotedAt;
  await traffic.acked((await traffic.report()).ackedWrites + 1_000);
  await traffic.stop();
  const report = await traffic.report();
  assert.equal([...keysOf(report.acked)].length, report.ackedWrites);
  await assertNoWriteLost(keysOf(report.acked), pair.replica.address);
  assert.ok((await traffic.report({ from: promotedAt })).ackedWrites >= 500);
});
