/** The message that makes StackExchange.Redis read a node's role again. documented-acl.test.ts checks its permission. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { RedisNode } from '../../../controller/adapters/redis/redis-node.ts';
import { RawClient } from '../../support/redis/raw-client.ts';
import { until } from '../../support/redis/until.ts';
import { RealGroup } from './real-group.ts';

const subscribe = 'SUBSCRIBE __Booksleeve_MasterChanged';

async function standby(t: TestContext) {
  const { b: server } = await RealGroup.withoutController(t);
  await server.untilLinked();
  const options = { connectionName: 'understudy:test', managedSettings: [], commandTimeoutMs: 10_000 };
  const node = new RedisNode({ ...server.endpoint, ...options });
  t.after(() => node.close());
  await node.observe();
  await node.claim(1);
  return { server, node };
}

async function assertPrimary(node: RedisNode): Promise<void> {
  assert.partialDeepStrictEqual(await node.observe(), { state: 'answers', role: 'primary' });
}

for (const change of ['switchover', 'failover'])
  test(`a ${change} is announced on the new primary, whose readers keep their connections`, async (t) => {
    const group = await RealGroup.start(t);
    const listener = await RawClient.start(t, group.b, subscribe);
    const reader = await RawClient.start(t, group.b, 'GET key');
    await (change === 'failover' ? group.a.kill() : group.command('switchover', 'b'));
    await group.until('the notice and its repeat', () => /message.*message/s.test(listener.received));
    reader.send('PING');
    await reader.untilReceived('PONG');
  });

test('nothing is published until the channel has a subscriber', async (t) => {
  const { server, node } = await standby(t);
  await node.promote();
  await assertPrimary(node);
  const listener = await RawClient.start(t, server, subscribe);
  await until(
    'the repeat',
    () => node.announcePromotion().then(() => listener.received.includes('message')),
    {
      everyMs: 100,
    },
  );
  assert.match(String(await server.call('INFO', 'commandstats')), /cmdstat_publish:calls=1,/);
});

test('a user that may not publish still promotes', async (t) => {
  const { server, node } = await standby(t);
  await RawClient.start(t, server, subscribe);
  await server.call('ACL', 'SETUSER', 'default', '-publish');
  assert.equal((await node.promote()).kind, 'done');
  await until('the refusal', async () => String(await server.call('ACL', 'LOG')).includes('publish'));
  await assertPrimary(node);
});

test('a pause of writes holds the notice, but neither the promotion nor the probes', async (t) => {
  const { server, node } = await standby(t);
  const listener = await RawClient.start(t, server, subscribe);
  assert.equal((await node.promote(600_000)).kind, 'done');
  await until('the notice to wait', async () => (await server.info('blocked_clients')) !== '0');
  await assertPrimary(node);
  await server.call('CLIENT', 'UNPAUSE');
  await until(
    'the notice',
    () => node.announcePromotion().then(() => listener.received.includes('message')),
    {
      everyMs: 100,
    },
  );
});
