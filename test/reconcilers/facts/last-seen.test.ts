import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import {
  endedHistories,
  lastSeenNow,
  measurePace,
  peakWriteRate,
} from '../../../reconcilers/facts/last-seen.ts';
import type { Pace } from '../../../reconcilers/facts/memory.ts';
import { ago, crashed, groupOf, type NodeOptions, now, primaryView, replicaOf } from '../group-of.ts';

const before = { replicationId: 'id-0', offset: 9_000, keys: 10, aofBytes: 700, time: ago(1) };
const seen = (node: NodeOptions) => {
  const group = groupOf({ nodes: { ct100: node } });
  return lastSeenNow(group, nodeOf(group, 'ct100'), undefined);
};
const observe = (redis: ReturnType<typeof primaryView>, memory = {}) => seen({ redis, memory });

test('of a primary that answers, where it stands is remembered', () => {
  const { lastSeen } = observe(primaryView({ keys: 3 }));
  assert.deepEqual([lastSeen?.replicationId, lastSeen?.offset, lastSeen?.keys], ['id-1', 5_000, 3]);
});

test('a primary that does not answer adds nothing', () => {
  assert.deepEqual(seen(crashed), {});
});

test('once it has copied another primary, its own reign is forgotten, unless it is still on record', () => {
  const memory = { lastSeen: before };
  const end = (name: string) => {
    const group = groupOf({ nodes: { [name]: { redis: replicaOf('ct102'), memory } } });
    return lastSeenNow(group, nodeOf(group, name), undefined);
  };
  assert.ok('lastSeen' in end('ct101'));
  assert.deepEqual(end('ct100'), {});
});

test('after a restart, its last probe counts until status has a later one of another history', () => {
  const endedWith = (seconds: number) => {
    const primaryLastSeen = { replicationId: 'id-1', offset: 1, time: ago(seconds) };
    const nodes = { ct100: { redis: primaryView(), restartedFrom: before } };
    return endedHistories(groupOf({ nodes, status: { primaryLastSeen } }), 'ct100');
  };
  assert.deepEqual([endedWith(2), endedWith(0)], [[before], []]);
});

const at = (offset: number, replicationId = 'id-1') => primaryView({ offset, replicationId });
const first: Pace = { replicationId: 'id-1', offset: 1_000, at: now };
const fast: Pace = { ...first, bytesPerSecond: 900, measuredAt: now };
const earlier = { offset: 1_000, at: now };

const cases: readonly (readonly [string, Pace | undefined, ReturnType<typeof at>, number, Pace])[] = [
  ['the first look at a history measures nothing', undefined, at(1_000), 0, first],
  [
    'nor does the first look after a restart',
    fast,
    at(1_000, 'id-2'),
    0,
    { ...first, replicationId: 'id-2' },
  ],
  ['two looks 400 ms apart are too close', first, at(9_000), 400, first],
  [
    '2,000 bytes in 4 s are 500 a second',
    first,
    at(3_000),
    4_000,
    { ...first, earlier, offset: 3_000, at: now + 4_000, bytesPerSecond: 500, measuredAt: now + 4_000 },
  ],
  [
    'a pause does not hide how fast clients wrote in the minute before',
    fast,
    at(1_000),
    60_000,
    { ...fast, earlier, at: now + 60_000 },
  ],
  [
    'after more than a minute it does',
    fast,
    at(1_000),
    60_001,
    { ...first, earlier, at: now + 60_001, bytesPerSecond: 0, measuredAt: now + 60_001 },
  ],
];

for (const [sentence, before, view, later, pace] of cases)
  test(sentence, () => assert.deepEqual(measurePace(before, view, now + later), pace));

test('the fastest of all nodes counts, and lately means the last minute', () => {
  const slow: Pace = { ...fast, bytesPerSecond: 100, measuredAt: now + 50_000 };
  const memory = { nodes: { ct100: { pace: fast }, ct101: { pace: slow }, ct102: {} } };
  assert.equal(peakWriteRate(memory, now + 60_000), 900);
  assert.equal(peakWriteRate(memory, now + 60_001), 100);
  assert.equal(peakWriteRate({ nodes: { ct102: {} } }, now), undefined);
});

test('an ID from before two changes of primary is not counted again after the clock was set back', () => {
  const primaryLastSeen = {
    replicationId: 'id-2',
    previousReplicationId: 'id-1',
    offset: 1,
    time: ago(3_600),
  };
  const ledger = [
    { replicationId: 'id-2', node: 'ct100' },
    { replicationId: 'id-1', node: 'ct101' },
    { replicationId: 'id-0', node: 'ct100', last: before },
  ];
  const group = groupOf({ ledger, status: { primaryReplicationId: 'id-2', primaryLastSeen } });
  assert.deepEqual(endedHistories(group, 'ct100'), []);
});
