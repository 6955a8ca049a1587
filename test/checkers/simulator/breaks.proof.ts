import assert from 'node:assert/strict';
import { test } from 'node:test';
import { breaks } from './breaks.ts';
import { rules } from './judge.ts';
import { runSeeds } from './run-seeds.ts';
import type { RunResult } from './simulation.ts';

const day = 24;

/** simulator.test.ts shows that these seeds pass without a break, so what one of them finds is the break. */
const mostSeeds = 20;

for (const sabotage of breaks) {
  test(`found within ${mostSeeds} seeds: ${sabotage.name}`, async () => {
    let found: RunResult | undefined;
    // What else is not held yet must not end a seed before the break is found.
    const except = rules.filter((rule) => !sabotage.foundAs.includes(rule));
    await runSeeds(
      { first: 1, count: mostSeeds, hours: day, except, sabotage, placement: 'apart' },
      (result) => {
        if (sabotage.foundAs.includes(result.rule ?? result.verdict)) found ??= result;
        return found === undefined ? undefined : 'enough';
      },
    );
    assert.ok(found, 'no seed found it');
  });
}
