import assert from 'node:assert/strict';
import { test } from 'node:test';
import { derive } from '../../../reconcilers/facts/derive.ts';
import { emptyMemory } from '../../../reconcilers/facts/memory.ts';
import type { PrimaryView, RedisView, ReplicaView } from '../../../reconcilers/facts/observation.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { expectedPrimary as expectedOf } from '../../../reconcilers/primary/expected-primary.ts';
import { type SimGroup, simSpec } from '../../support/world/sim-group.ts';
import { settledGroup } from '../../support/world/sim-steps.ts';

const data = {
  state: 'answers' as const,
  runId: 'run',
  replicationId: 'one',
  offset: 100,
  keys: 5,
  usedMemoryBytes: 1,
  diskFailing: false,
  config: {},
  otherAgent: false,
  priority: 100,
};
const primary: PrimaryView = { ...data, role: 'primary', replicas: [] };
const replicaOf = (host: string, change: Partial<ReplicaView> = {}): ReplicaView => ({
  ...data,
  role: 'replica',
  of: { host, port: 6379 },
  link: 'up',
  ...change,
});

function situation(a: RedisView, b: RedisView, change: Partial<Situation> = {}): Situation {
  const nodes = Object.entries({ a, b }).map(([name, redis]) => ({
    name,
    redis,
    host: { state: 'none' as const },
  }));
  return {
    spec: simSpec(['a', 'b']),
    generation: 1,
    overrides: {},
    status: {},
    observation: { nodes },
    memory: emptyMemory,
    now: 0,
    wall: agreedWall,
    ...change,
  };
}

const expectedPrimary = (of: Situation): ReturnType<typeof expectedOf> => expectedOf(derive(of));

test('with no record, the one whose data holds everybody else’s leads', () => {
  assert.deepEqual(expectedPrimary(situation(primary, replicaOf('a'))), {
    kind: 'node',
    node: 'a',
    adopted: 'first',
  });
  assert.deepEqual(expectedPrimary(situation(replicaOf('b'), primary)), {
    kind: 'node',
    node: 'b',
    adopted: 'first',
  });
});

test('a replica that knows its primary under another spelling of the address follows it all the same', () => {
  assert.deepEqual(expectedPrimary(situation(primary, replicaOf('a.example'))), {
    kind: 'node',
    node: 'a',
    adopted: 'first',
  });
});

test('two that hold different data are not chosen between, until an operator does', () => {
  const split = situation(primary, { ...primary, replicationId: 'other' });
  const expected = expectedPrimary(split);
  assert.equal(expected.kind === 'none' && expected.finding.reason, 'SplitBrainUndecided');
  const answered = { ...split, overrides: { acceptDataOf: { node: 'b', epoch: 0 } } };
  assert.deepEqual(expectedPrimary(answered), { kind: 'node', node: 'b', adopted: 'first' });
});

test('a primary that was told to replicate from itself is still the primary', () => {
  const expected = expectedPrimary(
    situation(replicaOf('a'), replicaOf('a'), { status: { epoch: 2, currentPrimary: 'a' } }),
  );
  assert.deepEqual(expected, { kind: 'node', node: 'a' });
});

test('with no record, a replica of itself follows no unknown server', () => {
  const [a, b] = [replicaOf('a', { link: 'down' }), replicaOf('a', { link: 'down', offset: 50 })];
  assert.deepEqual(expectedPrimary(situation(a, b)), { kind: 'node', node: 'a', adopted: 'first' });
});

test('with no record and no history, the one pod that follows itself leads, unless it has lost most keys', () => {
  const pod = (follows: string, replicationId: string, change: Partial<ReplicaView> = {}) =>
    replicaOf(follows, { link: 'down', replicationId, guard: { isOn: true, admitted: [] }, ...change });
  const outcome = (a: RedisView): string => {
    const expected = expectedPrimary(situation(a, pod('b', 'two')));
    return expected.kind === 'node' ? expected.node : expected.finding.reason;
  };
  assert.equal(outcome(pod('b', 'one')), 'b');
  assert.equal(outcome(pod('a', 'one')), 'SplitBrainUndecided');
  assert.equal(outcome(pod('b', 'one', { keys: 50 })), 'SplitBrainUndecided');
  assert.equal(outcome(pod('b', 'one', { guard: { isOn: false, admitted: [] } })), 'SplitBrainUndecided');
  assert.equal(outcome(primary), 'SplitBrainUndecided');
});

test('of two that follow each other by old config files, with no record, the one with more data leads (seed 351117)', () => {
  const follows = (host: string, change: Partial<ReplicaView>) =>
    replicaOf(host, { link: 'down', ...change });
  const leaderOf = (b: Partial<ReplicaView>) => expectedPrimary(situation(follows('b', {}), follows('a', b)));
  assert.deepEqual(leaderOf({ offset: 150 }), { kind: 'node', node: 'b', adopted: 'first' });
  assert.deepEqual(leaderOf({ offset: 50 }), { kind: 'node', node: 'a', adopted: 'first' });
  const unrelated = leaderOf({ replicationId: 'other' });
  assert.equal(unrelated.kind === 'none' && unrelated.finding.reason, 'SplitBrainUndecided');
});

test('a recorded primary that came back as the replica of a replica does not lead beside the present one (seed 370657)', () => {
  const of = situation(replicaOf('b', { link: 'syncing' }), replicaOf('c'), {
    spec: simSpec(['a', 'b', 'c']),
    status: { epoch: 2, currentPrimary: 'a' },
  });
  const c = { name: 'c', redis: primary, host: { state: 'none' as const } };
  const withC = { ...of, observation: { nodes: [...of.observation.nodes, c] } };
  assert.deepEqual(expectedPrimary(withC), { kind: 'node', node: 'c', adopted: 'byHand' });
});

test('an empty server is part of any', () => {
  const empty = { ...primary, replicationId: 'other', keys: 0 };
  assert.deepEqual(expectedPrimary(situation(empty, primary)), { kind: 'node', node: 'b', adopted: 'first' });
});

test('nobody is chosen while a node does not answer and nothing is on record', () => {
  const expected = expectedPrimary(situation(primary, { state: 'silent' }));
  assert.equal(expected.kind === 'none' && expected.finding.reason, 'NoPrimaryKnown');
});

test('a group that follows a server of another group is left with it', () => {
  const away = { replicationId: 'theirs' };
  const expected = expectedPrimary(
    situation(replicaOf('z', away), replicaOf('z', away), { status: { epoch: 2, currentPrimary: 'a' } }),
  );
  assert.equal(expected.kind === 'none' && expected.finding.reason, 'FollowsUnknownServer');
});

test('the operator of a pod is never told to stop the server that it follows', () => {
  const spec = simSpec(['a', 'b']);
  const nodes = spec.nodes.map(({ name }) => ({
    name,
    redis: { host: `${name}.redis-pods.copy.svc`, port: 6379 },
  }));
  const messageFor = (host: string, link: 'up' | 'down'): string => {
    const away = replicaOf(host, { replicationId: 'theirs', link });
    const expected = expectedPrimary(situation(away, away, { spec: { ...spec, nodes } }));
    return expected.kind === 'none' ? expected.finding.message : '';
  };
  const production = 'a.redis-pods.prod.svc.cluster.local';
  for (const message of [
    messageFor(production, 'up'),
    messageFor(production, 'down'),
    messageFor('192.0.2.7', 'up'),
  ]) {
    assert.match(message, /leave that server alone\. To detach a .*: understudy accept-data-of a/);
    assert.doesNotMatch(message, /stop/);
  }
  assert.doesNotMatch(messageFor(production, 'up'), /add it to spec\.nodes/);
});

test('who gives up a server that still runs is told to stop its programs first', () => {
  const messageWith = (link: 'up' | 'down') => {
    const away = replicaOf('z', { replicationId: 'theirs', link });
    const status = { epoch: 2, currentPrimary: 'a' };
    const expected = expectedPrimary(situation(away, away, { status }));
    return expected.kind === 'none' ? expected.finding.message : '';
  };
  assert.match(
    messageWith('up'),
    /first stop the programs and Redis there, then run: understudy accept-data-of/,
  );
  assert.match(
    messageWith('down'),
    /If it is gone for good, give up what only it had, and run: understudy accept-data-of/,
  );
});

/** b was promoted by a newer controller than the record knows, or returned as a second primary. */
async function olderRecord(meanwhile: (group: SimGroup) => void): Promise<string | undefined> {
  const group = await settledGroup(['a', 'b']);
  const backup = structuredClone(group.status);
  for (const primary of ['b', 'a', 'b']) {
    group.edit({ primary });
    assert.ok(await group.settle());
  }
  group.status = backup;
  group.restart();
  group.world.cut('@', 'a', true);
  meanwhile(group);
  for (let pass = 0; pass < 20; pass += 1) {
    await group.pass();
    group.world.advance(1000);
  }
  return group.status.currentPrimary;
}

test('the primary that an older backup of the record does not know is taken up while the recorded one is silent (seed 200056)', async () => {
  assert.equal(await olderRecord(() => {}), 'b');
  const isUnused = (group: SimGroup) => {
    for (const unit of group.world.host('b').units.values()) unit.state = 'stopped';
    group.world.cut('a', 'b', true);
    group.world.get('a').of = undefined;
  };
  assert.equal(await olderRecord(isUnused), 'a');
});

test('a recorded primary that came back as a replica of a crashed node, by an old config file, is still the one', () => {
  const of = (b: ReplicaView) =>
    expectedPrimary(situation({ state: 'refused' }, b, { status: { epoch: 2, currentPrimary: 'b' } }));
  assert.deepEqual(of(replicaOf('a', { link: 'down' })), { kind: 'node', node: 'b' });
  // It had replicated from that one, which may have been promoted by hand and have more.
  assert.deepEqual(of(replicaOf('a', { link: 'down', linkDownSeconds: 4 })), { kind: 'node', node: 'a' });
});

test('where two replicas follow each other and a third node leads, an older record does not decide (seed 400873)', () => {
  const { observation, ...rest } = situation(replicaOf('b'), replicaOf('a'));
  const other: PrimaryView = { ...primary, replicationId: 'other' };
  const nodes = [...observation.nodes, { name: 'c', redis: other, host: { state: 'none' as const } }];
  const spec = simSpec(['a', 'b', 'c']);
  const found = expectedPrimary({ ...rest, spec, status: { currentPrimary: 'a' }, observation: { nodes } });
  assert.equal(found.kind === 'none' && found.finding.reason, 'SplitBrainUndecided');
});

test('without a record, a leftover answer does not promote the replica of a primary that has all the data', () => {
  const answered = {
    ...situation(primary, replicaOf('a')),
    overrides: { acceptDataOf: { node: 'b', epoch: 0 } },
  };
  assert.deepEqual(expectedPrimary(answered), { kind: 'node', node: 'a', adopted: 'first' });
});
