import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lastSeenOnReplicas } from '../../../../reconcilers/facts/last-seen.ts';
import { withProbedLedger } from '../../../../reconcilers/facts/replication/probed-ledger.ts';
import type { GroupOptions } from '../../group-of.ts';
import { ago, crashed, groupOf, primaryView, replicaOf } from '../../group-of.ts';

const down = { ct100: crashed };
const behind = { redis: replicaOf('ct100', { offset: 4_000 }) };
const held = (replicationId: string, seconds: number) => ({
  replicationId,
  node: 'ct100',
  lastOnReplica: { replicationId, offset: 7_000, keys: 10, time: ago(seconds) },
});
const heldIn = (options: GroupOptions) => lastSeenOnReplicas(withProbedLedger(groupOf(options)), 'ct100');
const recordedAgo = (seconds: number) => ({
  primaryLastSeen: { replicationId: 'id-1', offset: 1, time: ago(seconds) },
});

/** Up to which offset the replicas of ct100 hold data that it was not seen to hold itself. */
const cases: readonly (readonly [string, GroupOptions, number | undefined])[] = [
  ['ct100 answers with all of it', {}, undefined],
  ['ct100 is down', { nodes: down }, 5_000],
  ['ct100 is down, and ct102 holds less', { nodes: { ...down, ct102: behind } }, 5_000],
  [
    'ct100 came back empty',
    { nodes: { ct100: { redis: primaryView({ replicationId: 'id-2', offset: 0, keys: 0 }) } } },
    5_000,
  ],
  [
    'ct100 is down, and its replica is empty',
    { nodes: { ...down, ct101: { redis: replicaOf('ct100', { keys: 0 }) } } },
    undefined,
  ],
  [
    'more was seen a minute ago, and no later record of ct100 exists',
    { ledger: [held('id-1', 60)], status: recordedAgo(90) },
    7_000,
  ],
  [
    'more was seen a minute ago, and ct100 is on record since',
    { ledger: [held('id-1', 60)], status: recordedAgo(30) },
    undefined,
  ],
];

for (const [what, options, offset] of cases)
  test(`replicas hold ${offset === undefined ? 'nothing more' : `data up to ${offset}`} when ${what}`, () => {
    assert.equal(heldIn(options)[0]?.offset, offset);
  });

test('of a node that restarted again and again out of sight, each history that its replicas held is remembered', () => {
  const ledger = [held('id-9', 40), held('id-8', 50)];
  const histories = heldIn({ status: recordedAgo(90), nodes: down, ledger }).map(
    ({ replicationId }) => replicationId,
  );
  assert.deepEqual(histories, ['id-1', 'id-9', 'id-8']);
});

const restartOfReplica = (view: object, seen: { time: string }, inSync: boolean) => {
  const redis = replicaOf('ct100', { replicationId: 'id-7', link: 'down', keys: 10, ...view });
  const primaryLastSeen = { replicationId: 'id-1', offset: 5_000, keys: 10, ...seen };
  const nodes = { ...down, ct101: { redis, recorded: { inSync } } };
  const { memory } = withProbedLedger(groupOf({ nodes, status: { primaryLastSeen } }));
  return memory.ledger?.find(({ replicationId }) => replicationId === 'id-7')?.restart;
};

test('a replica that was never seen in sync is not taken to have had all of the recorded data', () => {
  const [view, seen] = [{ offset: 1, aofBytes: 900 }, { time: ago(5) }];
  assert.equal(restartOfReplica(view, seen, false), undefined);
  assert.equal(restartOfReplica(view, seen, true)?.offset, 5_000);
});

test('a replica whose RDB is further than an old record has not started without its data', () => {
  const lost = (offset: number) => restartOfReplica({ offset }, { time: ago(7_200) }, true)?.lostBytes;
  assert.deepEqual([lost(9_000), lost(4_000), lost(1)], [0, 1_000, 5_000]);
});

test('nor has one whose RDB has an ID that no probe saw, just after the record (seed 513274917)', () => {
  const lost = (view: object) => restartOfReplica(view, { time: ago(5) }, true)?.lostBytes;
  const views = [{ offset: 5_000 }, { offset: 4_000 }, { offset: 9_000, keys: 8 }, { offset: 1 }];
  assert.deepEqual(views.map(lost), [0, 1_000, 1_000, 5_000]);
});
