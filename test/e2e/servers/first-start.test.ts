import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { RedisStage } from '../../support/redis/redis-stage.ts';

/** Starts a controller on two servers that have a password and no masterauth, and returns its complaints. */
async function firstStart(t: TestContext, prepare: (stage: RedisStage) => Promise<unknown>) {
  const stage = new RedisStage({
    server: { appendonly: true, settings: { 'repl-diskless-sync-delay': '1' } },
  });
  t.after(() => stage.stop());
  await stage.startServers({ inSync: true });
  await stage.a.call('CONFIG', 'SET', 'masterauth', '');
  await prepare(stage);
  stage.writeGroup({ failover: { fencing: 'BestEffort' } });
  stage.startController();
  await stage.untilReady();
  await stage.untilCondition('FailoverReady', 'WouldSucceed');
  assert.doesNotMatch(stage.b.log, /NOAUTH/);
  const { events = [] } = await stage.status();
  assert.ok(events.some(({ reason }) => reason === 'LoginWrong'));
  return [
    ...events.filter(({ severity }) => severity !== 'info').map(({ reason }) => reason),
    ...stage.log.split('\n').filter((line) => /"level":[456]0/.test(line)),
  ];
}

test('two empty servers are joined without a warning or a rejected login', async (t) => {
  const complaints = await firstStart(t, async ({ b }) => {
    await b.call('REPLICAOF', 'NO', 'ONE');
    await b.call('CONFIG', 'SET', 'masterauth', '');
  });
  assert.deepEqual(complaints, []);
});

test('a pair that replicates already is taken over without a warning', async (t) => {
  assert.deepEqual(await firstStart(t, ({ a }) => a.fill(3)), []);
});
