import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runSeeds } from './run-seeds.ts';
import { scenarios } from './scenarios.ts';
import type { RunResult } from './simulation.ts';
import { Simulation } from './simulation.ts';
import { undone } from './undone.ts';

/** The resync guard masks some faults, so their scenarios run without it. They must also hold with it. */
const guarded = scenarios
  .filter(({ setting }) => setting.isUnguarded)
  .map((one) => ({
    ...one,
    name: `${one.name}, with the resync guard`,
    setting: { ...one.setting, isUnguarded: false },
  }));

for (const scenario of [...scenarios, ...guarded])
  test(scenario.name, { todo: scenario.missing ?? false }, async () => {
    const { verdict, why, recent } = await new Simulation({
      seed: 1,
      hours: scenario.minutes / 60,
      scenario,
    }).run();
    assert.equal(verdict, 'ok', [...recent, why].join('\n'));
  });

for (const { scenario: name, ...sabotage } of undone)
  test(`found when it is undone: ${name}`, async () => {
    const { minutes, foundAs } = scenarios.find((scenario) => scenario.name === name) ?? assert.fail(name);
    const results: RunResult[] = [];
    await runSeeds({ first: 1, count: 1, hours: minutes / 60, scenario: name, sabotage }, (result) => {
      results.push(result);
      return 'enough';
    });
    assert.deepEqual(
      results.map(({ rule, verdict }) => rule ?? verdict),
      [foundAs],
    );
  });
