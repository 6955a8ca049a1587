import assert from 'node:assert/strict';
import { test } from 'node:test';
import { asHosts, serverObstacles } from '../../../reconcilers/adopt/server-obstacles.ts';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import { membershipFindings } from '../../../reconcilers/findings/membership.ts';
import { whyNotTakeOver } from '../../../reconcilers/primary/candidate.ts';
import { groupOf, replicaOf } from '../group-of.ts';

test('a standby whose name leads to two servers is reported, and takes over unless the other is a primary', () => {
  for (const isPrimary of [false, true]) {
    const redis = replicaOf('ct100', { ip: '192.0.2.2', twins: [{ ip: '192.0.2.3', isPrimary }] });
    const group = groupOf({ nodes: { ct101: { redis } } });
    assert.partialDeepStrictEqual(membershipFindings(group), [{ reason: 'NameShared', subject: 'ct101' }]);
    const [from, node] = [nodeOf(group, 'ct100'), nodeOf(group, 'ct101')];
    const refusal = whyNotTakeOver({ group, node, from, planned: true });
    assert.equal(refusal?.reason, isPrimary ? 'NameShared' : undefined);
  }
});

test('adopt writes no group for a name that leads to two servers', () => {
  const sharers = ['192.0.2.2', '192.0.2.3'];
  const servers = [
    { name: 'replica', host: 'replica', port: 6379, view: { state: 'busy' as const }, sharers },
  ];
  const { blocking } = serverObstacles(servers, asHosts(servers, 'redis'), () => '');
  assert.ok(blocking.some(({ message }) => message.includes('2 Redis servers (192.0.2.2, 192.0.2.3)')));
});
