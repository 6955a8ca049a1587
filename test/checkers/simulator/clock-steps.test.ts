import assert from 'node:assert/strict';
import { test } from 'node:test';
import { scenarios } from './scenarios.ts';
import { Simulation } from './simulation.ts';

for (const scenario of scenarios)
  test(`${scenario.name}, while the wall clocks step`, async () => {
    const options = { seed: 1, hours: scenario.minutes / 60, scenario, hasClockSteps: true };
    const { verdict, why, recent } = await new Simulation(options).run();
    assert.equal(verdict, 'ok', [...recent, why].join('\n'));
  });
