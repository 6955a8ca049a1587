import assert from 'node:assert/strict';
import { test } from 'node:test';
import { scenarios } from './scenarios.ts';
import { Simulation } from './simulation.ts';

/** The resync guard masks some faults, so their scenarios run without it. They must also hold with it. */
const guarded = scenarios
  .filter(({ setting }) => setting.isUnguarded)
  .map((one) => ({
    ...one,
    name: `${one.name}, with the resync guard`,
    setting: { ...one.setting, isUnguarded: false },
  }));

for (const scenario of [...scenarios, ...guarded])
  test(scenario.name, async () => {
    const { verdict, why, recent } = await new Simulation({
      seed: 1,
      hours: scenario.minutes / 60,
      scenario,
    }).run();
    assert.equal(verdict, 'ok', [...recent, why].join('\n'));
  });
