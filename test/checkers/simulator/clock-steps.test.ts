import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isTrue } from '../../../reconcilers/facts/condition-of.ts';
import { yearMs } from '../../support/wall-clock.ts';
import { RequestRun } from './request-run.ts';
import { restorePoints, restoreUpTo } from './restore-run.ts';
import { scenarios } from './scenarios.ts';
import { Simulation } from './simulation.ts';

for (const scenario of scenarios)
  test(`${scenario.name}, while the wall clocks step`, async () => {
    const options = { seed: 1, hours: scenario.minutes / 60, scenario, hasClockSteps: true };
    const { verdict, why, recent } = await new Simulation(options).run();
    assert.equal(verdict, 'ok', [...recent, why].join('\n'));
  });

for (const point of restorePoints)
  test(`a restore ends with the backup's data when the wall clock steps at ${point}`, async () => {
    for (const errorMs of [yearMs, -yearMs]) {
      const run = new RequestRun(1);
      await run.until('a ready group', () => isTrue(run.store.status, 'Ready'));
      await run.wait(3_000);
      const finish = await restoreUpTo(run, point);
      run.store.clocks.set(errorMs);
      assert.equal(await finish(), 'Restored');
      assert.equal(run.store.status.history?.filter(({ cause }) => cause === 'Restored').length, 1);
    }
  });
