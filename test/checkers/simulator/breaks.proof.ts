import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Break, breaks } from './breaks.ts';
import { rules } from './judge.ts';
import { nodeBreaks } from './node-breaks.ts';
import { nodeScenarios } from './node-scenarios.ts';
import { runSeeds } from './run-seeds.ts';
import { scenarios } from './scenarios.ts';
import type { RunResult } from './simulation.ts';
import { undone } from './undone.ts';

const day = 24;

/** simulator.test.ts shows that these seeds pass without a break, so what one of them finds is the break. */
const mostSeeds = 20;

for (const sabotage of breaks) {
  test(`found within ${mostSeeds} seeds: ${sabotage.name}`, async () => {
    let found: RunResult | undefined;
    // What else is not held yet must not end a seed before the break is found.
    const except = rules.filter((rule) => !sabotage.foundAs.includes(rule));
    await runSeeds(
      { first: 1, count: mostSeeds, hours: day, except, sabotage, setup: 'varied', placement: 'apart' },
      (result) => {
        if (sabotage.foundAs.includes(result.rule ?? result.verdict)) found ??= result;
        return found === undefined ? undefined : 'enough';
      },
    );
    assert.ok(found, 'no seed found it');
  });
}

const scenarioNamed = (name: string) =>
  [...scenarios, ...nodeScenarios].find((one) => one.name === name) ?? assert.fail(name);

async function findingsIn(scenario: string, sabotage: Pick<Break, 'mutation'>): Promise<string[]> {
  const found: string[] = [];
  await runSeeds(
    { first: 1, count: 1, hours: scenarioNamed(scenario).minutes / 60, scenario, sabotage },
    ({ rule, verdict }) => {
      found.push(rule ?? verdict);
      return 'enough';
    },
  );
  return found;
}

for (const { scenario, ...sabotage } of undone)
  test(`found when it is undone: ${scenario}`, async () => {
    assert.deepEqual(await findingsIn(scenario, sabotage), [scenarioNamed(scenario).foundAs]);
  });

for (const { name, scenario, foundAs, ...sabotage } of nodeBreaks)
  test(`the rule ${foundAs} finds that ${name}`, async () => {
    assert.deepEqual(await findingsIn(scenario, sabotage), [foundAs]);
  });
