import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Effect } from '../../../reconcilers/action.ts';
import { withSafeResyncs } from '../../../reconcilers/plan/resync-gate.ts';
import { groupOf, machine, type NodeOptions, primaryView, replicaOf } from '../group-of.ts';

const guard = { isOn: true, admitted: [] };
const admit: Effect = { kind: 'admitReplicas', node: 'ct100', runId: 'run', replicas: ['ct101'] };
const repoint: Effect = { kind: 'repoint', node: 'ct101', to: 'ct100', wasPrimary: false };
const unrelated = { replicationId: 'id-2', offset: 70, keys: 5, link: 'down', guard } as const;

const passed = (ct101: NodeOptions, actions: readonly Effect[]) =>
  withSafeResyncs(groupOf({ nodes: { ct100: { redis: primaryView({ guard }) }, ct101 } }), { actions })
    .actions;

test('a node that is behind in the same history may be admitted and repointed', () => {
  const redis = replicaOf('elsewhere', { offset: 4_000, keys: 5, link: 'down', guard });
  assert.deepEqual(passed({ redis }, [admit, repoint]), [admit, repoint]);
});

test('a node with data of its own is neither admitted nor repointed, and the rest of the plan goes on', () => {
  const other: Effect = { kind: 'persistRole', node: 'ct100' };
  const redis = replicaOf('elsewhere', unrelated);
  assert.deepEqual(passed({ redis }, [admit, repoint, other]), [other]);
});

test('it passes once a snapshot has that data', () => {
  const copies = [{ path: '/kept.rdb', bytes: 90, epoch: 3, replicationId: 'id-2', offset: 70 }];
  const node = { redis: replicaOf('elsewhere', unrelated), host: machine('stopped', { copies }) };
  assert.deepEqual(passed(node, [admit, repoint]), [admit, repoint]);
});

test('a node that does not answer gets no new admission', () => {
  assert.deepEqual(passed({ redis: { state: 'silent' } }, [admit]), []);
});

test('a node is pointed at a server that is down only behind its guard', () => {
  const node = { redis: replicaOf('elsewhere', unrelated) };
  const blind = { ...repoint, whileDown: true };
  const guarded: Effect[] = [{ kind: 'setGuard', node: 'ct101', on: true }, blind];
  assert.deepEqual([passed(node, [blind]), passed(node, guarded)], [[], guarded]);
});
