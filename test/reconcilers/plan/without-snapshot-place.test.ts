import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planFor } from '../../../reconcilers/plan/plan-for.ts';
import { decidePrimary } from '../../../reconcilers/primary/decide-primary.ts';
import { conditionsOf } from '../../../reconcilers/report/conditions.ts';
import { type GroupOptions, groupOf, primaryView, replicaOf } from '../group-of.ts';

const host = { state: 'none' } as const;
const admitting = (...admitted: string[]) => ({ guard: { isOn: true, admitted } });

function pass(options: GroupOptions) {
  const group = groupOf({ ...options, spec: { units: [], ...options.spec } });
  const verdict = decidePrimary(group);
  const plan = planFor(group, verdict);
  const { findings, record } = conditionsOf(group, verdict, plan);
  return { ...plan, findings, internal: record };
}

test('a standby is promoted at once when the old primary is back as a guarded replica with unknown data', () => {
  const fromAof = { link: 'down', replicationId: 'from-aof', offset: 1, keys: 100 } as const;
  const nodes = {
    ct100: { host, redis: replicaOf('ct101', { ...fromAof, ...admitting() }) },
    ct101: {
      host,
      redis: replicaOf('ct100', { link: 'down', linkDownSeconds: 1, keys: 100, ...admitting('ct100') }),
    },
  };
  const lastSeen = { replicationId: 'id-1', offset: 5_000, keys: 100, time: '2026-11-22T11:59:59.000Z' };
  const [revocation, promotion] = pass({ nodes, status: { primaryLastSeen: lastSeen } }).actions;
  assert.deepEqual(revocation?.kind === 'admitReplicas' && revocation.replicas, []);
  assert.partialDeepStrictEqual(promotion, { kind: 'promote', node: 'ct101' });
});

/** ct100 has started empty, and ct101 has returned after the wait. */
const lateStandby = (keys = 3_668) => ({
  ct100: { host, redis: primaryView({ keys, ...admitting() }) },
  ct101: {
    host,
    redis: replicaOf('ct100', { link: 'down', replicationId: 'earlier', keys: 38_360, ...admitting() }),
    recorded: { inSync: false },
  },
});

test('a standby that returns with more data is offered beside the primary, in words that writes do not change', () => {
  const { blocked, internal } = pass({ nodes: lateStandby() });
  assert.match(
    blocked?.message ?? '',
    /ct101 has 38360 keys, and ct100 had 3668.*accept-data-of ct101.*accept-data-of ct100/s,
  );
  assert.deepEqual(pass({ nodes: lateStandby(3_700), status: { internal } }).blocked, blocked);
});

test('accepting the data of that standby promotes it, but only after it was offered', () => {
  const { internal } = pass({ nodes: lateStandby() });
  const answered = { nodes: lateStandby(), overrides: { acceptDataOf: { node: 'ct101', epoch: 3 } } };
  assert.equal(pass(answered).opened, undefined);
  assert.equal(pass({ ...answered, status: { internal } }).opened?.transition?.to, 'ct101');
});

test('an offer that an earlier release only worded promotes nothing, until one pass has made it anew', () => {
  const status = { findings: pass({ nodes: lateStandby() }).findings };
  const answered = { nodes: lateStandby(), overrides: { acceptDataOf: { node: 'ct101', epoch: 3 } } };
  const { opened, actions, internal } = pass({ ...answered, status });
  assert.deepEqual([opened, actions], [undefined, []]);
  assert.equal(pass({ ...answered, status: { internal } }).opened?.transition?.to, 'ct101');
});

test('the policy Discard admits such a standby and reports it, except in a paused group', () => {
  const spec = { divergedData: { policy: 'Discard' as const } };
  const { actions, findings } = pass({ nodes: lateStandby(), spec });
  assert.partialDeepStrictEqual(actions, [{ kind: 'admitReplicas', replicas: ['ct101'] }]);
  assert.partialDeepStrictEqual(findings, [{ reason: 'DataDiscarded', subject: 'ct101' }]);
  assert.deepEqual(pass({ nodes: lateStandby(), spec: { ...spec, paused: true } }).actions, []);
});
