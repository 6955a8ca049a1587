import assert from 'node:assert/strict';
import { test } from 'node:test';
import { containerFaultsIn } from '../../../controller/adapters/hosts/ssh/container-report.ts';
import { containerFindingsOn } from '../../../reconcilers/doctor/container-checks.ts';
import { groupOf } from '../group-of.ts';

const group = groupOf({
  spec: { units: [{ name: 'warm.service', standby: 'Warm' }, { name: 'cold.service' }] },
});
const findings = (...lines: string[]) =>
  containerFindingsOn(group.spec, { name: 'a' }, containerFaultsIn(lines));

test('a gate that does not reach the container is reported for a warm program only', () => {
  const found = findings('container warm.service gateless', 'container cold.service gateless');
  assert.deepEqual(
    found.map(({ subject }) => subject),
    ['a/warm.service/gate'],
  );
});

test('one finding gives the cause for each service of a unit', () => {
  const [found, ...more] = findings('container cold.service untied b', 'container cold.service restarts c');
  assert.match(
    found?.message ?? '',
    /service b lacks "cgroup_parent: cold.service.slice".*c has a restart policy/,
  );
  assert.deepEqual([found?.subject, more], ['a/cold.service', []]);
});

test('the report of an older node script, which names no cause, still counts', () => {
  assert.match(
    findings('container cold.service')[0]?.message ?? '',
    /can outlive the unit.*or has a restart policy/,
  );
});
