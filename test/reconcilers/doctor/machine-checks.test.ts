import assert from 'node:assert/strict';
import { test } from 'node:test';
import { machineFindings } from '../../../reconcilers/doctor/machine-checks.ts';
import type { DoctorFinding, ExaminedNode } from '../../../reconcilers/doctor/patient.ts';
import { printed } from '../../../reconcilers/facts/advice.ts';
import { groupOf } from '../group-of.ts';

function finding(reason: string, exam: Partial<ExaminedNode>): DoctorFinding | undefined {
  const group = groupOf();
  const nodes = group.nodes.map((facts) => ({ facts, machine: undefined, settings: {}, logs: {}, ...exam }));
  const patient = { group, nodes, refusedLogins: [], openSecrets: [] };
  return machineFindings(patient).find((one) => one.reason === reason);
}

test('a script too old to examine its machine is reported, with the command that updates it', () => {
  const found = finding('script', {
    examFailure: { reason: 'InvalidArgument', message: 'there is no verb examine' },
  });
  assert.match(found?.message ?? '', /on ct100 is older than the controller, so .* were not checked/);
  assert.match(String(found?.remedies?.map(printed)), /node install --node ct100/);
});

test('a script of another version is reported, and the current one is not', () => {
  const other = finding('script', { machine: { cutOffFrom: [], isScriptCurrent: false } });
  assert.match(String(other?.remedies?.map(printed)), /node install --node ct100/);
  assert.equal(finding('script', { machine: { cutOffFrom: [], isScriptCurrent: true } }), undefined);
});

test('checks that were skipped for another reason are reported with that reason', () => {
  const found = finding('not-examined', { examFailure: { reason: 'OutcomeUnknown', message: 'timed out' } });
  assert.match(found?.message ?? '', /were not checked: timed out/);
});
