import assert from 'node:assert/strict';
import { rm, stat, truncate } from 'node:fs/promises';
import { dirname } from 'node:path';
import { type TestContext, test } from 'node:test';
import { compareContent } from '../../../controller/adapters/backup/keys/compare-content.ts';
import { directClient } from '../../../controller/adapters/redis/direct-client.ts';
import type { RedisNodeOptions } from '../../../controller/adapters/redis/options.ts';
import { BulkConnection } from '../../../controller/adapters/redis/transport/bulk-connection.ts';
import type { GroupNode } from '../../../controller/ports/group-nodes.ts';
import { RedisServer } from '../../support/redis/redis-server.ts';
import { until } from '../../support/redis/until.ts';
import { RealGroup } from './real-group.ts';

const hasFieldTtls = await RedisServer.start({ password: '' }).then(async (server) => {
  const [command] = (await server.call('COMMAND', 'INFO', 'HPEXPIREAT')) as unknown[];
  await server.stop();
  return command !== null;
});
const options = { skip: hasFieldTtls ? false : 'this server has no field TTLs' };

const tomorrow = Date.now() + 86_400_000;

/** Hashes without a TTL, whose fields all expire at `at(index)`. */
const writeHashes = (server: RedisServer, prefix: string, count: number, at: (index: number) => number) =>
  server.withClient(async (client) => {
    const writes = client.pipeline();
    for (let index = 0; index < count; index += 1) {
      writes.hset(`${prefix}:${index}`, 'bid', 7, 'ask', 8);
      writes.call('HPEXPIREAT', `${prefix}:${index}`, at(index), 'FIELDS', 2, 'bid', 'ask');
    }
    await writes.exec();
  });

const untilPast = (time: number) => until('the fields to expire', async () => Date.now() > time);

const untilReplicated = ({ a, b }: RealGroup, keys: number) =>
  until('the keys on both nodes', async () => (await a.keys()) === keys && (await b.keys()) === keys);

/** The size of the AOF before each of the last two writes: a hash that stays, and a further field of it. */
interface Sizes {
  readonly beforeHash: number;
  readonly beforeField: number;
}

/** Stops everything cleanly while 300 hashes expire. */
async function reboot(
  t: TestContext,
  persistence: string,
  damage?: (file: string, sizes: Sizes) => Promise<void>,
): Promise<RealGroup> {
  const group = await RealGroup.start(t, { hosts: true, config: { all: [persistence] } });
  const { a, b } = group;
  await group.untilGuard(true);
  await a.fill(20);
  const expiry = Date.now() + 4_000;
  await writeHashes(a, 'quote', 300, () => expiry);
  const file = await a.appendOnlyFile();
  const { size: beforeHash } = await stat(file);
  await writeHashes(a, 'order', 1, () => tomorrow);
  const { size: beforeField } = await stat(file);
  await a.call('HSET', 'order:0', 'state', 'filled');
  await until('the last write', async () => (await b.call('HGET', 'order:0', 'state')) === 'filled');
  await group.killController('SIGTERM');
  for (const node of [a, b]) await node.kill('SIGTERM');
  await damage?.(file, { beforeHash, beforeField });
  await untilPast(expiry);
  for (const node of [a, b]) await node.start();
  await until('the primary to delete the hashes', async () => (await a.keys()) <= 21);
  group.startController();
  return group;
}

for (const persistence of ['appendonly yes', 'save 3600 1'])
  test(`hashes that expire during a clean reboot are no loss, with ${persistence}`, options, async (t) => {
    const group = await reboot(t, persistence);
    await group.untilPrimary(group.a);
    await group.untilReady();
    await untilReplicated(group, 21);
    const { lastTransition, preserved = [] } = await group.status();
    assert.deepEqual([lastTransition, preserved], [undefined, []]);
  });

test('hashes that expire do not hide that the primary has lost its files', options, async (t) => {
  const group = await reboot(t, 'appendonly yes', (file) => rm(dirname(file), { recursive: true }));
  await group.untilPrimary(group.b);
  assert.equal(await group.b.call('HGET', 'order:0', 'state'), 'filled');
});

// Which node leads depends on whether the comparison of content ends within the controller's wait.
for (const [what, end, missingKeys, changedKeys] of [
  ['a hash', 'beforeHash', 1, 0],
  ['a field', 'beforeField', 0, 1],
] as const)
  test(
    `${what} that the primary has lost survives, although expiry has regrown its AOF`,
    options,
    async (t) => {
      const group = await reboot(t, 'appendonly yes', (file, sizes) => truncate(file, sizes[end]));
      const { a, b } = group;
      await group.until('a linked replica', async () =>
        [await a.info('master_link_status'), await b.info('master_link_status')].includes('up'),
      );
      if ((await b.info('role')) === 'master')
        return assert.equal(await b.call('HGET', 'order:0', 'state'), 'filled');
      const kept = await group.until('the comparison', ({ preserved }) =>
        preserved?.find(({ comparison }) => comparison),
      );
      assert.partialDeepStrictEqual(kept, {
        node: 'b',
        comparison: { result: 'KeysDiffer', missingKeys, changedKeys },
      });
    },
  );

test('a switchover completes while hashes expire', options, async (t) => {
  const group = await RealGroup.start(t);
  const now = Date.now();
  await writeHashes(group.a, 'quote', 5_000, (index) => now + 500 + 2 * index);
  group.writeGroup({ primary: 'b' });
  await group.untilPrimary(group.b);
  await group.untilReady();
  assert.equal((await group.status()).failedAttempt, undefined);
});

function nodeOf({ endpoint }: RedisServer): GroupNode {
  const options = endpoint as RedisNodeOptions;
  return { direct: () => directClient(options), bulk: () => BulkConnection.open(options) } as GroupNode;
}

test(
  "a hash that only the replica has is a difference until it expires by the servers' clocks",
  options,
  async (t) => {
    const [primary, replica] = [
      await RedisServer.start({ password: '' }),
      await RedisServer.start({ password: '' }),
    ];
    t.after(() => Promise.all([primary.stop(), replica.stop()]));
    const compared = async () => {
      const [primaryRunId = '', replicaRunId = ''] = [
        await primary.info('run_id'),
        await replica.info('run_id'),
      ];
      const command = { primaryRunId, replicaRunId, signal: new AbortController().signal };
      return compareContent(nodeOf(replica), nodeOf(primary), command);
    };
    const expiry = Date.now() + 2_000;
    await writeHashes(replica, 'quote', 1, () => expiry);
    for (const setting of ['masteruser', 'masterauth'])
      await replica.call('CONFIG', 'SET', setting, 'nobody');
    await replica.call('REPLICAOF', primary.host, primary.port);
    const clock = t.mock.method(Date, 'now', () => tomorrow);
    assert.partialDeepStrictEqual(await compared(), { state: 'different', lacksKey: true });
    clock.mock.restore();
    await untilPast(expiry + 100);
    assert.deepEqual([await replica.keys(), await compared()], [1, { state: 'equal' }]);
  },
);
