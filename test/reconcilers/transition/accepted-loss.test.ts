import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Reason } from '../../../reconcilers/reasons.ts';
import { lossAtOpening } from '../../../reconcilers/transition/lost-writes.ts';
import { ago, groupOf, replicaOf, unreachableFor } from '../group-of.ts';

const lastSeen = { replicationId: 'id-1', offset: 5_000, keys: 10, time: ago(5) };
const failover = {
  kind: 'Failover',
  from: 'ct100',
  to: 'ct101',
  cause: Reason.PrimaryHostDown,
  how: 'promote',
} as const;

/** The loss if an operator accepts the data of ct101, whose replication ID no probe relates to the primary's. */
function lostBytes(offset: number, hasRestarted: boolean) {
  const redis = replicaOf('ct100', { replicationId: 'id-7', link: 'down', keys: 10, offset });
  const group = groupOf({
    nodes: { ct100: unreachableFor(60), ct101: { redis, ...(hasRestarted && { restartedFrom: lastSeen }) } },
    overrides: { acceptDataOf: { node: 'ct101', epoch: 3 } },
  });
  return lossAtOpening(group, failover, lastSeen).lostBytes ?? 0;
}

test('accepted data that came from a restart lacks only what its file lacks (seed 513274917)', () => {
  assert.deepEqual([lostBytes(5_000, true), lostBytes(4_000, true)], [0, 1_000]);
});

test('accepted data of unknown origin counts as lacking everything', () => {
  assert.equal(lostBytes(5_000, false), 5_000);
});
