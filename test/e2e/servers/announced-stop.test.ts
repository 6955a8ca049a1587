import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RedisStage } from '../../support/redis/redis-stage.ts';

test('a primary without a host hands over when a hook announces its stop', async (t) => {
  const stage = new RedisStage({ probeMs: 100 });
  t.after(() => stage.stop());
  await stage.startServers({ inSync: true });
  stage.writeGroup({ failover: { fencing: 'BestEffort' } });
  stage.startController();
  await stage.untilReady();
  await stage.a.withClient(async (hook) => {
    await hook.subscribe('__understudy__:stopping');
    await stage.untilPrimary(stage.b);
  });
  assert.partialDeepStrictEqual((await stage.status()).lastTransition, {
    kind: 'Switchover',
    cause: 'NodeStopping',
  });
});

test('a primary that is out of memory hands over when a hook repeats its error, and only then', async (t) => {
  const stage = new RedisStage({ probeMs: 100 });
  t.after(() => stage.stop());
  await stage.startServers({ inSync: true });
  const announce = (server: typeof stage.a, reply = /UNDERSTUDYSTOPPING/) =>
    server.withClient((hook) => assert.rejects(hook.eval("return {err='UNDERSTUDYSTOPPING now'}", 0), reply));
  // What an earlier hook has left does not keep b from taking over.
  await announce(stage.b);
  stage.writeGroup({ failover: { fencing: 'BestEffort' } });
  stage.startController();
  await stage.untilReady();
  for (const server of [stage.b, stage.a])
    await server.withClient((client) => client.config('SET', 'maxmemory', 1));
  await stage.until('a handover', async () => {
    // The handover disconnects its clients, and this may be one of them.
    await announce(stage.a, /UNDERSTUDYSTOPPING|Connection is closed/);
    return (await stage.status()).lastTransition !== undefined;
  });
  assert.partialDeepStrictEqual((await stage.status()).lastTransition, {
    kind: 'Switchover',
    cause: 'NodeStopping',
    to: stage.b.name,
  });
});
