/** Both servers and the controller lose their power, and one AOF its end. The lost writes only changed values. */
import assert from 'node:assert/strict';
import { readdir, stat, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { RedisServer } from '../../support/redis/redis-server.ts';
import { RealGroup } from './real-group.ts';

const orders = Array.from({ length: 20 }, (_, at) => `order:${at}`);

async function setOrders(primary: RedisServer, value: string): Promise<void> {
  await primary.withClient(async (client) => {
    for (const order of orders) await client.set(order, value);
    assert.equal(await client.wait(1, 30_000), 1);
  });
}

/** The file to which Redis appends, and its size. */
async function endOfAof(server: RedisServer): Promise<readonly [string, number]> {
  // The reply follows the write of the file.
  await server.call('PING');
  const names = await readdir(server.directory, { recursive: true });
  const name = names
    .filter((one) => /(incr|appendonly)\.aof$/.test(one))
    .sort()
    .at(-1);
  const file = join(server.directory, name ?? assert.fail('no AOF'));
  return [file, (await stat(file)).size];
}

const untilRewritten = (group: RealGroup): Promise<unknown> =>
  group.until('the end of all rewrites', async () => {
    const sections = await Promise.all(group.nodes.map((node) => node.call('INFO', 'persistence')));
    return !/aof_rewrite_(in_progress|scheduled):1/.test(sections.join());
  });

async function startGroup(t: TestContext): Promise<RealGroup> {
  const group = await RealGroup.start(t, { hosts: true, config: { all: ['appendonly yes'] } });
  await group.untilGuard(true);
  await untilRewritten(group);
  await setOrders(group.a, 'open');
  return group;
}

/** Confirms that the orders are paid while no controller sees it, and cuts the power. `unlucky` loses those writes. */
async function cutPower(group: RealGroup, unlucky: RedisServer): Promise<void> {
  await group.killController();
  const [file, size] = await endOfAof(unlucky);
  await setOrders(group.a, 'paid');
  for (const node of group.nodes) await node.call('PING');
  for (const node of group.nodes) await node.kill();
  await truncate(file, size);
}

async function assertPaidOn(group: RealGroup, primary: RedisServer): Promise<void> {
  await group.until('replication', async () => {
    const links = await Promise.all(group.nodes.map((node) => node.info('master_link_status')));
    return links.includes('up');
  });
  assert.equal(await primary.info('role'), 'master');
  assert.deepEqual(new Set((await primary.call('MGET', ...orders)) as string[]), new Set(['paid']));
}

test("the standby takes over if the primary's AOF has lost its end, although it is back last", async (t) => {
  const group = await startGroup(t);
  await cutPower(group, group.a);
  await group.a.start();
  group.startController();
  await group.until('the wait', ({ findings }) =>
    findings?.some(({ reason }) => reason === 'PrimaryUnverified'),
  );
  await group.b.start();
  await assertPaidOn(group, group.b);
});

for (const [unlucky, lucky] of [
  ['a', 'b'],
  ['b', 'a'],
] as const)
  test(`${lucky} is primary if ${unlucky} has lost writes, after a rewrite of its AOF and with keys that expire`, async (t) => {
    const group = await startGroup(t);
    for (let round = 0; round < 10; round += 1) await setOrders(group.a, 'open');
    const before = (await group.status()).primaryLastSeen?.time;
    await group.node(lucky).call('BGREWRITEAOF');
    await untilRewritten(group);
    await group.until('the new size in status', async ({ primaryLastSeen: seen }) => {
      const [file] = seen?.replicaFiles ?? [];
      const size = lucky === 'a' ? seen?.aofBytes : file?.aofBytes;
      return seen?.time !== before && size === Number(await group.node(lucky).info('aof_current_size'));
    });
    await group.a.withClient(async (client) => {
      for (let at = 100; at < 400; at += 1)
        await client.set(`session:${at}`, 'x', 'PX', at < 300 ? 3_000 : 600_000);
    });
    await cutPower(group, group.node(unlucky));
    for (const node of [group.b, group.a]) await node.start();
    await group.until('the keys to expire', async () => (await group.a.keys()) === orders.length + 100);
    group.startController();
    await assertPaidOn(group, group.node(lucky));
  });
