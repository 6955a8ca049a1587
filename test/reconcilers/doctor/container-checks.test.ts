import assert from 'node:assert/strict';
import { test } from 'node:test';
import { containerFaultsIn } from '../../../controller/adapters/hosts/ssh/container-report.ts';
import { containerFindingsOn } from '../../../reconcilers/doctor/container-checks.ts';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import { loadingPrograms } from '../../../reconcilers/facts/programs/loading.ts';
import { warmStandbys } from '../../../reconcilers/plan/programs/warm-standby.ts';
import { whyNotWarm } from '../../../reconcilers/report/warm-findings.ts';
import { plainUnit } from '../../support/node/plain-unit.ts';
import { groupOf, machine, primaryView, replicaOf } from '../group-of.ts';

const waiting = { ...plainUnit('warm.service', 'stopped'), isGateUnreachable: true };
const group = groupOf({
  spec: { units: [{ name: 'warm.service', standby: 'Warm' }, { name: 'cold.service' }] },
  nodes: {
    ct100: { redis: primaryView(), host: machine('running') },
    ct101: { redis: replicaOf('ct100'), host: machine('stopped', { units: [waiting] }) },
  },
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

test('a container that cannot wait at its gate is reported, and neither started on a standby nor waited for', () => {
  const standby = nodeOf(group, 'ct101');
  assert.match(whyNotWarm(group, standby)?.message ?? '', /cannot wait at its gate.*UNDERSTUDY_GATE/);
  assert.deepEqual([warmStandbys(group, nodeOf(group, 'ct100')), loadingPrograms(group, standby)], [[], []]);
});
