import assert from 'node:assert/strict';
import { test } from 'node:test';
import { excusedScenarios } from './excused-scenarios.ts';
import type { Scenario } from './scenario.ts';
import { type Recorder, Simulation } from './simulation.ts';

/** While no controller probes, nothing else moves the nodes on between two events. */
const ticksOf = ({ events }: Scenario): Recorder => ({
  isTiming: false,
  begin({ time }) {
    for (const { at, lasts = 0 } of events.filter(({ fault }) => fault === 'kill'))
      for (let second = at; second < at + lasts; second += 1) time.after(second * 1000, () => undefined);
  },
});

for (const scenario of excusedScenarios)
  test(`${scenario.excuse} is needed when ${scenario.name}`, async () => {
    const { verdict, why, recent, excuses } = await new Simulation({
      seed: 1,
      hours: scenario.minutes / 60,
      scenario,
      recorder: ticksOf(scenario),
    }).run();
    assert.equal(verdict, 'ok', [...recent, why].join('\n'));
    assert.ok(scenario.excuse in excuses, `the run used only ${Object.keys(excuses).join(', ')}`);
  });
