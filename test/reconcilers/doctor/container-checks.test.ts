import assert from 'node:assert/strict';
import { test } from 'node:test';
import { containerFaultsIn } from '../../../controller/adapters/hosts/ssh/container-report.ts';
import { containerFindingsOn } from '../../../reconcilers/doctor/container-checks.ts';

const findings = (...lines: string[]) => containerFindingsOn('a', containerFaultsIn(lines));

test('an engine that does not answer is reported with its unit and node', () => {
  const [found] = findings('container bot.service engine');
  assert.equal(found?.subject, 'a/bot.service');
  assert.match(found.message, /engine does not answer/);
});

test('faults that the controller does not know ask once for an update of the node script', () => {
  const [found, ...more] = findings('container bot.service untied b', 'container bot.service');
  assert.match(found?.message ?? '', /could run on two nodes. Update that script/);
  assert.deepEqual(more, []);
  assert.deepEqual(findings('container bot.service gateless'), []);
});
