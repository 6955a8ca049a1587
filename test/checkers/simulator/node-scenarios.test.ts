import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeScenarios } from './node-scenarios.ts';
import type { RunResult } from './simulation.ts';
import { Simulation } from './simulation.ts';

for (const scenario of nodeScenarios)
  test(scenario.name, async () => {
    const { verdict, why, recent } = await new Simulation({
      seed: 1,
      hours: scenario.minutes / 60,
      scenario,
    }).run();
    assert.equal(verdict, 'ok', [...recent, why].join('\n'));
  });

test('random faults with controllers on the nodes break no rule, and the seed replays exactly', async () => {
  const run = (): Promise<RunResult> => new Simulation({ seed: 1, hours: 1, placement: 'nodes' }).run();
  const result = await run();
  assert.equal(result.verdict, 'ok', [...result.recent, result.why].join('\n'));
  assert.ok(result.tally.handOvers > 1, 'the lease was hardly handed over');
  assert.deepEqual(await run(), result);
});
