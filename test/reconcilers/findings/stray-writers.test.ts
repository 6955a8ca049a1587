import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { GroupFacts } from '../../../reconcilers/facts/group-facts.ts';
import { findingsForStatus } from '../../../reconcilers/findings/reported.ts';
import { strayWriters } from '../../../reconcilers/findings/stray-writers.ts';
import { groupOf } from '../group-of.ts';

function findingsOf(reports: GroupFacts['reports'], change: Partial<GroupFacts> = {}) {
  const group = { ...groupOf(), reports, ...change };
  return findingsForStatus(group.spec, strayWriters(group));
}

test('status names only a few unlisted services, and acknowledged ones hide no other', () => {
  const units = Array.from({ length: 500 }, (_, at) => `worker@${at}.service`);
  const acknowledge = units.slice(0, 20).map((subject) => ({ reason: 'ProgramNotListed', subject }));
  const findings = findingsOf(
    { unlistedWriters: units.map((unit) => ({ unit, nodes: ['a'] })) },
    { spec: { ...groupOf().spec, acknowledge } },
  );
  assert.deepEqual(
    findings.map(({ subject, severity }) => `${subject} ${severity}`),
    units.slice(20, 28).map((unit) => `${unit} warning`),
  );
});

test('a new controller repeats the message of its predecessor, so that status does not change', () => {
  const findings = findingsOf({ unlistedWriters: [{ unit: 'shop.service', nodes: ['a', 'b'] }] });
  assert.match(
    findings[0]?.message ?? '',
    /^shop\.service runs on a and b and writes to Redis, but is not in spec\.units/,
  );
  const again = findingsOf(
    { unlistedWriters: [{ unit: 'shop.service', nodes: [] }] },
    { status: { findings } },
  );
  assert.deepEqual(again, findings);
});
