import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { RedisNode } from '../../../controller/adapters/redis/redis-node.ts';
import { Secret } from '../../../controller/ports/secret.ts';
import { RawClient } from '../../support/redis/raw-client.ts';
import { RedisServer } from '../../support/redis/redis-server.ts';
import { until } from '../../support/redis/until.ts';

test('the server accepts every ACL rule in the guide, and that user can read a heartbeat, announce a promotion and replicate', async (t) => {
  const guide = await readFile(new URL('../../../docs/redis-acl.md', import.meta.url), 'utf8');
  const server = await RedisServer.start();
  const admin = await server.admin();
  const { host, port } = server;
  const login = {
    username: 'understudy',
    password: new Secret('PASSWORD'),
    connectionName: 'understudy:acl',
  };
  const node = new RedisNode({
    host,
    port,
    ...login,
    managedSettings: [],
    connectTimeoutMs: 10_000,
    commandTimeoutMs: 10_000,
  });
  t.after(async () => {
    node.close();
    admin.disconnect();
    await server.stop();
  });
  const isSix = (await admin.info('server')).includes('redis_version:6.');
  const rules = [...guide.matchAll(/^ACL SETUSER understudy (.*)|^\| ([^|]*) \| `(\+[^`]*)`/gm)];
  assert.ok(rules.length >= 7);
  for (const [, required, feature = '', optional = ''] of rules)
    if (!(isSix && feature.includes('Redis 7')))
      await admin.acl('SETUSER', 'understudy', ...(required ?? optional).replaceAll('\\|', '|').split(' '));
  await admin.set('KEY', Math.floor(Date.now() / 1000));
  assert.equal((await node.liveness('KEY')).kind, 'done');
  const listener = await RawClient.start(
    t,
    server,
    `AUTH ${server.password}`,
    'SUBSCRIBE __Booksleeve_MasterChanged',
  );
  await listener.untilReceived('subscribe');
  await node.observe();
  await node.claim(1);
  assert.equal((await node.promote()).kind, 'done');
  await listener.untilReceived('message');
  const replica = await RedisServer.start();
  t.after(() => replica.stop());
  const standby = await replica.admin();
  const dualChannel = 'dual-channel-replication-enabled';
  if ((await admin.info('server')).includes('valkey_version'))
    for (const one of [admin, standby]) await one.config('SET', dualChannel, 'yes');
  await admin.config('SET', 'repl-diskless-sync-delay', '0');
  await standby.config('SET', 'masteruser', 'understudy');
  await standby.config('SET', 'masterauth', 'PASSWORD');
  await standby.replicaof(host, port);
  await until('a full resync', async () => (await standby.info('replication')).includes('link_status:up'));
});
