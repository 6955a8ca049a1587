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
