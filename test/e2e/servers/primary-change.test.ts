import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RealGroup } from './real-group.ts';

test('a switchover keeps every key, and the old primary replicates from the new one', async (t) => {
  const group = await RealGroup.start(t);
  await group.a.fill(200, { replicas: 0 });
  const { code, err } = await group.command('switchover', 'b');
  assert.equal(code, 0, err);
  await group.b.fill(1, { prefix: 'after' });
  assert.deepEqual([await group.a.keys(), await group.b.keys()], [201, 201]);
});

test('after a crash the standby takes over with every confirmed write, and the old primary rejoins', async (t) => {
  const group = await RealGroup.start(t, { hosts: true, spec: { failover: { stoppedGraceSeconds: 1 } } });
  await group.a.fill(200);
  await group.a.kill();
  await group.untilPrimary(group.b);
  await group.a.start();
  await group.untilReady();
  assert.deepEqual([await group.a.keys(), await group.b.keys()], [200, 200]);
});
