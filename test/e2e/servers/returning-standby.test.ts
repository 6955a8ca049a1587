import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keptId } from '../../../reconcilers/facts/replication/kept-copies.ts';
import { isPending } from '../../../reconcilers/facts/replication/snapshot-comparisons.ts';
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
  // The primary has all of its keys, so the snapshot stays only if a loss is on record.
  const snapshots = await group.until('its comparison', ({ preserved = [] }) => {
    const deleted =
      group.controllers[0]?.lines.filter(({ msg }) => msg === 'redundant snapshot deleted') ?? [];
    const ids = [...preserved.map(keptId), ...deleted.map(({ detail }) => String(detail))];
    return ids.length > 0 && !preserved.some(isPending) ? ids : undefined;
  });
  assert.deepEqual(
    snapshots.map((id) => id.split('/')[0]),
    ['a'],
  );
});
