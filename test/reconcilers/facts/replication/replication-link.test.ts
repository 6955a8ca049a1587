import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeOf } from '../../../../reconcilers/facts/derive.ts';
import type { ReplicaView } from '../../../../reconcilers/facts/observation.ts';
import { hears, isInSync } from '../../../../reconcilers/facts/replication/replication-link.ts';
import { simSpec } from '../../../support/world/sim-group.ts';
import { groupOf, primaryView, replicaOf } from '../../group-of.ts';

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

/** How far ct101 is behind, how long ago each replica of ct100 acknowledged (s), and whether ct101 is in sync. */
const quietLinks: readonly (readonly [string, number, readonly number[], boolean])[] = [
  ['the primary has sent nothing', 0, [1], true],
  ['a PING is on its way', 14, [0], true],
  ['a write has not arrived', 17, [0], false],
  ['the primary gets no acknowledgements', 0, [7], false],
  ['only another replica may be acknowledging', 0, [0, 7], false],
  ['the primary has closed the link', 0, [], false],
];

for (const [what, behind, lags, isSynced] of quietLinks)
  test(`a replica that has heard nothing for 7 s is ${isSynced ? 'in' : 'out of'} sync when ${what}`, () => {
    const attached = { host: 'replica', port: 6379, state: 'online', offset: 5_000 } as const;
    const replicas = lags.map((lagSeconds) => ({ ...attached, lagSeconds }));
    const group = groupOf({
      nodes: {
        ct100: { redis: primaryView({ offset: 5_000, replicas }) },
        ct101: { redis: replicaOf('ct100', { offset: 5_000 - behind, lastIoSeconds: 7 }) },
      },
    });
    assert.equal(nodeOf(group, 'ct101').inSyncWith, isSynced ? 'ct100' : undefined);
  });
