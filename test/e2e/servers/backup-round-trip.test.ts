import assert from 'node:assert/strict';
import { delimiter, dirname } from 'node:path';
import { type TestContext, test } from 'node:test';
import * as fc from 'fast-check';
import { inBlocks } from '../../../controller/adapters/backup/chunks.ts';
import { inspectRdb } from '../../../controller/adapters/backup/rdb/read-rdb.ts';
import { BackupStage, setEnv } from '../../controller/adapters/backup/backup-stage.ts';
import {
  dataSets,
  deleteVectorSets,
  fingerprint,
  writeData,
} from '../../controller/adapters/backup/generated-data.ts';
import { propertyRuns } from '../../properties/property-runs.ts';
import { until } from '../../support/redis/until.ts';

/** The redis-server on the controller's machine; absent: the same as on the nodes. */
const localServer = process.env.UNDERSTUDY_CONTROLLER_SERVER;

async function start(t: TestContext): Promise<BackupStage> {
  const stage = await BackupStage.start(t, ['databases 300', 'maxmemory-policy allkeys-lfu']);
  if (localServer !== undefined) setEnv(t, 'PATH', dirname(localServer) + delimiter + process.env.PATH);
  return stage;
}

/** With these on the primary only, equal values have different bytes there and in the backup. */
const otherEncodings = {
  rdbcompression: 'no',
  'hash-max-ziplist-entries': 0,
  'zset-max-ziplist-entries': 0,
  'set-max-intset-entries': 0,
  'list-max-ziplist-size': 2,
  'stream-node-max-entries': 2,
};

test('generated data of every type is verified, compares as equal, and is restored by keys', async (t) => {
  const stage = await start(t);
  const { a } = stage.servers;
  for (const setting of Object.entries(otherEncodings)) await a.call('CONFIG', 'SET', ...setting);
  const property = fc.property(
    await a.withClient(dataSets),
    fc.integer({ min: 7, max: 300 }),
    async (data, chunkBytes) => {
      await a.withClient((redis) => writeData(redis, data));
      const expected = await a.withClient(fingerprint);
      const count = Object.keys(expected).length;
      const { backup } = await stage.backUp();
      assert.deepEqual([backup.node, backup.keys, backup.problem], ['b', count, undefined]);
      if (localServer === undefined) assert.equal(backup.notLoaded, undefined);
      const whole = await stage.latest();
      assert.equal((await inspectRdb(whole.open())).keys, count);

      // Module values are compared by their bytes, and each node builds a vector set's graph at random.
      const vectorSets = await a.withClient(deleteVectorSets);
      const { missing, otherValue, otherExpiry } = await stage.diff();
      assert.deepEqual([missing.length, otherValue, otherExpiry], [vectorSets, [], []]);

      await a.call('FLUSHALL');
      const copy = { ...whole, open: () => inBlocks(whole.open(), chunkBytes) };
      assert.deepEqual(await stage.restore({ copy }), { restored: count, kept: 0, expired: 0 });
      assert.deepEqual(await a.withClient(fingerprint), expected);
      assert.deepEqual(await stage.diff(), { missing: [], otherValue: [], otherExpiry: [] });
    },
  );
  await fc.assert(property, { ...propertyRuns(), numRuns: 3, endOnFailure: true });
});

test('generated data of every type is restored whole', async (t) => {
  const stage = await start(t);
  const { servers } = stage;
  const seed = propertyRuns().seed ?? Date.now();
  const data = (await fc.sample(await servers.a.withClient(dataSets), { seed, numRuns: 2 })).flat();
  await servers.a.withClient((redis) => writeData(redis, data));
  const expected = await servers.a.withClient(fingerprint);
  await stage.backUp();
  await servers.a.call('FLUSHALL');
  await servers.a.fill(1);
  servers.startController();
  await servers.untilReady();
  const { code, err } = await servers.command('restore', 'latest', '--yes');
  assert.equal(code, 0, err);
  await servers.untilReady();
  for (const node of servers.nodes) assert.deepEqual(await node.withClient(fingerprint), expected);
});

test('a hash whose fields have all expired is not missing, and replaces no live key', async (t) => {
  const stage = await start(t);
  const { a, b } = stage.servers;
  const [command] = (await a.call('COMMAND', 'INFO', 'hpexpire')) as unknown[];
  if (command === null) return t.skip('this server has no field TTLs');
  await stage.replicated();
  for (const node of [a, b]) await node.call('DEBUG', 'SET-ACTIVE-EXPIRE', 0);
  const expiresAt = Date.now() + 3_000;
  await a.withClient(async (redis) => {
    await redis.hset('partly', 'lasting', 1);
    for (const [key, value] of Object.entries({ small: 'x', large: 'x'.repeat(100), partly: 'x' })) {
      await redis.hset(key, 'field', value);
      await redis.call('HPEXPIREAT', key, expiresAt, 'FIELDS', 1, 'field');
    }
  });
  await stage.backUp();
  await until('the fields to expire', async () => Date.now() > expiresAt + 500);
  await a.call('FLUSHALL');
  await a.call('HSET', 'small', 'field', 'live');
  const { missing, otherValue } = await stage.diff();
  const { restored } = await stage.restore({ replace: true });
  assert.equal(await a.call('HGET', 'small', 'field'), 'live');
  assert.deepEqual([missing, otherValue, restored], [['partly'], [], 1]);
  assert.deepEqual(await a.call('HMGET', 'partly', 'lasting', 'field'), ['1', null]);
});
