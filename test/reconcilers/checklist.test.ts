import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Check } from '../../reconcilers/checklist.ts';
import { blockedBy, firstAmong, firstFinding } from '../../reconcilers/checklist.ts';

const above =
  (limit: number): Check<number> =>
  (input) =>
    input > limit ? { reason: 'Paused', message: `above ${limit}`, retryInMs: limit } : undefined;

test('of several findings, the one of the first check counts', () => {
  assert.equal(firstFinding([above(5), above(1), above(2)], 3)?.message, 'above 1');
  assert.equal(firstFinding([above(5)], 3), undefined);
});

test('of several inputs, the first one with a finding counts', () => {
  const named: Check<number> = (input) => above(5)(input) && { reason: 'Paused', message: `${input}` };
  assert.equal(firstAmong([1, 7, 9], named)?.message, '7');
});

test('when to look again stands beside a finding that is reported, not in it', () => {
  const finding = above(5)(7);
  assert.ok(finding);
  assert.deepEqual(blockedBy(finding), { blocked: { reason: 'Paused', message: 'above 5' }, retryInMs: 5 });
});
