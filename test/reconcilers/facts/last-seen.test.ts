import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import { endedHistories, sightsNow } from '../../../reconcilers/facts/last-seen.ts';
import type { NodeTerms } from '../group-of.ts';
import { ago, crashed, groupOf, primaryView, replicaOf } from '../group-of.ts';

const before = { replicationId: 'id-0', offset: 9_000, keys: 10, aofBytes: 700, time: ago(1) };
const seen = (node: NodeTerms) => {
  const group = groupOf({ nodes: { ct100: node } });
  return sightsNow(group, nodeOf(group, 'ct100'), undefined);
};
const sights = (redis: ReturnType<typeof primaryView>, memory = {}) => seen({ redis, memory });

test('of a primary that answers, where it stands is remembered', () => {
  const { lastSeen } = sights(primaryView({ keys: 3 }));
  assert.deepEqual([lastSeen?.replicationId, lastSeen?.offset, lastSeen?.keys], ['id-1', 5_000, 3]);
});

test('a primary that does not answer adds nothing', () => {
  assert.deepEqual(seen(crashed), {});
});

test('once it has copied another primary, its own reign is forgotten, unless it is still on record', () => {
  const memory = { lastSeen: before };
  const end = (name: string) => {
    const group = groupOf({ nodes: { [name]: { redis: replicaOf('ct102'), memory } } });
    return sightsNow(group, nodeOf(group, name), undefined);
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
