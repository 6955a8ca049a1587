import assert from 'node:assert/strict';
import { test } from 'node:test';
import { raisedLimit } from '../../../reconcilers/plan/raised-limit.ts';
import { replicaOf } from '../group-of.ts';

type Case = readonly [what: string, used: number, own: number, primary: number | undefined, raised?: number];

const cases: readonly Case[] = [
  ["gets the primary's limit if its data exceeds its own", 200, 100, 1000, 1000],
  ["gets the primary's limit if it is nearly full", 95, 100, 1000, 1000],
  ['gets room for its data if the primary had no limit', 200, 100, undefined, 250],
  ['keeps a lower limit that holds its data', 50, 100, 1000],
  ['keeps its limit in a cache that is full on both nodes', 101, 100, 100],
  ['keeps a higher limit', 195, 200, 100],
];

for (const [what, usedMemoryBytes, maxMemoryBytes, primaryLimit, raised] of cases)
  test(`a standby that is promoted ${what}`, () => {
    assert.equal(raisedLimit(replicaOf('ct100', { usedMemoryBytes, maxMemoryBytes }), primaryLimit), raised);
  });

test('a standby without a limit gets none', () => {
  assert.equal(raisedLimit(replicaOf('ct100'), 100), undefined);
});
