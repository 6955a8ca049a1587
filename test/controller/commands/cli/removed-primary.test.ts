import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { assertNoWriteLost } from '../../../support/redis/acknowledged-writes.ts';
import { freePort } from '../../../support/redis/free-port.ts';
import { RedisStage } from '../../../support/redis/redis-stage.ts';

test('a controller that starts after the primary was removed routes to it, hands over, and then dismisses it', async (t) => {
  const stage = new RedisStage({ nodes: ['a', 'b', 'c'] });
  t.after(() => stage.stop());
  await stage.startServers({ inSync: true });
  stage.writeGroup();
  stage.startController();
  await stage.untilReady();
  const replicationUser = () => stage.a.call('CONFIG', 'GET', 'masteruser').then(String);
  await stage.until('the guard', async () => /understudy/.test(await replicationUser()) || undefined);
  await stage.killController();

  const removal = { primary: 'b', nodes: stage.nodeSpecs.slice(1) };
  stage.writeGroup({ ...removal, paused: true });
  assert.match((await stage.command('status')).out, /a has left spec.nodes, but is still the primary/);
  const sentinel = { host: '127.0.0.1', port: await freePort() };
  stage.startController('--sentinel', `127.0.0.1:${sentinel.port}`);
  await stage.untilCondition('Paused', 'Paused');
  const client = new Redis({ sentinels: [sentinel], name: 'stage', password: stage.a.password });
  client.on('error', () => undefined);
  t.after(() => client.disconnect());
  assert.deepEqual(await client.call('CONFIG', 'GET', 'port'), ['port', String(stage.a.port)]);

  const acknowledged: string[] = [];
  stage.writeGroup(removal);
  for (let count = 0; (await stage.status()).nodes?.length !== 2; count += 1) {
    assert.ok(count < 100_000, stage.logs());
    if ((await client.set(`key:${count}`, 1).catch(() => undefined)) === 'OK')
      acknowledged.push(`key:${count}`);
  }
  await stage.untilPrimary(stage.b);
  await assertNoWriteLost(acknowledged, stage.b.address);
  assert.equal(await stage.a.info('role'), 'slave');
  await stage.until('the dismissal', async () => !/understudy/.test(await replicationUser()) || undefined);
});
