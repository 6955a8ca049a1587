import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aboveCeiling, ceilingOf } from './ceilings.ts';
import { Ledger } from './ledger.ts';

test('an incident counts once, however often a check meets it', () => {
  const ledger = new Ledger();
  for (const incident of ['first', 'first', 'second']) ledger.excuse('slow-link', incident);
  assert.deepEqual(ledger.counts, { 'slow-link': 2 });
});

test('a count may reach its ceiling, but not exceed it', () => {
  const ceiling = ceilingOf('slow-link', 'simulator', 200);
  assert.deepEqual(aboveCeiling({ 'slow-link': ceiling }, 'simulator', 200), []);
  assert.match(aboveCeiling({ 'slow-link': ceiling + 1 }, 'simulator', 200).join(), /^slow-link was excused/);
});

test('a long run allows more incidents than a short one, but a lower rate', () => {
  const short = ceilingOf('slow-link', 'simulator', 1);
  const long = ceilingOf('slow-link', 'simulator', 1_000);
  assert.ok(short < long && long < 1_000 * short);
});
