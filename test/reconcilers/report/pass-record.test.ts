import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Status } from '../../../crd/status.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { planFor } from '../../../reconcilers/plan/plan-for.ts';
import { decidePrimary } from '../../../reconcilers/primary/decide-primary.ts';
import { conditionsOf } from '../../../reconcilers/report/conditions.ts';
import { isWorthWriting } from '../../../reconcilers/report/is-worth-writing.ts';
import { ago, groupOf, machine, replicaOf } from '../group-of.ts';

const primaryLastSeen = { replicationId: 'id-1', offset: 5_000, keys: 100, time: ago(5) };

/** The primary has crashed, and its guarded replica may not take over. */
function afterCrash(status: Status) {
  const replica = { link: 'down', keys: 100, priority: 0, guard: { isOn: true, admitted: [] } } as const;
  const redisUnit = {
    name: 'redis-server.service',
    state: 'failed',
    result: 'signal',
    restarts: 0,
    enabledAtBoot: true,
    restartsItself: false,
  } as const;
  const group = groupOf({
    nodes: {
      ct100: { redis: { state: 'refused' }, host: machine('stopped', { redisUnit }) },
      ct101: { redis: replicaOf('ct100', replica) },
    },
    status: { primaryLastSeen, ...status },
  });
  const verdict = decidePrimary(group);
  const { conditions, findings, record } = conditionsOf(group, verdict, planFor(group, verdict));
  return { starts: verdict.remedy?.node, conditions, findings, internal: record };
}

test('after an upgrade, a crashed primary is started only once a pass has recorded that the resync guard works', () => {
  const { conditions, internal } = afterCrash({});
  assert.equal(afterCrash({ conditions }).starts, undefined);
  assert.equal(afterCrash({ internal }).starts, 'ct100');
});

test('a guard that was bypassed on a crashed primary stays distrusted, by the record or by the finding of an earlier release', () => {
  const first = afterCrash({ internal: { faults: [{ node: 'ct100', reason: 'ResyncGuardBypassed' }] } });
  for (const status of [{ internal: first.internal }, { findings: first.findings }]) {
    const { internal } = afterCrash(status);
    assert.deepEqual(internal, first.internal);
    assert.equal(afterCrash({ internal }).starts, undefined);
  }
});

test('a fault is written when it begins and when it gets an expiry, but not when it expires', () => {
  const fault = { node: 'ct101', reason: 'ResyncFailing' } as const;
  const [open, ending] = [
    { internal: { faults: [fault] } },
    { internal: { faults: [{ ...fault, until: ago(0) }] } },
  ];
  assert.deepEqual(
    [
      isWorthWriting({}, open, agreedWall),
      isWorthWriting(open, open, agreedWall),
      isWorthWriting(open, ending, agreedWall),
      isWorthWriting(ending, {}, agreedWall),
    ],
    [true, false, true, false],
  );
});
