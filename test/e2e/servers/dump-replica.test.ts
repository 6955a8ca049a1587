import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import * as fc from 'fast-check';
import { dumpReplica } from '../../../controller/adapters/backup/keys/dump-replica.ts';
import { inspectRdb } from '../../../controller/adapters/backup/rdb/read-rdb.ts';
import { directClient } from '../../../controller/adapters/redis/direct-client.ts';
import type { RedisNodeOptions } from '../../../controller/adapters/redis/options.ts';
import { BulkConnection } from '../../../controller/adapters/redis/transport/bulk-connection.ts';
import type { DirectClient } from '../../../controller/ports/direct-client.ts';
import { dataSets, fingerprint, writeData } from '../../controller/adapters/backup/generated-data.ts';
import { propertyRuns } from '../../properties/property-runs.ts';
import { RedisServer } from '../../support/redis/redis-server.ts';
import { until } from '../../support/redis/until.ts';

/** Loads `rdb`, if given. The fingerprint needs DEBUG, which Redis 7 and later refuse by default. */
async function start(t: TestContext, rdb?: AsyncIterable<Buffer>): Promise<RedisServer> {
  const server = await RedisServer.prepare({ password: '', config: ['databases 300'] });
  t.after(() => server.stop());
  if (rdb !== undefined) await writeFile(join(server.directory, 'dump.rdb'), rdb);
  const isSix = execFileSync(server.binary, ['--version']).includes('v=6.');
  await server.start(isSix ? [] : ['--enable-debug-command', 'yes']);
  return server;
}

/** The server has no user of that name, so it rejects itself as the resync guard would. */
async function disconnect(server: RedisServer): Promise<void> {
  for (const setting of ['masteruser', 'masterauth']) await server.call('CONFIG', 'SET', setting, 'nobody');
  await server.call('REPLICAOF', server.host, server.port);
}

/** `afterScan` runs after each SCAN, and may change its reply. */
async function dump(server: RedisServer, afterScan = async (_keys: Buffer[]): Promise<unknown> => undefined) {
  const options = server.endpoint as RedisNodeOptions;
  const direct = (): DirectClient => {
    const client = directClient(options);
    return {
      disconnect: () => client.disconnect(),
      async callBuffer(command, ...args) {
        const reply = await client.callBuffer(command, ...args);
        if (command === 'SCAN') await afterScan((reply as [Buffer, Buffer[]])[1]);
        return reply;
      },
    };
  };
  const request = { runId: (await server.info('run_id')) ?? '', signal: new AbortController().signal };
  return dumpReplica({ direct, bulk: () => BulkConnection.open(options) }, request);
}

test('the server and the RDB reader load the dump of a disconnected replica, with every type, database and expiry time', async (t) => {
  const replica = await start(t);
  const seed = propertyRuns().seed ?? Date.now();
  const data = (await fc.sample(await replica.withClient(dataSets), { seed, numRuns: 2 })).flat();
  await replica.withClient((redis) => writeData(redis, data));
  await replica.withClient((redis) => redis.set(randomBytes(20_000), randomBytes(1_000_000)));
  const expected = await replica.withClient(fingerprint);
  await disconnect(replica);
  const { replicationId, content } = await dump(replica);
  const loaded = await start(t, content);
  assert.equal(replicationId, await replica.info('master_replid'));
  assert.deepEqual(await loaded.withClient(fingerprint), expected);
  const own = await inspectRdb(createReadStream(join(loaded.directory, 'dump.rdb')));
  await loaded.call('SAVE');
  const { flavor, version, writer } = await inspectRdb(createReadStream(join(loaded.directory, 'dump.rdb')));
  assert.partialDeepStrictEqual(own, { flavor, version, writer, keys: Object.keys(expected).length });
});

test('the dump of a replica without keys has its functions', async (t) => {
  const replica = await start(t);
  if ((await replica.info('redis_version'))?.startsWith('6.')) return t.skip('this server has no functions');
  await replica.call(
    'FUNCTION',
    'LOAD',
    "#!lua name=lib\nredis.register_function('answer', function() return 42 end)",
  );
  await disconnect(replica);
  const loaded = await start(t, (await dump(replica)).content);
  assert.equal(await loaded.call('FCALL', 'answer', 0), 42);
});

test('a key that SCAN returns again is written once', async (t) => {
  const replica = await start(t);
  await replica.fill(10_000, { replicas: 0 });
  await disconnect(replica);
  let last: Buffer[] = [];
  const { content } = await dump(replica, async (keys) => {
    const repeats = [...last, ...keys.slice(0, 1)];
    last = keys.slice(-3);
    keys.push(...repeats);
  });
  assert.equal(await (await start(t, content)).keys(), 10_000);
});

test('a key that expires during the dump is left out', async (t) => {
  const replica = await start(t);
  await replica.call('SET', 'lasting', 1);
  await replica.call('SET', 'brief', 1, 'PX', 1_000);
  await disconnect(replica);
  const expiry = () => until('the expiry', async () => (await replica.call('GET', 'brief')) === null);
  assert.equal((await inspectRdb((await dump(replica, expiry)).content)).keys, 1);
});

const changes: readonly (readonly [string, (replica: RedisServer) => Promise<unknown>, RegExp])[] = [
  ['is promoted', (replica) => replica.call('REPLICAOF', 'NO', 'ONE'), /no longer a replica/],
  [
    'has a new replication ID',
    (replica) => replica.call('REPLICAOF', 'NO', 'ONE').then(() => disconnect(replica)),
    /data changed/,
  ],
  [
    'loses its keys at the same offset',
    (replica) =>
      replica.call('CONFIG', 'SET', 'replica-read-only', 'no').then(() => replica.call('FLUSHALL')),
    /has 1 key, but 0 were read/,
  ],
  ['restarts', (replica) => replica.restart(), /closed|ECONNRESET|EPIPE|destroyed/],
];
for (const [what, change, message] of changes)
  test(`the dump fails if the replica ${what} meanwhile`, async (t) => {
    const replica = await start(t);
    await replica.call('SET', 'key', 1);
    await disconnect(replica);
    await assert.rejects(inspectRdb((await dump(replica, () => change(replica))).content), message);
  });
