import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RedisServer } from '../../support/redis/redis-server.ts';
import { RealGroup } from './real-group.ts';

const hasSetting = async (server: RedisServer, name: string): Promise<boolean> =>
  ((await server.call('CONFIG', 'GET', name)) as string[]).length > 0;

async function untilSet(group: RealGroup, name: string): Promise<void> {
  await group.untilReady();
  for (const node of group.nodes)
    await group.until(name, async () => ((await node.call('CONFIG', 'GET', name)) as string[])[1] === 'yes');
}

test('a resync that fails over the dual channel names that setting, and completes without it', async (t) => {
  const dualChannel = 'dual-channel-replication-enabled';
  const group = await RealGroup.withoutController(t);
  const { a, b } = group;
  if (!/^9\.[01]\.0$/.test((await a.info('valkey_version')) ?? ''))
    return t.skip('this server lacks the bug');
  group.writeGroup({ redis: { config: { [dualChannel]: 'yes', 'repl-diskless-sync-delay': '0' } } });
  group.startController();
  await untilSet(group, dualChannel);
  await a.call('HSETEX', 'quote', 'EX', 86_400, 'FIELDS', 1, 'bid', 7);
  await b.withClient((client) =>
    client.multi().call('REPLICAOF', 'NO', 'ONE').call('REPLICAOF', a.host, a.port).exec(),
  );
  const { message } = await group.until('the finding', ({ findings }) =>
    findings?.find(({ reason }) => reason === 'ResyncFailing'),
  );
  assert.match(message, new RegExp(dualChannel));
  assert.match(a.log, /Can't store key/);
  assert.equal((await group.status()).internal?.temporarySettings, undefined);
  group.writeGroup({ redis: { config: { [dualChannel]: 'no' } } });
  await b.untilLinked();
  assert.equal(await b.call('HGET', 'quote', 'bid'), '7');
});

test('with the advised setting, the primary survives switchovers under VADD with CAS', async (t) => {
  const setting = 'vset-force-single-threaded-execution';
  const group = await RealGroup.withoutController(t);
  const { a, b } = group;
  if (!(await hasSetting(a, setting))) return t.skip('this server has no vector sets');
  const redis = { config: { [setting]: 'yes' } };
  group.writeGroup({ redis });
  group.startController();
  await untilSet(group, setting);
  for (const [from, to] of [
    [a, b],
    [b, a],
  ] as const) {
    const add = (client: Awaited<ReturnType<RedisServer['admin']>>, name: string) =>
      client.call('VADD', 'points', 'VALUES', 2, Math.random(), Math.random(), name, 'CAS');
    // Each writer ends with the demotion.
    const writers = Array.from({ length: 8 }, (_, writer) =>
      from
        .withClient(async (client) => {
          for (let count = 0; ; count += 1) await add(client, `${from.name}-${writer}-${count}`);
        })
        .catch(() => undefined),
    );
    group.writeGroup({ redis, primary: to.name });
    await group.untilPrimary(to);
    await Promise.all(writers);
    assert.notEqual((await group.status()).lastTransition?.kind, 'Failover');
    await group.untilReady();
  }
  await b.restart();
  assert.deepEqual(await b.call('CONFIG', 'GET', setting), [setting, 'yes']);
});
