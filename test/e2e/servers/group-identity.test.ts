import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { RedisServer } from '../../support/redis/redis-server.ts';
import { type GroupOptions, RealGroup } from './real-group.ts';

const setting = async (server: RedisServer, name: string) =>
  ((await server.call('CONFIG', 'GET', name)) as string[])[1];

async function markedGroup(t: TestContext, options?: GroupOptions): Promise<RealGroup> {
  const group = await RealGroup.start(t, options);
  for (const server of group.nodes)
    await group.until('a mark', async ({ groupId }) =>
      (await setting(server, 'masterauth'))?.includes(`-${groupId}-`),
    );
  return group;
}

test('two groups from one template leave each other alone', async (t) => {
  const [own, other] = await Promise.all([markedGroup(t), markedGroup(t)]);
  await own.a.fill(7);
  await other.a.fill(3);
  await Promise.all([own.killController(), other.killController()]);

  await t.test("a replica cannot log in at the other group's primary", async () => {
    await own.b.call('REPLICAOF', other.a.host, other.a.port);
    await own.until('a refusal', async () =>
      String(await other.a.call('ACL', 'LOG')).includes('understudy-replica-b'),
    );
    assert.equal(await own.b.keys(), 7);
  });

  await t.test("a controller changes nothing on the other group's server", async () => {
    const state = () =>
      Promise.all([
        other.a.call('ACL', 'LIST'),
        other.a.info('role'),
        other.a.info('sync_full'),
        setting(other.a, 'masterauth'),
      ]);
    const before = await state();
    own.writeGroup({ nodes: [own.nodeSpecs[0], { name: 'b', redis: other.a.endpoint }] });
    own.startController();
    await own.until('a finding', ({ findings }) =>
      findings?.some(({ reason }) => reason === 'ForeignServer'),
    );
    assert.notEqual((await own.command('backup', '--from', 'b', '--to', own.folder)).code, 0);
    await other.a.fill(4);
    assert.deepEqual(await state(), before);
  });
});

test('a group that has lost its record gets its ID back from its servers', async (t) => {
  const group = await markedGroup(t);
  const { groupId } = await group.status();
  assert.equal((await group.command('switchover', 'b')).code, 0);
  await group.killController();
  await rm(join(group.folder, 'group.status.json'));
  group.startController();
  await group.untilReady();
  assert.equal((await group.status()).groupId, groupId);
});

for (const moved of [['a', 'b'], ['a']])
  test(`a group that has lost its record, with new addresses for ${moved.join(' and ')}, finds its servers again`, async (t) => {
    const group = await markedGroup(t, { config: { all: ['bind 127.0.0.1 127.0.0.2'] } });
    const { a, b } = group;
    const { groupId = '' } = await group.status();
    await a.fill(7);
    await group.until('the keys on b', async () => (await b.keys()) === 7);
    await group.killController();
    await rm(join(group.folder, 'group.status.json'));
    await b.call('REPLICAOF', '127.0.0.9', a.port);
    await a.call('SAVE');
    await a.call('CONFIG', 'REWRITE');
    await a.kill('SIGTERM');
    await a.start();
    const hostOf = (name: string) => (moved.includes(name) ? '127.0.0.2' : '127.0.0.1');
    group.writeGroup({
      nodes: group.nodes.map(({ name, port }) => ({ name, redis: { host: hostOf(name), port } })),
    });
    group.startController();
    if (moved.includes('b')) {
      const { message } = await group.until('the offer', ({ findings }) =>
        findings?.find((one) => one.message.includes(`accept-mark ${groupId}`)),
      );
      assert.doesNotMatch(message, /network/);
      assert.equal((await group.command('accept-mark', 'nonsense')).code, 2);
      const wrong = await group.command('accept-mark', '0'.repeat(16), '--timeout', '1');
      assert.equal(wrong.code, 3);
      assert.match(wrong.out + wrong.err, new RegExp(`accept-mark ${groupId}`));
      assert.equal((await group.status()).groupId, undefined);
      assert.equal((await group.command('accept-mark', groupId)).code, 0);
    }
    await group.untilReady();
    assert.partialDeepStrictEqual(await group.status(), { groupId, currentPrimary: 'a' });
    assert.deepEqual([await a.keys(), await b.keys()], [7, 7]);
  });

test('a replica is pinned to an IP address without a refused write or a full resync, and released to the name', async (t) => {
  const group = await RealGroup.withoutController(t);
  const { a, b } = group;
  const nodes = group.nodes.map(({ name, port }) => ({ name, redis: { host: 'localhost', port } }));
  group.writeGroup({ nodes, failover: { fencing: 'BestEffort' } });
  group.startController();
  await group.until('the write fence', async () => (await a.info('min_slaves_good_slaves')) === '1');
  await group.killController();
  await b.call('REPLICAOF', 'localhost', a.port);
  await b.untilLinked();
  const fullResyncs = await a.info('sync_full');

  let isPinned = false;
  const writing = a.withClient(async (client) => {
    while (!isPinned) await client.incr('writes');
  });
  group.startController();
  await group.until('the address', async () => (await b.info('master_host')) === '127.0.0.1');
  await b.untilLinked();
  isPinned = true;
  await writing;
  assert.equal(await a.info('sync_full'), fullResyncs);

  await t.test('and finds its primary again after the record and the address are lost', async () => {
    await group.killController();
    await rm(join(group.folder, 'group.status.json'));
    await b.call('REPLICAOF', '127.0.0.9', a.port);
    await a.call('REPLICAOF', 'localhost', b.port);
    group.startController();
    await group.untilReady();
    assert.equal(await b.info('master_link_status'), 'up');
  });

  assert.equal((await group.command('pause')).code, 0);
  await group.killController('SIGTERM');
  assert.deepEqual([await b.info('master_host'), await setting(b, 'masterauth')], ['localhost', '']);
});
