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

test('each stopped container with a restart policy is reported, with a command if its engine has one', () => {
  const [doubt, own] = findings(
    'stopped-container bot.service db doubt docker -H unix:///run/d.sock',
    'stopped-container bot.service bot own podman',
  );
  assert.match(
    doubt?.message ?? '',
    /leaves it alone.* docker -H unix:\/\/\/run\/d.sock update --restart=no db$/,
  );
  assert.match(own?.message ?? '', /belongs to bot.service.* create it again without a restart policy\.$/);
});

test('faults that the controller does not know ask once for an update of the node script', () => {
  const [found, ...more] = findings('container bot.service untied b', 'container bot.service');
  assert.match(found?.message ?? '', /could run on two nodes. Update that script/);
  assert.deepEqual(more, []);
  assert.deepEqual(findings('container bot.service gateless'), []);
});
