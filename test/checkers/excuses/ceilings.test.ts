import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aboveCeiling, ceilingFrom, ceilingOf, type Run } from './ceilings.ts';
import { Ledger } from './ledger.ts';
import type { Incidents } from './measured.ts';

const gate: Run = { kind: 'simulator', length: 200 };

/** The ceiling of an excuse that had these incidents in the measured seeds. */
function ceilingAfter(seen: Incidents | undefined, run: Partial<Run> = {}): number {
  const incidents = seen === undefined ? {} : { 'slow-link': seen };
  return ceilingFrom({ source: '', length: gate.length, incidents }, 'slow-link', { ...gate, ...run });
}

test('an incident counts once, however often a check meets it', () => {
  const ledger = new Ledger();
  for (const incident of ['first', 'first', 'second']) ledger.excuse('slow-link', incident);
  assert.deepEqual(ledger.counts, { 'slow-link': 2 });
});

test('a count may reach its ceiling, but not exceed it', () => {
  const ceiling = ceilingOf('slow-link', gate);
  assert.deepEqual(aboveCeiling({ 'slow-link': ceiling }, gate), []);
  assert.match(aboveCeiling({ 'slow-link': ceiling + 1 }, gate).join(), /^slow-link was excused/);
});

test('a long run allows more incidents than a short one, but a lower rate', () => {
  const short = ceilingAfter({ count: 20, cluster: 2 }, { length: 1 });
  const long = ceilingAfter({ count: 20, cluster: 2 }, { length: 1_000 });
  assert.ok(short < long && long < 1_000 * short);
});

test('an excuse that never fired may fire 4 times in the measured seeds, and 10 times on other seeds', () => {
  assert.equal(ceilingAfter(undefined), 4);
  assert.equal(ceilingAfter(undefined, { length: 80, hasOtherSeeds: true }), 10);
});

test('a frequent excuse may grow by a quarter, but not by a third', () => {
  const ceiling = ceilingAfter({ count: 1_200, cluster: 5 });
  assert.ok(ceiling >= 1_500 && ceiling < 1_600);
});

test('a count from a shorter run is scaled by the length of that run', () => {
  assert.ok(ceilingAfter({ count: 10, cluster: 1, length: 20 }) > 100);
  assert.ok(ceilingAfter({ count: 10, cluster: 1 }) < 30);
});

test('one seed may have all the incidents that one measured seed had', () => {
  assert.ok(ceilingAfter({ count: 30, cluster: 30 }, { length: 1 }) >= 30);
  assert.ok(ceilingAfter({ count: 30, cluster: 1 }, { length: 1 }) < 10);
});
