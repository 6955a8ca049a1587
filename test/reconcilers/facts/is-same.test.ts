import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { isSame, type Tolerance } from '../../../reconcilers/facts/is-same.ts';

const value = fc.constantFrom(undefined, 1, 2);
const fields = fc.record({ a: value, b: value, free: value }, { requiredKeys: [] });
const tolerance: Tolerance = new Map([['free', 'anything']]);

test('two records are the same if all fields with a value are, apart from the tolerated ones', async () => {
  await fc.assert(
    fc.property(fields, fields, (one, other) => {
      const areAlike = one.a === other.a && one.b === other.b;
      assert.equal(isSame(one, other, tolerance), areAlike);
      assert.equal(isSame(one, other), areAlike && one.free === other.free);
    }),
    { numRuns: 2_000 },
  );
});
