import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  type OrderlyHistory,
  orderlyHistories,
  playOrderly,
} from '../checkers/simulator/orderly-histories.ts';
import { propertyRuns } from './property-runs.ts';

/** A history costs as much as this many cases of the other properties. */
const cost = 10;
/** Longer searches are for `npm run simulate -- --orderly`, which uses every processor. */
const mostHistories = 250;

/** Every run begins with this one: the primary stops after its standby, and returns later. */
const scaleToZero: OrderlyHistory = {
  setup: 'pods',
  seed: 1,
  hasAof: false,
  loadMs: 0,
  saveMs: 250,
  isPatient: true,
  steps: [
    { after: 10, fault: 'stopNode', node: 'b', lasts: 70 },
    { after: 5, fault: 'stopNode', node: 'a', lasts: 150 },
  ],
};

test('after only clean stops, starts, pauses, commands and printed advice, in any shipped set-up, the programs run without a person, and every acknowledged write is on the primary, unless an answer gave it up', async () => {
  const { numRuns = 0, ...runs } = propertyRuns();
  await fc.assert(
    fc.property(orderlyHistories, async (history) => {
      const { verdict, recent, why } = await playOrderly(history);
      assert.equal(verdict, 'ok', [...recent, why].join('\n'));
    }),
    {
      ...runs,
      examples: [[scaleToZero]],
      numRuns: Math.min(Math.ceil(numRuns / cost), mostHistories),
      plugins: [fc.unbiased()],
    },
  );
});
