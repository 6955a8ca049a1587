import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type FenceCase, nameOf } from './fence-cases.ts';
import { playPair } from './fence-pairs.ts';
import { harmsOf } from './fence-rule.ts';

const frozen = { failure: 'freeze', proof: 'a lease', nodes: 2, controller: 'one controller' } as const;

/** fence-pairs.test.ts plays all the others in the soak. */
const cases: readonly FenceCase[] = [
  { ...frozen, fence: 'dead' },
  { ...frozen, fence: 'identical' },
  { ...frozen, fence: 'long on a stopped copy', controller: 'a controller that starts after the failure' },
  { ...frozen, fence: 'working', failure: 'freeze soon after a boot' },
];

for (const one of cases)
  test(`fences do no harm in a ${nameOf(one)}`, async () => {
    const pair = await playPair(one);
    assert.deepEqual(
      harmsOf(one, pair).filter(({ allowance }) => allowance === undefined),
      [],
    );
    assert.ok(Number.isFinite(pair.plain.programsMovedMs), 'there was no failover to compare with');
    assert.ok(pair.plain.programsTwiceMs > 0, 'the frozen machine did no harm without a fence');
  });
