import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReplicaView } from '../../../../reconcilers/facts/observation.ts';
import { hears, isInSync } from '../../../../reconcilers/facts/replication/replication-link.ts';
import { simSpec } from '../../../support/world/sim-group.ts';
import { primaryView, replicaOf } from '../../group-of.ts';

const { failover } = simSpec(['ct100', 'ct101']);

/** Whether ct101 hears its primary, which stands at 2 000 000, and whether it is in sync. maxLagBytes is 1 MB. */
const cases: readonly (readonly [string, Partial<ReplicaView>, boolean, boolean])[] = [
  ['it has everything', {}, true, true],
  ['it is 1 MB behind', { offset: 1_000_000 }, true, true],
  ['it is a byte more behind', { offset: 999_999 }, true, false],
  ['its link is up, and silent for 4 s', { lastIoSeconds: 4 }, true, true],
  ['its link is up, and silent for 5 s', { lastIoSeconds: 5 }, false, true],
  ['its link is down', { link: 'down' }, false, false],
  ['it copies the data', { link: 'syncing' }, true, false],
  ['it holds another history', { replicationId: 'id-9' }, true, false],
];

for (const [what, change, heard, synced] of cases)
  test(`ct101 ${heard ? 'hears' : 'does not hear'} its primary and ${synced ? 'has' : 'lacks'} its data when ${what}`, () => {
    const replica = replicaOf('ct100', { offset: 2_000_000, ...change });
    assert.equal(hears(replica, failover), heard);
    assert.equal(isInSync(replica, primaryView({ offset: 2_000_000 }), failover), synced);
  });
