import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RedisServer } from '../../support/redis/redis-server.ts';
import { RealGroup } from './real-group.ts';

const writeByScript = (redis: RedisServer): Promise<unknown> =>
  redis.call('EVAL', "return redis.call('SET', KEYS[1], 1)", 1, 'scripted');

async function ignoresFence(redis: RedisServer): Promise<boolean> {
  await redis.call('CONFIG', 'SET', 'min-replicas-to-write', 5);
  await assert.rejects(redis.call('SET', 'plain', 1), /NOREPLICAS/);
  const reply = await writeByScript(redis).catch(String);
  await redis.call('CONFIG', 'SET', 'min-replicas-to-write', 0);
  assert.match(String(reply), /^OK$|NOREPLICAS/);
  return reply === 'OK';
}

test('a server is reported as critical exactly if its scripts ignore the fence, and the primary still moves', async (t) => {
  const group = await RealGroup.withoutController(t);
  const isAffected = await ignoresFence(group.a);
  const assertReported = async (): Promise<void> => {
    const { findings = [] } = await group.status();
    assert.deepEqual(
      findings
        .filter(({ reason }) => reason === 'ScriptsBypassFence')
        .map(({ severity, subject }) => `${severity} ${subject}`),
      isAffected ? ['critical a', 'critical b'] : [],
    );
  };
  group.startController();
  await group.untilReady();
  await assertReported();
  for (const command of ['status', 'doctor'])
    assert.equal((await group.command(command)).out.includes('6.2.7'), isAffected, command);
  assert.equal(await writeByScript(group.a), 'OK');

  const { code, err } = await group.command('switchover', 'b');
  assert.equal(code, 0, err);
  await group.untilReady();
  await group.b.kill();
  await group.untilPrimary(group.a);
  await group.until('a write to be accepted', () => group.a.call('SET', 'later', 1).catch(() => undefined));
  await assertReported();
});
