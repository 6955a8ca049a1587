import assert from 'node:assert/strict';
import { test } from 'node:test';
import { usersIn } from '../../../controller/adapters/redis/probe/user-list.ts';
import { isTrue } from '../../../reconcilers/facts/condition-of.ts';
import { currentStatus } from '../../../reconcilers/findings/current.ts';
import { decidePrimary } from '../../../reconcilers/primary/decide-primary.ts';
import { conditionsOf } from '../../../reconcilers/report/conditions.ts';
import { plainUnit } from '../../support/node/plain-unit.ts';
import { units } from '../../support/world/sim-group.ts';
import { ago, type GroupOptions, groupOf, machine, now, primaryView, replicaOf } from '../group-of.ts';

function statusOf(nodes: NonNullable<GroupOptions['nodes']>) {
  const facts = groupOf({ nodes });
  const primaryLastSeen = { replicationId: 'id-1', offset: 5_000, keys: 1, time: ago(1_000) };
  const group = { ...facts, status: { ...facts.status, primaryLastSeen } };
  const { conditions, findings } = conditionsOf(group, decidePrimary(group), { actions: [] });
  return { conditions, findings };
}

const standbyWith = (view: object) => ({
  ct101: {
    host: machine('stopped', { units: units.map((name) => ({ ...plainUnit(name, 'stopped'), ...view })) }),
  },
});

const faults = {
  CommandDenied: { ct100: { redis: primaryView({ deniedCommands: ['replicaof'] }) } },
  SettingsDiffer: {
    ct100: { redis: primaryView({ users: {} }) },
    ct101: { redis: replicaOf('ct100', { users: usersIn(['user guest on nopass']) }) },
  },
  UnitEnabledAtBoot: standbyWith({ enabledAtBoot: true }),
  UnitUnguarded: standbyWith({ isUnguarded: true }),
};

for (const [reason, nodes] of Object.entries(faults))
  test(`a command shows ${reason} before the controller has recorded it`, () => {
    const { findings = [] } = currentStatus(statusOf({}), statusOf(nodes), now);
    assert.deepEqual([...new Set(findings.map((one) => one.reason))], [reason]);
  });

test('a denied command makes FailoverReady False until both the probe and the record are rid of it', () => {
  const [healthy, denied] = [statusOf({}), statusOf(faults.CommandDenied)];
  assert.ok(isTrue(currentStatus(healthy, healthy, now), 'FailoverReady'));
  assert.ok(!isTrue(currentStatus(healthy, denied, now), 'FailoverReady'));
  assert.ok(!isTrue(currentStatus(denied, healthy, now), 'FailoverReady'));
});

test('a command whose own login fails shows the record, if the controller knows why', () => {
  const node = { name: 'ct101', reachable: true } as const;
  const finding = {
    reason: 'NewLoginFails',
    subject: 'ct101/redis',
    severity: 'warning',
    message: '',
  } as const;
  const healthy = { ...statusOf({}), nodes: [{ ...node, role: 'replica' as const }] };
  const probed = {
    ...statusOf({ ct101: { redis: { state: 'unauthorised', detail: 'WRONGPASS' } } }),
    nodes: [{ ...node, role: 'unknown' as const }],
  };
  assert.ok(!isTrue(currentStatus(healthy, probed, now), 'ReplicaInSync'));
  const recorded = { ...healthy, findings: [finding] };
  assert.deepEqual(currentStatus(recorded, probed, now), recorded);
  for (const subject of ['ct100/ssh', 'store']) {
    const elsewhere = { ...healthy, findings: [{ ...finding, subject }] };
    assert.ok(!isTrue(currentStatus(elsewhere, probed, now), 'ReplicaInSync'), subject);
  }
});
