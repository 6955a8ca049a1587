import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import type { PrimaryView } from '../../../reconcilers/facts/observation.ts';
import { isStale } from '../../../reconcilers/primary/stale-primary.ts';
import type { GroupOptions } from '../group-of.ts';
import { ago, crashed, groupOf, openSwitchover, primaryView, replicaOf } from '../group-of.ts';

/** ct100 has restarted from a snapshot that reaches up to `end` of the history that it wrote before. */
const fromSnapshot = (end: number, change: Partial<PrimaryView> = {}) =>
  primaryView({
    runId: 'next run',
    replicationId: 'id-2',
    offset: end,
    previousReplicationId: 'id-1',
    previousEndOffset: end + 1,
    ...change,
  });
/** It has restarted from an append-only file, which keeps no replication id. */
const fromFile = (aofBytes: number) => ({
  redis: primaryView({ replicationId: 'id-2', offset: 0, aofBytes }),
  restartedFrom: { replicationId: 'id-1', offset: 5_000, aofBytes: 100, time: ago(5) },
});
const empty = { redis: primaryView({ replicationId: 'id-2', offset: 0, keys: 0 }) };
const older = { redis: fromSnapshot(4_000) };
const promotedByHand = {
  redis: primaryView({
    replicationId: 'id-3',
    offset: 5_100,
    previousReplicationId: 'id-1',
    previousEndOffset: 5_001,
  }),
};

/** ct101 holds ct100's history up to 5000. A wrong no lets ct100 wipe that; a wrong yes gives up what ct100 has. */
const cases: readonly (readonly [string, GroupOptions, boolean])[] = [
  ['it did not restart', {}, false],
  ['it does not answer', { nodes: { ct100: crashed } }, false],
  ['it came back empty', { nodes: { ct100: empty } }, true],
  ['its snapshot ends before what ct101 holds', { nodes: { ct100: older } }, true],
  ['its snapshot has all that ct101 holds', { nodes: { ct100: { redis: fromSnapshot(5_000) } } }, false],
  ['its append-only file is as long as before', { nodes: { ct100: fromFile(100) } }, false],
  ['its append-only file is shorter than before', { nodes: { ct100: fromFile(99) } }, true],
  [
    'it came back empty, and ct101 is empty, too',
    { nodes: { ct100: empty, ct101: { redis: replicaOf('ct100', { keys: 0 }) } } },
    false,
  ],
  [
    'it came back with less, and a person has promoted ct101 meanwhile',
    { nodes: { ct100: older, ct101: promotedByHand } },
    true,
  ],
  [
    'what ct101 holds is of a history that is not on record',
    { nodes: { ct100: older }, status: { primaryReplicationId: 'id-0' } },
    false,
  ],
  [
    'what ct101 holds came from another server',
    { nodes: { ct100: older, ct101: { redis: replicaOf('ct109') } } },
    false,
  ],
  ['ct101 is the recorded primary', { nodes: { ct100: older }, status: { currentPrimary: 'ct101' } }, false],
  [
    'it was promoted again a moment ago, with what another node had written after ct101 left (seed 130263)',
    {
      nodes: { ct100: { redis: fromSnapshot(4_000, { previousReplicationId: 'id-0' }) } },
      status: openSwitchover({ kind: 'Failover', from: 'ct102', to: 'ct100' }),
      progress: { promotedAs: 'id-2' },
    },
    false,
  ],
  [
    'it restarted twice, and had come megabytes further than ct101 by then',
    {
      nodes: {
        ct100: { redis: fromSnapshot(9_000_000, { replicationId: 'id-3', previousReplicationId: 'id-2' }) },
      },
    },
    false,
  ],
];

for (const [what, options, expected] of cases)
  test(`ct100 ${expected ? 'has lost data that ct101 still holds' : 'has lost nothing that ct101 could give back'} when ${what}`, () => {
    const group = groupOf(options);
    assert.equal(isStale(group, nodeOf(group, 'ct100')), expected);
  });
