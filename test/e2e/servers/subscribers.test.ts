/** What the subscribers of a primary get in a planned move. None of these clients reconnects. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { RedisNode } from '../../../controller/adapters/redis/redis-node.ts';
import { RawClient } from '../../support/redis/raw-client.ts';
import { RedisServer } from '../../support/redis/redis-server.ts';
import { until } from '../../support/redis/until.ts';
import { type GroupOptions, RealGroup } from './real-group.ts';

async function publishingGroup(t: TestContext, options?: GroupOptions): Promise<RealGroup> {
  const group = await RealGroup.start(t, options);
  await group.a.call('PUBLISH', 'news', 'first');
  return group;
}

async function loneServer(t: TestContext, config: readonly string[] = []) {
  const server = await RedisServer.start({ password: '', config });
  t.after(() => server.stop());
  const options = { connectionName: 'understudy:test', managedSettings: [], commandTimeoutMs: 10_000 };
  const node = new RedisNode({ ...server.endpoint, ...options });
  t.after(() => node.close());
  return { server, node };
}

async function switchOver(group: RealGroup, to = 'b'): Promise<string> {
  const { code, out, err } = await group.command('switchover', to);
  assert.equal(code, 0, out + err);
  return out;
}

const hasShards = async ({ a }: RealGroup): Promise<boolean> =>
  (await a.info('redis_version'))?.startsWith('6.') === false;

test('subscribers get every acknowledged message, in order, through a switchover and back', async (t) => {
  const group = await publishingGroup(t);
  const { a, b } = group;
  const subscribers = [
    await RawClient.start(t, a, 'SUBSCRIBE news'),
    await RawClient.start(t, a, 'PSUBSCRIBE n*'),
    await RawClient.start(t, a, 'HELLO 3', 'SUBSCRIBE news'),
  ];
  const shard = (await hasShards(group)) ? await RawClient.start(t, a, 'SSUBSCRIBE shard') : undefined;
  const acknowledged: string[] = [];
  let isOver = false;
  // The write makes a replica refuse the message.
  const script = "redis.call('SET', 'last', ARGV[1]) redis.call('PUBLISH', 'news', ARGV[1])";
  const publishing = (async () => {
    for (let next = 0; !isOver; next += 1) {
      const sent = (next % 2 === 0 ? a : b).call('EVAL', script, 0, `m${next}`);
      await sent.then(() => acknowledged.push(`m${next}`)).catch(() => undefined);
    }
  })();
  try {
    assert.match(await switchOver(group), /nothing lost/);
    await b.call(shard === undefined ? 'PUBLISH' : 'SPUBLISH', 'shard', 'passed-on');
    await shard?.untilReceived('passed-on');
    await group.untilReady();
    assert.match(await switchOver(group, 'a'), /nothing lost/);
  } finally {
    isOver = true;
    await publishing;
  }
  await a.call('PUBLISH', 'news', 'the-end');
  const wanted = new Set(acknowledged);
  assert.ok(wanted.size > 0);
  for (const subscriber of subscribers) {
    await subscriber.untilReceived('the-end');
    const heard = subscriber.received.match(/^m\d+/gm)?.filter((message) => wanted.has(message));
    assert.deepEqual(heard, acknowledged);
  }
});

test('a connection that does more than listen is disconnected without an error, and the summary says so', async (t) => {
  const group = await publishingGroup(t);
  const { a } = group;
  const listener = await RawClient.start(t, a, 'SUBSCRIBE news');
  const writer = await RawClient.start(t, a, 'HELLO 3', 'SUBSCRIBE news');
  writer.repeat('SET key value');
  const worker = await RawClient.start(t, a, 'HELLO 3', 'SUBSCRIBE news', 'BLPOP jobs 0');
  const cache = await RawClient.start(t, a, 'HELLO 3', 'CLIENT TRACKING on', 'SUBSCRIBE news');
  assert.match(await switchOver(group), /no writes lost\n3 subscribers had to reconnect/);
  for (const client of [writer, worker, cache]) {
    await client.untilClosed();
    assert.deepEqual(client.errors, []);
  }
  assert.equal(listener.isClosed, false);
});

test('a subscriber that stops listening later is disconnected, and so is a publisher that comes back', async (t) => {
  const group = await publishingGroup(t);
  const { a } = group;
  const [listener, pooled, shared] = [
    await RawClient.start(t, a, 'SUBSCRIBE news'),
    await RawClient.start(t, a, 'SUBSCRIBE news'),
    await RawClient.start(t, a, 'HELLO 3', 'SUBSCRIBE news'),
  ];
  await switchOver(group);
  assert.deepEqual([pooled.isClosed, shared.isClosed], [false, false]);
  pooled.send('UNSUBSCRIBE');
  shared.send('SET key value');
  const publisher = await RawClient.start(t, a, 'PUBLISH news local');
  const reader = await RawClient.start(t, a, 'GET key');
  for (const client of [pooled, shared, publisher]) await client.untilClosed();
  assert.deepEqual([listener.isClosed, reader.isClosed], [false, false]);
});

test('subscribers to keyspace events move, because a replica reports no expiry', async (t) => {
  const group = await publishingGroup(t, { config: { all: ['notify-keyspace-events Ex'] } });
  const pattern = await RawClient.start(t, group.a, 'PSUBSCRIBE __keyevent@*__:expired');
  const listener = await RawClient.start(t, group.a, 'SUBSCRIBE news');
  assert.match(await switchOver(group), /1 subscriber had to reconnect/);
  await pattern.untilClosed();
  assert.equal(listener.isClosed, false);
  await group.untilReady();
  const channel = await RawClient.start(t, group.b, 'SUBSCRIBE __keyevent@0__:expired');
  assert.doesNotMatch(await switchOver(group, 'a'), /nothing lost/);
  await channel.untilClosed();
});

test('subscribers move when the old primary needs a full resync', async (t) => {
  const group = await publishingGroup(t);
  const subscriber = await RawClient.start(t, group.a, 'SUBSCRIBE news');
  await switchOver(group);
  assert.equal(subscriber.isClosed, false);
  const size = Number(await group.b.info('repl_backlog_size'));
  await group.b.withClient((client) =>
    client
      .multi()
      .call('CLIENT', 'KILL', 'TYPE', 'replica')
      .set('large', Buffer.alloc(size + 1_000_000))
      .set('more', Buffer.alloc(100_000))
      .call('CONFIG', 'SET', 'repl-backlog-size', '16384')
      .exec(),
  );
  await subscriber.untilClosed();
  assert.notEqual(await group.b.info('sync_full'), '0');
});

test('subscribers move if nothing was ever published, and the summary says so', async (t) => {
  const group = await RealGroup.start(t);
  const subscriber = await RawClient.start(t, group.a, 'SUBSCRIBE news');
  assert.match(await switchOver(group), /1 subscriber had to reconnect/);
  await subscriber.untilClosed();
});

test('subscribers of the virtual IP are disconnected, and all of them after a failover', async (t) => {
  const { server, node } = await loneServer(t, ['bind 127.0.0.1 127.0.0.2']);
  const direct = await RawClient.start(t, server, 'SUBSCRIBE news');
  const virtual = await RawClient.start(t, { host: '127.0.0.2', port: server.port }, 'SUBSCRIBE news');
  await node.observe();
  await node.claim(1);
  await node.follow({ host: '127.0.0.1', port: 1 });
  const dropped = await node.dropClients({ exceptAt: ['127.0.0.2'] });
  assert.deepEqual(dropped, { kind: 'done', detail: { subscribers: 2 } });
  await virtual.untilClosed();
  assert.partialDeepStrictEqual(await node.observe(), { subscribers: { disconnected: 1 } });
  assert.equal(direct.isClosed, false);
  await node.dropClients();
  await direct.untilClosed();
});

test('a subscriber that also writes is disconnected with the demotion, even if no write of it waits in the pause', async (t) => {
  const { server, node } = await loneServer(t);
  const listener = await RawClient.start(t, server, 'SUBSCRIBE news');
  const writer = await RawClient.start(t, server, 'HELLO 3', 'SUBSCRIBE news', 'SET key value');
  await writer.untilReceived('+OK');
  await node.observe();
  await node.claim(1);
  await node.surveyClients();
  await node.pauseWrites(60_000);
  await node.follow({ host: '127.0.0.1', port: 1 });
  writer.send('SET key value');
  await until('an answer or the end', async () => writer.isClosed || writer.errors.length > 0);
  assert.deepEqual(writer.errors, []);
  assert.deepEqual(await node.dropClients({ exceptAt: [] }), { kind: 'done', detail: { subscribers: 2 } });
  assert.equal(listener.isClosed, false);
});
