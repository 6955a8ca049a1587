import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fenceCases as cases, nameOf } from './fence-cases.ts';
import { playPair } from './fence-pairs.ts';
import { type FenceAllowance, harmsOf } from './fence-rule.ts';

const skip = process.env.UNDERSTUDY_PROOF !== '1' && 'the soak runs it, with UNDERSTUDY_PROOF=1';

test('for the same faults, a group with fences promotes no later and overlaps no longer than one without', {
  skip,
}, async (t) => {
  const harms: string[] = [];
  const counts = new Map<FenceAllowance, number>();
  let helped = 0;
  for (const one of cases) {
    const pair = await playPair(one);
    const found = harmsOf(one, pair);
    for (const { words, allowance } of found)
      if (allowance === undefined) harms.push(`${nameOf(one)}: ${words}`);
    for (const id of new Set(found.flatMap(({ allowance }) => allowance ?? [])))
      counts.set(id, (counts.get(id) ?? 0) + 1);
    if (one.fence === 'working' && pair.fenced.programsMovedMs < pair.plain.programsMovedMs) helped += 1;
  }
  t.diagnostic(`${cases.length} pairs, with these allowances: ${JSON.stringify(Object.fromEntries(counts))}`);
  assert.deepEqual(harms, []);
  assert.ok(helped >= 5, 'a working fence hardly ever helped');
  // The other allowances apply to one kind of fence each.
  assert.ok((counts.get('probes-out-of-step') ?? 0) <= cases.length / 10, 'too many pairs were out of step');
});
