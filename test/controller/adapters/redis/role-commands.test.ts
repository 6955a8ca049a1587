import assert from 'node:assert/strict';
import { test } from 'node:test';
import { roleCommandsIn } from '../../../../controller/adapters/redis/probe/role-commands.ts';
import { RedisServer } from '../../../support/redis/redis-server.ts';
import { until } from '../../../support/redis/until.ts';

test('a demotion counts as a role command even if it unblocks a client, and a permission test does not', async (t) => {
  const redis = await RedisServer.start();
  t.after(() => redis.stop());
  const count = async () => roleCommandsIn(String(await redis.call('INFO', 'everything')));
  await assert.rejects(redis.call('REPLICAOF', 'understudy-trial', 'no-port'));
  assert.equal(await count(), 0);

  const popped = assert.rejects(redis.call('BLPOP', 'queue', 0));
  await until('a blocked client', async () => (await redis.info('blocked_clients')) === '1');
  await redis.call('REPLICAOF', '127.0.0.1', 1);
  await popped;
  assert.equal(await count(), 1);
});
