import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { describe, type TestContext, test } from 'node:test';
import { RedisNode } from '../../../controller/adapters/redis/redis-node.ts';
import { Secret } from '../../../controller/ports/secret.ts';
import { fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import type { WriteBlock } from '../../../reconcilers/facts/observation.ts';
import { info } from '../../support/redis/info.ts';
import { RedisServer } from '../../support/redis/redis-server.ts';
import { until } from '../../support/redis/until.ts';

/** A primary, and a controller's connection to it whose user has these rights. */
async function primaryFor(t: TestContext, ...rights: string[]) {
  const server = await RedisServer.start({ save: '3600 1' });
  const admin = await server.admin();
  await admin.acl('SETUSER', 'understudy', 'on', '>secret', '+@all', ...rights);
  const node = new RedisNode({
    ...server.endpoint,
    username: 'understudy',
    password: new Secret('secret'),
    connectionName: 'understudy:writes',
    managedSettings: ['min-replicas-to-write'],
    triesWrites: true,
    connectTimeoutMs: 10_000,
    commandTimeoutMs: 10_000,
  });
  t.after(async () => {
    node.close();
    await server.stop();
  });
  assert.equal((await node.claim(1)).kind, 'done');
  const finds = (block: WriteBlock | undefined) =>
    until(`the probe to find ${block}`, async () => {
      const view = await node.observe();
      return view.state === 'answers' && view.role === 'primary' && view.writeBlock === block;
    });
  return { server, admin, node, finds };
}

describe('the probe of a primary', { concurrency: true }, () => {
  test('finds a pause, which can then be ended, and changes no data', async (t) => {
    const { admin, node, finds } = await primaryFor(t, 'allkeys');
    await admin.client('PAUSE', 600_000, 'WRITE');
    await finds('pause');
    assert.equal((await node.resumeWrites('pause')).kind, 'done');
    await until('a trial to be answered', async () => {
      await finds(undefined);
      return (await admin.info('commandstats')).includes('cmdstat_setrange');
    });
    assert.equal(await admin.dbsize(), 0);
    assert.equal((await info(admin, 'persistence')).rdb_changes_since_last_save, '0');
  });

  test('reports no refusal from before the write fence was lifted', async (t) => {
    const { node, finds } = await primaryFor(t, 'allkeys');
    await node.setConfig({ 'min-replicas-to-write': fenceValues.closedByController });
    await finds('replicas');
    await node.setConfig({ 'min-replicas-to-write': fenceValues.off });
    const view = await node.observe();
    assert.ok(view.state === 'answers' && view.role === 'primary');
    assert.equal(view.writeBlock, undefined);
  });

  test('finds a pause by a waiting writer, if its own user may not write', async (t) => {
    const { server, admin, node, finds } = await primaryFor(t);
    const writer = await server.admin();
    await admin.client('PAUSE', 600_000, 'WRITE');
    const written = writer.incr('orders');
    await until('the writer to wait', async () => (await info(admin, 'clients')).blocked_clients === '1');
    await finds('pause');
    await node.resumeWrites('pause');
    assert.equal(await written, 1);
  });

  test('finds a pause among many blocked workers without listing them at every trial', async (t) => {
    const { server, admin, node, finds } = await primaryFor(t);
    const workers = await Promise.all(Array.from({ length: 400 }, () => server.admin()));
    for (const worker of workers) worker.blpop('jobs', 0).catch(() => undefined);
    await until('the workers to wait', async () => (await info(admin, 'clients')).blocked_clients === '400');
    const writer = await server.admin();
    await admin.client('PAUSE', 600_000, 'WRITE');
    const written = writer.incr('orders');
    await finds('pause');
    await admin.config('RESETSTAT');
    await until(
      'two more trials',
      async () => {
        await finds('pause');
        return /cmdstat_ping:calls=(?!1,)/.test(await admin.info('commandstats'));
      },
      { everyMs: 300 },
    );
    const { total_net_output_bytes: bytes } = await info(admin, 'stats');
    assert.ok(Number(bytes) < 400 * 200, `Redis sent ${bytes} bytes`);
    await node.resumeWrites('pause');
    assert.equal(await written, 1);
  });

  for (const rights of [['allkeys'], []])
    test(`finds a failed save, ${rights.length === 0 ? 'without' : 'with'} the right to write`, async (t) => {
      const { server, admin, finds } = await primaryFor(t, ...rights);
      await rm(server.directory, { recursive: true });
      await admin.bgsave();
      await finds('disk');
      await admin.config('SET', 'stop-writes-on-bgsave-error', 'no');
      await finds(undefined);
    });

  test('tells a lack of memory from a lack of replicas', async (t) => {
    const { admin, finds } = await primaryFor(t, 'allkeys');
    await admin.config('SET', 'min-replicas-to-write', 2);
    await finds('replicas');
    await admin.config('SET', 'maxmemory', 1);
    await finds('memory');
  });

  test('finds a FAILOVER that waits for its replica, which can then be aborted', async (t) => {
    const { server, admin, node, finds } = await primaryFor(t, 'allkeys');
    await admin.config('SET', 'repl-diskless-sync-delay', 0);
    const replica = await RedisServer.start({ replicaOf: server.address, password: server.password });
    t.after(() => replica.stop());
    await until('the replica to be online', async () => (await admin.info()).includes('state=online'));
    await (await replica.admin()).client('PAUSE', 600_000, 'WRITE');
    await admin.set('unacknowledged', 1);
    await admin.call('FAILOVER');
    await finds('failover');
    assert.equal((await node.resumeWrites('failover')).kind, 'done');
    assert.equal(await admin.set('accepted', 1), 'OK');
  });
});
