import assert from 'node:assert/strict';
import { stat, truncate } from 'node:fs/promises';
import { test } from 'node:test';
import { haveSameAppends } from '../../../../../controller/adapters/hosts/local/redis/append-only-proof.ts';
import { directClient } from '../../../../../controller/adapters/redis/direct-client.ts';
import { RedisNode } from '../../../../../controller/adapters/redis/redis-node.ts';
import { InSyncProbes } from '../../../../../controller/loop/pass/pollers/in-sync-probes.ts';
import { RedisServer } from '../../../../support/redis/redis-server.ts';
import { until } from '../../../../support/redis/until.ts';
import { wrongWallClock, yearMs } from '../../../../support/wall-clock.ts';

/** `INCR abc` is as long as a SELECT, so new writes refill a lost tail with the same bytes at the same places. */
const writeBytes = 23;
const cases = [
  { name: 'a whole AOF proves that the restarted primary has every write', lost: 0, isProved: true },
  { name: 'new writes do not hide one lost write', lost: 1 },
  { name: 'new writes do not hide a loss from before the last probe', lost: 5 },
  { name: 'an AOF that was rewritten after the last probe proves nothing', lost: 0, isRewritten: true },
  { name: 'nor does it if the clock was set back in between', lost: 0, isRewritten: true, aheadMs: yearMs },
];

const optionsOf = ({ endpoint }: RedisServer) => ({
  ...endpoint,
  connectionName: 'test',
  managedSettings: [],
  commandTimeoutMs: 5_000,
});

async function probe(servers: Record<string, RedisServer>) {
  const nodes = Object.entries(servers).map(async ([name, server]) => {
    const node = new RedisNode(optionsOf(server));
    return {
      name,
      redis: await node.observe().finally(() => node.close()),
      host: { state: 'none' } as const,
    };
  });
  return { nodes: await Promise.all(nodes) };
}

for (const { name, lost, isProved = false, isRewritten, aheadMs = 0 } of cases)
  test(name, async (t) => {
    const options = {
      password: '',
      appendonly: true,
      settings: { appendfsync: 'no', 'repl-diskless-sync-delay': '0' },
    };
    const a = await RedisServer.start(options);
    const b = await RedisServer.start({ ...options, replicaOf: a.address });
    t.after(() => Promise.all([a.stop(), b.stop()]));
    if ((await a.info('redis_version'))?.startsWith('6.')) return t.skip('Redis 6.2 has no AOF manifest');
    const write = (count: number, replicas: number) =>
      a.withClient(async (client) => {
        for (let done = 0; done < count; done += 1) await client.incr('abc');
        await client.wait(replicas, 0);
      });
    const rewritten = (server: RedisServer) =>
      until('its AOF is written', async () => (await server.info('aof_rewrite_in_progress')) === '0');
    await b.untilLinked();
    await rewritten(b);
    await write(5, 1);
    const [probes, pair] = [new InSyncProbes(), { replica: 'b', primary: 'a' }];
    const setError = wrongWallClock(t);
    setError(aheadMs);
    probes.note({ nodes: [] });
    await until('both are at one offset', async () => {
      const seen = await probe({ a, b });
      probes.note(seen);
      return probes.since(pair, seen);
    });
    setError(0);
    if (isRewritten) await a.call('BGREWRITEAOF').then(() => rewritten(a));
    await write(3, 1);
    await b.call('CONFIG', 'SET', 'masterauth', 'keeps-it-disconnected');
    await a.kill();
    const file = await a.appendOnlyFile();
    await truncate(file, (await stat(file)).size - lost * writeBytes);
    await a.start();
    await write(10, 0);
    const since = probes.since(pair, await probe({ a, b }));
    assert.equal(since?.appendedBytes, 3 * writeBytes);
    assert.ok(since.time <= Date.now());
    const keysOf = (server: RedisServer) => ({ direct: () => directClient(optionsOf(server)) });
    assert.equal(await haveSameAppends(keysOf(b), keysOf(a), since), isProved);
  });
