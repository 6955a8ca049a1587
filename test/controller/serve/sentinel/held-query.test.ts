import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { Redis } from 'ioredis';
import type { StoredGroup } from '../../../../controller/ports/store.ts';
import { Directory } from '../../../../controller/serve/clients/directory.ts';
import { SentinelServer } from '../../../../controller/serve/sentinel/server.ts';
import { RedisServer } from '../../../support/redis/redis-server.ts';
import { until } from '../../../support/redis/until.ts';
import { simSpec } from '../../../support/world/sim-group.ts';

const host = '127.0.0.1';

for (const when of ['releases its query', 'comes just before its query'])
  test(`ioredis with failoverDetector follows a move that ${when}`, async (t) => {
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
    const sentinels = [{ host, port: await server.listen(host, 0) }];
    const client = new Redis({ sentinels, name: 'g', failoverDetector: true, retryStrategy: () => 10 });
    client.on('error', () => undefined);
    t.after(() => client.disconnect());
    t.after(() => server.close());
    await once(client, 'ready');
    await delay(200); // It subscribes in the background.
    const queries = t.mock.method(directory, 'findWithPrimary');
    directory.note({ kind: 'lost', key: 'g', node: 'a' });
    const connecting = new Promise((resolve) => client.once('connecting', resolve));
    void a.kill();
    await connecting;
    if (when === 'releases its query')
      await until('its query to wait', async () => queries.mock.callCount() > 0);
    stored = { ...stored, status: { currentPrimary: 'b' } };
    directory.refresh('g');
    assert.equal(await client.set('key', 'value'), 'OK');
    assert.equal(await b.call('GET', 'key'), 'value');
  });
