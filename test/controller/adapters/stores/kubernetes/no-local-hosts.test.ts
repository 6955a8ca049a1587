import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withoutLocalHosts } from '../../../../../controller/loop/connect/no-local-hosts.ts';
import type { FailoverGroup } from '../../../../../crd/failover-group.ts';
import { simSpec } from '../../../../support/world/sim-group.ts';

test('in a cluster no node has its host on the machine of the controller', async () => {
  const spec = simSpec(['a', 'b']);
  const group: FailoverGroup = {
    apiVersion: 'understudy.dev/v1alpha1',
    kind: 'FailoverGroup',
    metadata: { name: 'one' },
    spec: { ...spec, nodes: spec.nodes.map(({ name, redis }) => ({ name, redis })) },
  };
  const connect = withoutLocalHosts(async () => []);
  assert.deepEqual(await connect(group, {}), []);
  const nodes = group.spec.nodes.map((node) => ({ ...node, local: { directory: '/etc' } }));
  await assert.rejects(connect({ ...group, spec: { ...spec, nodes } }, {}), /spec\.nodes\[0\]\.local .* ssh/);
});
