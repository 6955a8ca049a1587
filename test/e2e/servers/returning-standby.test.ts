import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RealGroup } from './real-group.ts';

test('a former primary that returns from its AOF as a replica is preserved once, and rejoins', async (t) => {
  const spec = { failover: { stoppedGraceSeconds: 1 } };
  const group = await RealGroup.start(t, { hosts: true, config: { all: ['appendonly yes'] }, spec });
  const { a, b } = group;
  await group.untilGuard(true);
  await group.untilCondition('FailoverReady', 'WouldSucceed');
  await a.fill(100);
  await a.kill();
  await group.untilPrimary(b);
  await b.fill(100, { prefix: 'later', replicas: 0 });

  await a.start(['--replicaof', '127.0.0.1', String(b.port)]);
  await group.until('a to have the later keys', async () => (await a.keys()) === 200);
  const { preserved = [] } = await group.status();
  assert.deepEqual(
    preserved.map(({ node }) => node),
    ['a'],
  );
});
