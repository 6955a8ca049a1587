import assert from 'node:assert/strict';
import { test } from 'node:test';
import { installedParts, type NodeState, nodeChanges } from '../../../controller/cli/setup/node-changes.ts';
import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { groupOf } from '../../reconcilers/group-of.ts';

const spec = { ...groupOf({}).spec, address: { ip: '10.92.3.50/32' } };
const group = { metadata: { name: 'bots' }, spec } as FailoverGroup;
const node = {
  user: 'understudy',
  ssh: { user: 'understudy' },
  enabledUnits: [],
  missingUnits: [],
} as unknown as NodeState;

test('setup lists the soft-reboot unit and the sysctl file, and teardown only what it removes', () => {
  const found = { group } as Parameters<typeof nodeChanges>[0];
  const listed = nodeChanges(found, node, true).flatMap(({ details = [] }) => details);
  for (const part of ['understudy-reset-bots.service', 'soft-reboot.target.d/understudy-bots.conf'])
    assert.ok(listed.includes(`/etc/systemd/system/${part}`), part);
  const kept = listed.filter((part) => !installedParts(group, node).includes(part));
  assert.deepEqual(kept, ['/etc/sysctl.d/60-understudy-bots.conf']);
});
