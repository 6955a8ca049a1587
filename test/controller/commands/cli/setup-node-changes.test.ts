import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Installation } from '../../../../controller/adapters/hosts/ssh/node-installation.ts';
import {
  installedParts,
  type NodeState,
  nodeChanges,
  removalsOn,
} from '../../../../controller/commands/cli/setup/node-changes.ts';
import { emptyRecord, joinedRecord } from '../../../../controller/commands/cli/setup/setup-record.ts';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { groupOf } from '../../../reconcilers/group-of.ts';

const spec = { ...groupOf({}).spec, address: { ip: '10.92.3.50/32' } };
const group = { metadata: { name: 'bots' }, spec } as FailoverGroup;
const node = {
  user: 'understudy',
  ssh: { user: 'understudy' },
  enabledUnits: [],
  missingUnits: [],
  otherGroups: [],
  unitsWithDropIn: [],
} as unknown as NodeState;

test('setup lists the soft-reboot unit and the sysctl file, and teardown only what it removes', () => {
  const found = { group } as Parameters<typeof nodeChanges>[0];
  const listed = nodeChanges(found, node, true).flatMap(({ details = [] }) => details);
  for (const part of ['understudy-reset-bots.service', 'soft-reboot.target.d/understudy-bots.conf'])
    assert.ok(listed.includes(`/etc/systemd/system/${part}`), part);
  const kept = listed.filter((part) => !installedParts(group, node).includes(part));
  assert.deepEqual(kept, ['/etc/sysctl.d/60-understudy-bots.conf']);
});

const renamed = (isInstalled: boolean): NodeState => ({ ...node, isInstalled, otherGroups: ['old'] });

test('setup plans nothing for a Redis unit that has another group, and names the teardown that helps', () => {
  const found = { file: '', group, stateDir: undefined };
  assert.throws(() => nodeChanges(found, renamed(false), true), /name to old: .* teardown --group old$/);
  assert.throws(() => nodeChanges(found, renamed(true), true), /Remove both .* teardown --group bots$/);
});

test('every name of a group is removed, and an outdated one does not touch Redis', () => {
  const own = { group: 'bots', redis: { redisPort: 6379 } } as Installation;
  assert.deepEqual(removalsOn(renamed(true), own), [own, { group: 'old' }]);
  assert.deepEqual(removalsOn(renamed(false), own), [{ ...own, group: 'old' }, own]);
});

test('teardown restores what the setup under the previous name found', () => {
  const first = { ...emptyRecord, enabled: ['bot'], disabled: ['spare'], settings: { a: { hz: '10' } } };
  const second = { ...emptyRecord, disabled: ['bot', 'spare', 'added'], settings: { a: { hz: '1' } } };
  assert.deepEqual(joinedRecord([second, first]), first);
  assert.deepEqual(joinedRecord([undefined, first]), first);
});
