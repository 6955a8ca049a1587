import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type TestContext, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
// Later versions no longer give up when the event comes during a query, so they would pass without the delay.
import { Redis } from 'ioredis-6.0';
import type { StoredGroup } from '../../../../controller/ports/store.ts';
import { Directory } from '../../../../controller/serve/clients/directory.ts';
import { SentinelServer } from '../../../../controller/serve/sentinel/server.ts';
import { FaultProxy } from '../../../support/network/fault-proxy.ts';
import { RawClient } from '../../../support/redis/raw-client.ts';
import { RedisServer } from '../../../support/redis/redis-server.ts';
import { until } from '../../../support/redis/until.ts';
import { simSpec } from '../../../support/world/sim-group.ts';

const host = '127.0.0.1';

/** A client on `a`, behind a Sentinel port. `link` slows down its new connections to that port. */
async function startClient(t: TestContext) {
  const [a, b] = await Promise.all([
    RedisServer.start({ password: '' }),
    RedisServer.start({ password: '' }),
  ]);
  t.after(() => Promise.all([a.stop(), b.stop()]));
  const nodes = Object.entries({ a, b }).map(([name, { endpoint }]) => ({ name, redis: endpoint }));
  const group = { metadata: { name: 'g' }, spec: { ...simSpec(['a', 'b']), nodes } };
  let stored = { key: 'g', group, status: { currentPrimary: 'a' } } as StoredGroup;
  const directory = new Directory({ store: { keys: () => ['g'], get: () => stored } });
  directory.refresh('g');
  const nothing = async () => undefined;
  const desk = { directory, version: '7.0.15', peers: () => [], password: nothing, failover: nothing };
  const server = new SentinelServer(desk);
  const port = await server.listen(host, 0);
  const link = { delayMs: 0 };
  const proxy = await FaultProxy.start(port, { onConnection: (one) => one.is({ cut: false, ...link }) });
  t.after(() => proxy.stop());
  const sentinels = [{ host, port: proxy.port }];
  const client = new Redis({ sentinels, name: 'g', failoverDetector: true, retryStrategy: () => 10 });
  client.on('error', () => undefined);
  t.after(() => client.disconnect());
  t.after(() => server.close());
  await once(client, 'ready');
  await delay(200); // It subscribes in the background.
  const moveTo = (currentPrimary: string): void => {
    stored = { ...stored, status: { currentPrimary } };
    directory.refresh('g');
  };
  return { a, b, directory, client, port, link, moveTo };
}

for (const when of ['releases its query', 'comes just before its query'])
  test(`ioredis with failoverDetector follows a move that ${when}`, async (t) => {
    const { a, b, directory, client, moveTo } = await startClient(t);
    const queries = t.mock.method(directory, 'findWithPrimary');
    directory.note({ kind: 'lost', key: 'g', node: 'a' });
    const connecting = new Promise((resolve) => client.once('connecting', resolve));
    void a.kill();
    await connecting;
    if (when === 'releases its query')
      await until('its query to wait', async () => queries.mock.callCount() > 0);
    moveTo('b');
    assert.equal(await client.set('key', 'value'), 'OK');
    assert.equal(await b.call('GET', 'key'), 'value');
  });

test('ioredis with failoverDetector follows a move although it is slow between its queries', async (t) => {
  const { a, b, client, link, moveTo } = await startClient(t);
  // Its three round trips outlast two delays of the event.
  link.delayMs = 600;
  const connecting = new Promise((resolve) => client.once('connecting', resolve));
  void a.kill();
  await connecting;
  moveTo('b');
  assert.equal(await client.set('key', 'value'), 'OK');
  assert.equal(await b.call('GET', 'key'), 'value');
});

test('new connections from the same address do not delay the event for ioredis', async (t) => {
  const { client, port, moveTo } = await startClient(t);
  const ask = () => RawClient.start(t, { host, port }, 'SENTINEL get-master-addr-by-name g');
  let hasLeft = false;
  client.once('close', () => (hasLeft = true));
  moveTo('b');
  // One delay lasts 1.5 s, and all of them 10.5 s. A slow machine makes fewer queries meanwhile, never more.
  for (let queries = 0; !hasLeft; queries += 1) {
    assert.ok(queries < 30, 'the event is still held back');
    await ask();
    await delay(200);
  }
});

for (const command of ['PING', 'sentinel masters', 'client setinfo LIB-NAME go-redis'])
  test(`a new connection that sends ${command} and stays open does not delay the event for ioredis`, async (t) => {
    const { client, port, moveTo } = await startClient(t);
    const left = new Promise((resolve) => client.once('close', () => resolve('left')));
    await RawClient.start(t, { host, port }, command);
    // Timers keep their order on a slow machine, so a second delay would end after this one.
    moveTo('b');
    await delay(1_600);
    assert.equal(await Promise.race([left, delay(1_200, 'stayed')]), 'left');
  });

test('a health check that keeps asking for the primary does not delay the event for ioredis', async (t) => {
  const { client, port, moveTo } = await startClient(t);
  const check = new Redis({ host, port, enableReadyCheck: false });
  t.after(() => check.disconnect());
  check.on('error', () => undefined);
  let hasLeft = false;
  client.once('close', () => (hasLeft = true));
  moveTo('b');
  for (let queries = 0; !hasLeft; queries += 1) {
    assert.ok(queries < 30, 'the event is still held back');
    await check.call('sentinel', 'get-master-addr-by-name', 'g');
    await delay(200);
  }
});

test('a second move, at which ioredis reconnects, puts off the event of the first', async (t) => {
  const { client, moveTo } = await startClient(t);
  const left = new Promise((resolve) => client.once('close', () => resolve('left')));
  moveTo('b');
  await delay(700);
  moveTo('a');
  // The first event was due 800 ms from now, and timers keep their order on a slow machine.
  assert.equal(await Promise.race([left, delay(1_300, 'stayed')]), 'stayed');
  await left;
});
