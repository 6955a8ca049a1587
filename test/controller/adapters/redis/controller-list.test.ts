import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { describe, type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { presenceAt } from '../../../../controller/adapters/redis/presence.ts';
import { RedisNode } from '../../../../controller/adapters/redis/redis-node.ts';
import { Secret } from '../../../../controller/ports/secret.ts';
import { info } from '../../../support/redis/info.ts';
import { RedisServer } from '../../../support/redis/redis-server.ts';
import { until } from '../../../support/redis/until.ts';

const done = { kind: 'done' };
const clients = 300;
/** Less than one list of those clients. */
const listBytes = clients * 200;

async function crowdedServer(t: TestContext) {
  const server = await RedisServer.start();
  t.after(() => server.stop());
  const admin = await server.admin();
  const crowd = async (): Promise<void> => {
    for (let count = 0; count < clients; count += 1) {
      const socket = connect(server.port, server.host).on('error', () => undefined);
      t.after(() => socket.destroy());
      // Redis never closes a blocked client for being idle.
      socket.write(`AUTH ${server.password}\r\nBLPOP jobs 0\r\n`);
      await once(socket, 'data');
    }
  };
  await crowd();

  const controller = (connectionName = 'understudy:g') => {
    const password = new Secret(server.password);
    const options = { ...server.endpoint, password, connectionName, managedSettings: [] };
    const redis = new RedisNode({ ...options, commandTimeoutMs: 5_000, connectTimeoutMs: 5_000 });
    t.after(() => redis.close());
    return { redis, presence: presenceAt(redis, options) };
  };

  /** Claims as release 57238ae3 does. undefined: it has met a higher epoch. */
  const earlierRelease = async (epoch: number): Promise<number | undefined> => {
    const client = await server.admin();
    const id = Number(await client.client('ID'));
    await client.client('SETNAME', `understudy:g:${epoch}`);
    for (;;) {
      const listed = String(await client.client('LIST', 'TYPE', 'NORMAL'));
      const claims = [...listed.matchAll(/^id=(\d+) .* name=understudy:g:(\d+) /gm)];
      if (claims.some(([, , other]) => Number(other) > epoch)) return undefined;
      const lower = claims.filter(([, , other]) => Number(other) < epoch);
      if (lower.length === 0) return id;
      for (const [, other = ''] of lower) await client.client('KILL', 'ID', other);
    }
  };

  const isConnected = async (id: number | undefined) =>
    (await admin.call('CLIENT', 'LIST', 'ID', id ?? '')) !== '';
  const sentBytes = async () => {
    const reader = await server.admin();
    return Number((await info(reader, 'stats')).total_net_output_bytes);
  };
  const assertListsNothing = async (work: () => Promise<unknown>): Promise<void> => {
    const before = await sentBytes();
    await work();
    const bytes = (await sentBytes()) - before;
    assert.ok(bytes < listBytes, `Redis sent ${bytes} bytes`);
  };
  return { admin, crowd, controller, earlierRelease, isConnected, assertListsNothing };
}

describe('among many clients', { concurrency: true }, () => {
  test('checks and claims list them once, whoever connects meanwhile', async (t) => {
    const { admin, crowd, controller, assertListsNothing } = await crowdedServer(t);
    const { redis, presence } = controller();
    const [own, ...others] = (await presence.list(true)) ?? [];
    assert.deepEqual([own?.rank, others], ['own', []]);
    await assertListsNothing(async () => {
      await crowd();
      for (const epoch of [1, 1, 2]) assert.deepEqual(await redis.claim(epoch), done);
      assert.equal((await presence.list())?.length, 1);
      const lost = new Promise<void>((resolve) => redis.onLost(resolve));
      await admin.client('KILL', own?.address ?? '');
      await lost;
      assert.deepEqual(await redis.setConfig({ maxmemory: '0' }), done);
    });
  });

  test('they are not listed again when they return to a demoted primary', async (t) => {
    const { crowd, controller, assertListsNothing } = await crowdedServer(t);
    const { redis } = controller();
    assert.deepEqual(await redis.claim(1), done);
    await assertListsNothing(async () => {
      assert.deepEqual(await redis.dropClients(), done);
      await crowd();
      assert.deepEqual(await redis.claim(2), done);
    });
  });

  test("they are not listed again because of the server's idle timeout", async (t) => {
    const { admin, controller, assertListsNothing } = await crowdedServer(t);
    await admin.config('SET', 'timeout', 2);
    const { redis } = controller();
    assert.deepEqual(await redis.claim(1), done);
    await assertListsNothing(async () => {
      await sleep(3_500);
      assert.deepEqual(await redis.claim(2), done);
    });
  });

  test('a controller that waits for a live one lists them once', async (t) => {
    const { controller, assertListsNothing } = await crowdedServer(t);
    const owner = controller();
    assert.deepEqual(await owner.redis.claim(1), done);
    const { presence } = controller();
    assert.equal((await presence.peek())?.length, 1);
    await owner.presence.touch();
    await assertListsNothing(async () => assert.equal((await presence.peek())?.length, 1));
  });

  test('a claim kills an earlier release that claimed before or after our scan', async (t) => {
    const { controller, earlierRelease, isConnected } = await crowdedServer(t);
    const before = await earlierRelease(4);
    const { redis, presence } = controller();
    assert.deepEqual(await redis.claim(5), done);
    assert.equal(await isConnected(before), false);
    const after = await earlierRelease(5);
    assert.equal(await isConnected(after), true);
    await until('the rival to be listed', async () => (await presence.list())?.length === 2);
    const latest = await earlierRelease(5);
    assert.deepEqual(await redis.claim(6), done);
    assert.deepEqual([await isConnected(after), await isConnected(latest)], [false, false]);
    assert.equal(await earlierRelease(5), undefined);
  });

  test('a claim yields to a higher epoch of an earlier release that came after our scan', async (t) => {
    const { controller, earlierRelease } = await crowdedServer(t);
    const { redis, presence } = controller();
    await presence.list(true);
    await earlierRelease(9);
    const outcome = await redis.claim(8);
    assert.equal(outcome.kind === 'refused' && outcome.newerEpoch, 9);
  });

  test('a claim kills a controller that has reconnected since our scan', async (t) => {
    const { admin, controller } = await crowdedServer(t);
    const [stale, next] = [controller(), controller()];
    assert.deepEqual(await stale.redis.claim(1), done);
    const older = (await next.presence.list(true))?.find(({ rank }) => rank === 'older');
    const lost = new Promise<void>((resolve) => stale.redis.onLost(resolve));
    await admin.client('KILL', older?.address ?? '');
    await lost;
    assert.deepEqual(await stale.redis.claim(1), done);
    assert.deepEqual(await next.redis.claim(2), done);
    assert.notEqual((await stale.redis.setConfig({ maxmemory: '1' })).kind, 'done');
  });

  test('a claim succeeds at a server that accepts no further connection', async (t) => {
    const { admin, controller } = await crowdedServer(t);
    const { redis } = controller();
    await redis.observe();
    await admin.config('SET', 'maxclients', clients);
    assert.deepEqual(await redis.claim(1), done);
  });
});
