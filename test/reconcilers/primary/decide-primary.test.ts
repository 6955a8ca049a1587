import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import { decidePrimary, type PrimaryVerdict } from '../../../reconcilers/primary/decide-primary.ts';
import { endProcess } from '../../support/node/server.ts';
import { SimGroup, units } from '../../support/world/sim-group.ts';
import { settledGroup } from '../../support/world/sim-steps.ts';
import {
  ago,
  crashed,
  type GroupOptions,
  groupOf,
  now,
  openSwitchover,
  primaryView,
  replicaOf,
  unreachableFor,
} from '../group-of.ts';

const spec = { primary: 'ct101' };
const lost = { redis: replicaOf('ct100', { link: 'down', linkDownSeconds: 1 }) };
const dead = { ct100: crashed, ct101: lost };
const withFile = {
  ...crashed,
  memory: { lastSeen: { replicationId: 'id-1', offset: 5_000, aofBytes: 100, time: ago(1) } },
};
const barred = { redis: replicaOf('ct100', { link: 'down', linkDownSeconds: 1, priority: 0 }) };
const busySince = now - 31_000;
const busy = {
  redis: { state: 'busy' },
  memory: { redisDownSince: busySince, redisProcess: { says: 'processThere', since: busySince } },
} as const;
const restartedEmpty = { redis: primaryView({ replicationId: 'id-2', offset: 0, keys: 0 }) };

/** ct100 came back empty as a replica of ct101, by an old config file, and this controller never saw it as the primary. */
const swapped: GroupOptions = {
  nodes: {
    ct100: { redis: replicaOf('ct101', { replicationId: 'id-2', offset: 0, keys: 0, link: 'down' }) },
    ct101: {
      redis: replicaOf('ct100', { link: 'down', linkDownSeconds: 25 }),
      recorded: { inSync: undefined },
    },
  },
  status: { primaryLastSeen: { replicationId: 'id-1', offset: 4_000, time: ago(900) } },
};

/** The verdict in one line. */
function textOf({ settled, change, blocked, remedy }: PrimaryVerdict): string {
  const verdict = settled ? ['settled'] : [];
  if (change !== undefined) verdict.push(`${change.kind} to ${change.to} (${change.how}, ${change.cause})`);
  if (blocked !== undefined) verdict.push(`blocked: ${blocked.reason}`);
  if (remedy !== undefined) verdict.push(`${remedy.kind} ${remedy.node}`);
  return verdict.join(', ');
}

const cases: readonly (readonly [string, GroupOptions, string])[] = [
  [
    'ct100 lost everything and its old config file makes it a replica (seed 300093)',
    swapped,
    'Failover to ct101 (promote, PrimaryDemoted)',
  ],
  ['ct100 is well', {}, 'settled'],
  [
    'a Sentinel watches the group, too',
    { nodes: { ct101: { redis: replicaOf('ct100', { otherAgent: true }) } } },
    'blocked: OtherFailoverAgent',
  ],
  ['ct101 is asked for', { spec }, 'settled, Switchover to ct101 (handOver, Requested)'],
  [
    'ct101 is asked for, and has lost its link',
    { spec, nodes: { ct101: lost } },
    'settled, blocked: CandidateLinkDown',
  ],
  ['ct100 has crashed', { nodes: dead }, 'Failover to ct101 (promote, PrimaryProcessDead)'],
  [
    'ct100 has crashed in mode Manual',
    { nodes: dead, failover: { mode: 'Manual' } },
    'blocked: FailoverIsManual',
  ],
  [
    'ct100 has crashed during a switchover to ct101, so writes may be lost',
    { nodes: dead, spec, status: openSwitchover() },
    'Failover to ct101 (promote, PrimaryProcessDead)',
  ],
  [
    'ct100 has crashed, and ct101 must never be primary',
    { nodes: { ct100: withFile, ct101: barred } },
    'blocked: NoEligibleCandidate, startRedis ct100',
  ],
  [
    'ct100 has crashed, by all but its own host',
    { nodes: { ...dead, ct100: { ...crashed, memory: { aliveThereAt: now - 1_000 } } } },
    'blocked: PrimaryIsolated',
  ],
  [
    'a script has blocked ct100 for 31 s',
    { nodes: { ct100: busy, ct101: lost } },
    'blocked: PrimaryBlocked, endScript ct100',
  ],
  [
    'ct100 came back empty, and ct101 holds its data',
    { nodes: { ct100: restartedEmpty } },
    'Failover to ct101 (promote, PrimaryRestartedStale)',
  ],
  [
    'somebody made ct100 a replica, and no node is primary',
    { nodes: { ct100: { redis: replicaOf('ct101') } } },
    'Adoption to ct100 (promote, PrimaryDemoted)',
  ],
];

for (const [what, options, expected] of cases)
  test(`${expected} when ${what}`, () => assert.equal(textOf(decidePrimary(groupOf(options))), expected));

test('a new primary that dies at once is replaced, though it had been primary before', async () => {
  const group = await settledGroup(['a', 'b']);
  const { world } = group;
  for (const primary of ['b', 'a']) {
    group.edit({ primary });
    assert.ok(await group.settle());
  }
  for (let second = 0; second < 20; second += 1) {
    for (let write = 0; write < 10; write += 1) world.write();
    world.advance(1000);
    await group.pass();
  }
  group.edit({ primary: 'b' });
  while (world.get('b').role !== 'primary') await group.pass();
  endProcess(world.get('b'), 'crashed', world.now);
  for (let pass = 0; pass < 10; pass += 1) {
    await group.pass();
    world.advance(50);
  }
  assert.equal(world.get('a').role, 'primary');
  assert.deepEqual(
    [...world.acknowledged].filter((write) => !world.writesOn('a').includes(write)),
    [],
  );
});

test('where a new primary falls silent and the old one is back, a person can go on with that one (seed 330180)', () => {
  const options = {
    status: openSwitchover({ kind: 'Failover', cause: 'PrimaryProcessDead' }),
    nodes: { ct101: unreachableFor(60) },
    progress: { promotedAt: now - 70_000, promotedAs: 'own' },
    ledger: [{ replicationId: 'own', node: 'ct101', parent: { replicationId: 'id-1', offset: 5_000 } }],
  } satisfies GroupOptions;
  const asked = decidePrimary(groupOf(options));
  assert.equal(textOf(asked), 'blocked: PrimaryUnreachable');
  assert.match(asked.blocked?.message ?? '', /power ct101 off and run: understudy confirm-off ct101$/);
  const answered = { ...options, overrides: { confirmedFenced: { node: 'ct101', epoch: 4 } } };
  assert.equal(textOf(decidePrimary(groupOf(answered))), 'Failover to ct100 (promote, PrimaryHostDown)');
});

test('after a person has said that a silent primary is off, status asks whether to go on with a node that never followed it', () => {
  const stray = primaryView({ replicationId: 'other', offset: 900, keys: 100 });
  const { blocked } = decidePrimary(
    groupOf({
      nodes: { ct100: unreachableFor(60), ct101: { redis: stray } },
      overrides: { confirmedFenced: { node: 'ct100', epoch: 3 } },
    }),
  );
  assert.match(blocked?.message ?? '', /run: understudy accept-data-of ct101$/);
});

/** A group that came to rest, and in which these nodes are drained then. */
async function drained(names: readonly string[], ...nodes: readonly string[]): Promise<SimGroup> {
  const group = new SimGroup(names, 15);
  group.edit({ switchover: { ...group.spec.switchover, trialSeconds: 20 } });
  assert.ok(await group.settle());
  drain(group, nodes);
  return group;
}

const drain = (group: SimGroup, nodes: readonly string[]): void =>
  group.edit({ nodes: group.spec.nodes.map((node) => ({ ...node, drain: nodes.includes(node.name) })) });

async function minutes(group: SimGroup, count: number): Promise<void> {
  for (const end = group.world.now + count * 60_000; group.world.now < end;) {
    const result = await group.pass();
    group.world.advance(result === 'idle' ? 1_000 : 10);
  }
}

test('where the programs do not stay up, the primary comes back once, and waits for a person', async () => {
  const group = await drained(['a', 'b'], 'a');
  const bot = group.world.host('b').units.get(units[0] ?? '');
  assert.ok(bot);
  bot.kind = 'crashes';
  await minutes(group, 10);
  assert.equal(group.status.currentPrimary, 'a');
  assert.ok((group.status.epoch ?? 0) <= 4, `epoch ${group.status.epoch}`);
  const asked = group.condition('PrimaryAsRequested');
  assert.match(asked?.message ?? '', /a is drained, but the switchover to b failed.*undrain a/s);
});

test('an older request for a node that is drained, too, does not keep the primary', async () => {
  const group = await drained(['a', 'b', 'c'], 'c');
  group.edit({ primary: 'c' });
  await minutes(group, 1);
  assert.equal(group.status.currentPrimary, 'a');
  drain(group, ['a', 'c']);
  await minutes(group, 1);
  assert.equal(group.status.currentPrimary, 'b');
});

test('whose only standby is drained goes on alone: it takes writes, and has no lease that could end', async () => {
  const group = await drained(['a', 'b'], 'b');
  await minutes(group, 1);
  assert.equal(group.world.get('a').config['min-replicas-to-write'], fenceValues.off);
  const { lease } = group.status.nodes?.find(({ name }) => name === 'a') ?? {};
  assert.equal(lease?.state, 'absent');
  drain(group, []);
  await minutes(group, 1);
  assert.equal(group.world.get('a').config['min-replicas-to-write'], fenceValues.fenced);
});

test('when every node is drained, the primary stays, and it is said which one to free', async () => {
  const group = await drained(['a', 'b'], 'a', 'b');
  await minutes(group, 1);
  assert.equal(group.status.currentPrimary, 'a');
  assert.match(
    group.condition('PrimaryAsRequested')?.message ?? '',
    /no node is left.*from it in spec\.nodes/s,
  );
});
