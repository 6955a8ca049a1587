import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Status } from '../../../crd/status.ts';
import { withMemory } from '../../../reconcilers/facts/derive.ts';
import type { PrimaryView, ReplicaView } from '../../../reconcilers/facts/observation.ts';
import { noteProbe } from '../../../reconcilers/note-probe.ts';
import { makeReplicas } from '../../../reconcilers/plan/followers.ts';
import { planFor } from '../../../reconcilers/plan/plan-for.ts';
import { decidePrimary } from '../../../reconcilers/primary/decide-primary.ts';
import { conditionsOf } from '../../../reconcilers/report/conditions.ts';
import { statusAtExit } from '../../../reconcilers/report/primary-observation.ts';
import { ago, type GroupOptions, groupOf, type NodeOptions, primaryView, replicaOf } from '../group-of.ts';

const file = { node: 'ct101', runId: 'before', offset: 5_000, aofBytes: 4_000, aofBaseBytes: 0 };
const position = { replicationId: 'id-1', offset: 5_000, syncedOffset: 5_000, idleFrom: 5_000 };
const primaryLastSeen = { ...position, keys: 10, aofBytes: 4_000, replicaFiles: [file], time: ago(30) };
const status: Status = { primaryLastSeen, internal: { resyncGuard: 'Verified' } };

const loaded = (replicationId: string, aofBytes: number, isOn = true) =>
  ({
    runId: `run-${replicationId}`,
    replicationId,
    offset: 0,
    keys: 10,
    aofBytes,
    guard: { isOn, admitted: [] },
  }) as const;
const asPrimary = (view: Partial<PrimaryView>): NodeOptions => ({ redis: primaryView(view) });
const asReplica = (of: string, view: Partial<ReplicaView>): NodeOptions => ({
  redis: replicaOf(of, { ...view, link: 'down' }),
});

/** The first pass of a new controller. */
function decided(options: GroupOptions) {
  const before = groupOf({ status, ...options });
  const group = withMemory(before, noteProbe(before));
  const verdict = decidePrimary(group);
  const next = verdict.change?.to ?? verdict.blocked?.reason ?? verdict.current;
  return { next, actions: planFor(group, verdict).actions };
}

const roles: Readonly<Record<string, (first: number, second: number) => GroupOptions['nodes']>> = {
  'in their roles': (first, second) => ({
    ct100: asPrimary(loaded('id-2', first)),
    ct101: asReplica('ct100', loaded('id-3', second)),
  }),
  'with their roles swapped': (first, second) => ({
    ct100: asReplica('ct101', loaded('id-2', first, false)),
    ct101: asPrimary(loaded('id-3', second, false)),
  }),
  'as replicas of the old primary': (first, second) => ({
    ct100: asReplica('ct100', loaded('id-2', first)),
    ct101: asReplica('ct100', loaded('id-3', second)),
  }),
  'as replicas of each other': (first, second) => ({
    ct100: asReplica('ct101', loaded('id-2', first)),
    ct101: asReplica('ct100', loaded('id-3', second)),
  }),
};
for (const [how, nodesWith] of Object.entries(roles))
  test(`when both nodes restart ${how} and have as many keys, the one whose AOF has lost less is primary`, () => {
    const chosen = (first: number, second: number) => decided({ nodes: nodesWith(first, second) ?? {} }).next;
    assert.deepEqual([chosen(3_000, 3_500), chosen(3_500, 3_000)], ['ct101', 'ct100']);
    // Status may be far older than the last writes.
    assert.deepEqual([chosen(9_000, 9_035), chosen(9_035, 9_000)], ['ct101', 'ct100']);
  });

test('the deletions of expired keys do not make up for the end of an AOF', () => {
  const chosen = (view: Partial<PrimaryView>, nameBytes: number) => {
    const content = { state: 'different', isPrimaryUnchanged: true, nameBytes } as const;
    const ct100 = asPrimary({ ...loaded('id-2', 12_023), expiredKeys: 100, ...view });
    return decided({ nodes: { ct100, ct101: { ...asReplica('ct100', loaded('id-3', 9_000)), content } } })
      .next;
  };
  // Each deletion of a name of 12 bytes has 32 bytes, and each of 9 bytes has 28.
  assert.deepEqual([chosen({}, 12), chosen({}, 9)], ['ct101', 'ct100']);
  assert.equal(chosen({ loadedAofBytes: 8_900 }, 9), 'ct101');
});

test('the SELECT that only one AOF has is no lead', () => {
  const nodes = roles['in their roles']?.(9_000, 9_023) ?? {};
  assert.equal(decided({ nodes }).next, 'ct100');
});

test('an emptied primary waits for a standby that stopped a moment before it', () => {
  const ct100 = asPrimary({ ...loaded('id-2', 0), keys: 0 });
  const ct101: NodeOptions = { redis: { state: 'refused' }, recorded: { inSync: false } };
  assert.equal(decided({ nodes: { ct100, ct101 } }).next, 'PrimaryUnverified');
});

test('a primary that restarts as a replica of itself waits for a standby, whose AOF may have more', () => {
  const ct100 = asReplica('ct100', { ...loaded('id-1', 3_900), offset: 4_900 });
  const nextWith = (redis: NodeOptions['redis'] & {}) =>
    decided({ nodes: { ct100, ct101: { redis, recorded: { inSync: true } } } }).next;
  assert.equal(nextWith({ state: 'silent' }), 'PrimaryUnverified');
  assert.equal(nextWith({ state: 'refused' }), 'PrimaryUnverified');
});

test('a primary that has loaded nothing awaits its standby, even if status is from before the first write', () => {
  const empty = { replicationId: 'id-1', offset: 0, keys: 0, aofBytes: 0, time: ago(86_400) };
  const ct100 = asPrimary({ ...loaded('id-2', 0), keys: 0 });
  const nodes = { ct100, ct101: { redis: { state: 'refused' }, recorded: { inSync: true } } as const };
  const before = groupOf({ status: { ...status, primaryLastSeen: empty }, nodes });
  const { blocked } = decidePrimary(withMemory(before, noteProbe(before)));
  assert.match(blocked?.more ?? '', /^If ct101 will not return, .*accept-data-of ct100$/);
});

test('a pod that has stopped cleanly waits for no standby', () => {
  const cleanStop = { node: 'ct100', replicationId: 'id-1', offset: 5_000 };
  const nodes = {
    ct100: asReplica('ct100', loaded('id-2', 4_000)),
    ct101: { redis: { state: 'silent' }, recorded: { inSync: true } } as const,
  };
  assert.equal(decided({ nodes }).next, 'PrimaryUnverified');
  assert.equal(
    decided({ nodes, status: { ...status, internal: { ...status.internal, cleanStop } } }).next,
    'ct100',
  );
});

test('an old primary that restarts as a replica of itself gets no snapshot while its keys are compared', () => {
  const old = asReplica('ct101', loaded('id-3', 4_000));
  const ct100 = asPrimary({ guard: { isOn: true, admitted: [] } });
  const before = groupOf({ status, nodes: { ct100, ct101: old } });
  const content = { state: 'running', replica: 'ct101', primary: 'ct100' } as const;
  const nodes = before.nodes.map((node) => (node.name === 'ct101' ? { ...node, content } : node));
  const { actions, notFollowing } = makeReplicas({ ...before, nodes }, nodes[0] ?? assert.fail());
  assert.deepEqual([actions, notFollowing.ct101?.reason], [[], 'ComparingData']);
});

test('a standby that restarts as an unguarded primary while the primary is down becomes a guarded replica', () => {
  const kindsWith = (isOn: boolean) => {
    const nodes = {
      ct100: { redis: { state: 'refused' } } as const,
      ct101: asPrimary(loaded('id-3', 4_000, isOn)),
    };
    return decided({ nodes }).actions.map(({ kind }) => kind);
  };
  assert.deepEqual(kindsWith(false), ['setGuard', 'repoint']);
  // A node that somebody promoted still has its guard.
  assert.deepEqual(kindsWith(true), []);
});

/** What is done to ct101, a primary without the guard, while ct100 is down. */
function kindsFor(view: Partial<PrimaryView>, options: NodeOptions = {}): string[] {
  const ct101 = { ...asPrimary({ ...loaded('id-3', 4_000, false), ...view }), ...options };
  return decided({ nodes: { ct100: { redis: { state: 'refused' } }, ct101 } }).actions.map(
    ({ kind }) => kind,
  );
}

test('a standby that restarts as an unguarded primary is demoted even if it stopped before its primary', () => {
  assert.deepEqual(kindsFor({}, { recorded: { inSync: false } }), ['setGuard', 'repoint']);
});

test('a standby that restarts as an unguarded primary is demoted while its keys expire, but not once clients write', () => {
  const position = { replicationId: 'id-3', offset: 0 };
  const memory = { run: { runId: 'run-id-3', since: 0, keys: 11, unsavedChanges: 4, position } };
  assert.deepEqual(kindsFor({ offset: 1, unsavedChanges: 4 }, { memory }), ['setGuard', 'repoint']);
  assert.deepEqual(kindsFor({ offset: 1, unsavedChanges: 5 }, { memory }), []);
});

test('an unguarded primary is demoted if its history comes from an RDB, but not if an operator has promoted it', () => {
  const branch = { offset: 5_000, previousReplicationId: 'id-1', previousEndOffset: 5_001 };
  const backlog = (start: number) => ({ backlog: { start, bytes: 1_048_576 } });
  assert.deepEqual(kindsFor({ ...branch, ...backlog(5_001) }), ['setGuard', 'repoint']);
  assert.deepEqual(kindsFor({ ...branch, ...backlog(1) }), []);
  assert.deepEqual(kindsFor({ ...branch, hasNoBacklog: true }), []);
  assert.deepEqual(kindsFor({ tookOver: 'id-1' }), []);
});

/** ct100 is back unguarded with 100 bytes more of its history. ct101 was primary meanwhile, and is its replica again. */
function afterDemotion(unsavedChanges: number) {
  const guard = (isOn: boolean) => ({ guard: { isOn, admitted: [] } });
  const branch = { replicationId: 'id-3', previousReplicationId: 'id-1', previousEndOffset: 5_001 };
  const ct100 = asReplica('ct101', { offset: 5_100, ...guard(false) });
  const ct101 = asReplica('ct100', { ...branch, offset: 9_000, unsavedChanges, ...guard(true) });
  return decided({ nodes: { ct100, ct101 } });
}

test('keys that expired on a standby while it was a primary do not make it the one with more data', () => {
  assert.deepEqual([afterDemotion(0).next, afterDemotion(50).next], ['ct100', 'ct101']);
});

test('an unguarded node whose data has diverged is preserved before the node that it follows is promoted', () => {
  const kinds = afterDemotion(50).actions.map(({ kind }) => kind);
  assert.deepEqual([kinds.includes('preserve'), kinds.includes('promote')], [true, false]);
});

test('the record of the guard outlasts a time in which no node answers', () => {
  const down = { redis: { state: 'refused' } } as const;
  const group = groupOf({ status, nodes: { ct100: down, ct101: down } });
  const verdict = decidePrimary(group);
  assert.equal(conditionsOf(group, verdict, planFor(group, verdict)).record.resyncGuard, 'Verified');
});

test('a controller that exits records the position of the primary if clients have written since', () => {
  const recordedWith = (change: object) => {
    const memory = { nodes: { ct100: { lastSeen: { ...primaryLastSeen, ...change } } } };
    return statusAtExit({ currentPrimary: 'ct100', primaryLastSeen }, memory)?.primaryLastSeen?.offset;
  };
  assert.equal(recordedWith({ offset: 6_000, idleFrom: 6_000 }), 6_000);
  assert.equal(recordedWith({ offset: 5_140 }), undefined);
  assert.equal(recordedWith({ replicationId: 'id-2', offset: 6_000, idleFrom: 6_000 }), undefined);
});
