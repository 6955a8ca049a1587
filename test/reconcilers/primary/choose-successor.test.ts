import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import type { ReplicaView } from '../../../reconcilers/facts/observation.ts';
import { chooseSuccessor } from '../../../reconcilers/primary/choose-successor.ts';
import type { GroupOptions } from '../group-of.ts';
import {
  ago,
  crashed,
  groupOf,
  openSwitchover,
  primaryView,
  replicaOf,
  unreachableFor,
} from '../group-of.ts';

/** ct100 has crashed; these are its replicas. */
const replicas = (ct101: Partial<ReplicaView>, ct102: Partial<ReplicaView>): GroupOptions => ({
  nodes: {
    ct100: crashed,
    ct101: { redis: replicaOf('ct100', ct101) },
    ct102: { redis: replicaOf('ct100', ct102) },
  },
});
const kilobyte = { offset: 6_000 };
const megabytes = { offset: 3_000_000 };
const otherHistory = { replicationId: 'id-9', offset: 9_000 };

/** The node that is asked for, if any, and the one that takes over. maxLagBytes is 1 MB. */
const cases: readonly (readonly [string, GroupOptions, string | undefined, string])[] = [
  ['both hold the same data, and ct101 is first in the spec', replicas({}, {}), undefined, 'ct101'],
  ['ct102 holds more', replicas({}, kilobyte), undefined, 'ct102'],
  [
    'both hold the same data, and spec.primary is ct102',
    { ...replicas({}, {}), spec: { primary: 'ct102' } },
    undefined,
    'ct102',
  ],
  [
    'both hold the same data, and a change to ct102 is under way',
    { ...replicas({}, {}), status: openSwitchover({ to: 'ct102' }) },
    undefined,
    'ct102',
  ],
  ['ct102 is asked for, and ct101 holds a little more', replicas(kilobyte, {}), 'ct102', 'ct101'],
  [
    'ct102 is asked for, and ct101 has the lower replica-priority',
    replicas({ priority: 10 }, {}),
    'ct102',
    'ct102',
  ],
  ['ct102 has the lower replica-priority', replicas({}, { priority: 10 }), undefined, 'ct102'],
  [
    'ct102 has the lower replica-priority, and less data',
    replicas(kilobyte, { priority: 10 }),
    undefined,
    'ct101',
  ],
  ['ct101’s disk fails, and ct102 holds as much', replicas({ diskFailing: true }, {}), undefined, 'ct102'],
  ['ct102 is asked for, and ct101 holds much more', replicas(megabytes, {}), 'ct102', 'ct101'],
  ['ct102 is asked for, and may not take over', replicas({}, { link: 'syncing' }), 'ct102', 'ct101'],
  [
    'ct101’s disk fails, and ct102 holds a little less',
    replicas({ ...kilobyte, diskFailing: true }, {}),
    undefined,
    'ct101',
  ],
  [
    'ct101’s disk fails, and ct102 holds much less',
    replicas({ ...megabytes, diskFailing: true }, {}),
    undefined,
    'ct101',
  ],
  [
    'ct101’s disk fails, and ct102 may not take over',
    replicas({ diskFailing: true }, { link: 'syncing' }),
    undefined,
    'ct101',
  ],
  [
    'ct101 began another history, and ct102 holds the recorded one',
    replicas(otherHistory, {}),
    undefined,
    'ct102',
  ],
  [
    'ct101 began another history, and ct102 is empty',
    replicas(otherHistory, { keys: 0 }),
    undefined,
    'ct101',
  ],
  [
    'ct102 came back from its snapshot after its promotion, and ct101 holds the recorded history (seed 330602)',
    {
      nodes: {
        ct100: { redis: primaryView({ replicationId: 'id-2', offset: 100, keys: 1 }) },
        ct101: { redis: replicaOf('ct100', { link: 'syncing' }) },
        ct102: { redis: replicaOf('ct100', { link: 'syncing', replicationId: 'id-3', offset: 5_600 }) },
      },
      ledger: [{ replicationId: 'id-3', node: 'ct102', parent: { replicationId: 'id-1', offset: 5_000 } }],
      status: openSwitchover({
        kind: 'Failover',
        to: 'ct102',
        lastSeen: { replicationId: 'id-1', offset: 5_000, time: ago(60) },
      }),
    },
    undefined,
    'ct102',
  ],
  [
    'a change to ct102 is under way, which came back from an old snapshot with few keys',
    {
      nodes: {
        ct100: { redis: primaryView({ replicationId: 'id-2', offset: 100, keys: 1 }) },
        ct101: { redis: replicaOf('ct100', { link: 'syncing', keys: 100 }) },
        ct102: {
          redis: replicaOf('ct100', { link: 'syncing', replicationId: 'old', offset: 90_000, keys: 3 }),
        },
      },
      status: openSwitchover({
        kind: 'Failover',
        to: 'ct102',
        lastSeen: { replicationId: 'id-1', offset: 5_000, keys: 100, time: ago(60) },
      }),
    },
    undefined,
    'ct101',
  ],
  [
    'ct100 was only demoted, and holds as much',
    { nodes: { ct100: { redis: replicaOf('ct101') } } },
    undefined,
    'ct100',
  ],
];

for (const [what, options, asked, expected] of cases)
  test(`${expected} takes over when ${what}`, () => {
    const group = groupOf(options);
    assert.deepEqual(chooseSuccessor(group, nodeOf(group, 'ct100'), asked), { name: expected });
  });

test('when nobody may take over, each node has its reason', () => {
  const group = groupOf(replicas({ link: 'syncing' }, { priority: 0 }));
  const found = chooseSuccessor(group, nodeOf(group, 'ct100'));
  assert.deepEqual('refusals' in found && found.refusals.map(({ reason }) => reason), [
    'CandidateSyncing',
    'CandidatePriorityZero',
  ]);
});

test('a replica does not take over with less than another one that may lack recent writes (seed 160217)', () => {
  const choice = (offset: number) => {
    const group = groupOf({
      nodes: {
        ct100: unreachableFor(600),
        ct101: { redis: replicaOf('ct100', { link: 'down', linkDownSeconds: 590 }) },
        ct102: { redis: replicaOf('ct100', { offset }) },
      },
    });
    const chosen = chooseSuccessor(group, nodeOf(group, 'ct100'));
    return 'name' in chosen ? chosen.name : chosen.refusals.map(({ reason }) => reason);
  };
  assert.equal(choice(5_000), 'ct102');
  assert.deepEqual(choice(4_999), ['CandidateStalenessUnknown']);
});

test('a replica that restarted empty does not replace a primary that restarted as a replica with older data', () => {
  const lastSeen = { replicationId: 'id-1', offset: 5_000_000, keys: 10, time: ago(60) };
  const group = groupOf({
    nodes: {
      ct100: { redis: replicaOf('ct101', { ...megabytes, link: 'down', keys: 8 }), memory: { lastSeen } },
      ct101: { redis: replicaOf('ct100', { replicationId: 'id-9', offset: 1, link: 'down', keys: 0 }) },
    },
  });
  const choice = chooseSuccessor(group, nodeOf(group, 'ct100'));
  assert.deepEqual('refusals' in choice ? choice.refusals.map(({ reason }) => reason) : choice, [
    'CandidateHistoryUnknown',
    'CandidateTooFarBehind',
  ]);
});

test('a replica that restarted empty is not preferred because the group once began with an empty restart', () => {
  const restart = { replicationId: 'id-0', offset: 100, lostBytes: 100, keys: 0 };
  const group = groupOf({
    ledger: [{ replicationId: 'id-1', node: 'ct100', restart }],
    nodes: {
      ct100: { redis: replicaOf('ct101', { link: 'down' }) },
      ct101: { redis: replicaOf('ct100', { ...kilobyte, link: 'down', linkDownSeconds: 5 }) },
      ct102: { redis: replicaOf('ct100', { replicationId: 'id-9', offset: 1, link: 'down', keys: 0 }) },
    },
  });
  assert.deepEqual(chooseSuccessor(group, nodeOf(group, 'ct100')), { name: 'ct101' });
});
