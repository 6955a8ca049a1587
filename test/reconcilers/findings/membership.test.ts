import assert from 'node:assert/strict';
import { test } from 'node:test';
import { membershipFindings } from '../../../reconcilers/findings/membership.ts';
import { groupOf, now, primaryView } from '../group-of.ts';

test('an unlisted pod is reported only once it cannot be a node that has just joined', () => {
  const reasons = (inSyncMs: number) => {
    const ct100 = { redis: primaryView({ hasUnlistedPod: true }) };
    const ct101 = { memory: { sync: { state: 'inSync', since: now - inSyncMs } as const } };
    return membershipFindings(groupOf({ nodes: { ct100, ct101 } })).map(({ reason }) => reason);
  };
  assert.deepEqual([reasons(12_000), reasons(20_000)], [[], ['PodNotListed']]);
});
