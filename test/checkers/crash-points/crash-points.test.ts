import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { crashPoints } from './crash-points.ts';
import { runScenario, runSteady } from './run-scenario.ts';
import { scenarios } from './scenarios.ts';
import { isGood } from './table-row.ts';

// All scenarios, old views and undone changes: .ci/suite crash-points.
test('a controller that is killed after any effect of a switchover or a failover changes neither the end nor any count', async (context) => {
  const chosen = scenarios.filter(({ name }) => name === 'switchover' || name === 'failover');
  const { table, notAgain } = await crashPoints({
    scenarios: chosen,
    disturbances: ['killed'],
    undone: false,
    jobs: 3,
    report: () => undefined,
  });
  const count = (name: string) => table.filter(({ scenario }) => scenario === name).length;
  context.diagnostic(`${table.length} crash points, ${notAgain.length} did not come again`);
  // Fewer would mean that effects go by unseen.
  assert.ok(count('switchover') >= 20 && count('failover') >= 10, `${table.length} crash points`);
  assert.deepEqual(
    table.filter((row) => !isGood(row)),
    [],
  );
});

test('a machine that falls silent is switched off by another one before its replica is promoted', async (t) => {
  const scenario = scenarios.find(({ name }) => name === 'failover from a silent machine');
  assert.ok(scenario !== undefined);
  const undisturbed = await runScenario(scenario);
  const names = undisturbed.effects.map(({ id }) => id.name);
  const [fenced, promoted] = [names.indexOf('fence a powerOff'), names.indexOf('redis b promote')];
  assert.ok(0 <= fenced && fenced < promoted, names.join(', '));
  assert.deepEqual((undisturbed.end.status as { fences: unknown }).fences, ['a PoweredOff']);

  // The proof of the fence dies with the controller that had it.
  await t.test(
    'the next controller fences again and starts the units, after a kill at the promotion',
    async () => {
      const killed = await runScenario(scenario, { killAfter: { name: 'redis b promote', occurrence: 1 } });
      assert.equal(killed.disturbed, true);
      assert.deepEqual(killed.end, undisturbed.end);
      assert.deepEqual(killed.counts, undisturbed.counts);
    },
  );

  await t.test(
    'after a kill at a power-off that no power check preceded, the failover ends and the machine counts as found off',
    async () => {
      const killAfter = { name: 'fence a powerOff', occurrence: 1 };
      const killed = await runScenario(scenario, { killAfter, stallsPowerChecks: true });
      assert.equal(killed.disturbed, true);
      const switchedOff = JSON.stringify(undisturbed.end);
      assert.match(switchedOff, /NodeSwitchedOff/);
      assert.deepEqual(
        JSON.parse(JSON.stringify(killed.end)),
        JSON.parse(switchedOff.replaceAll('NodeSwitchedOff', 'NodeFoundOff')),
      );
      assert.deepEqual(killed.counts, undisturbed.counts);
    },
  );
});

test('an edit that is taken back between two looks is never seen, however long it stood', async () => {
  const edited = await runSteady(async (stage) => {
    await stage.ask({ primary: 'b' });
    // The controller probes every 50 ms: unless it is held off, it begins one now.
    await delay(200);
    await stage.ask({ primary: 'a' });
  });
  const undisturbed = await runSteady();
  assert.deepEqual(edited.counts, undisturbed.counts);
  assert.deepEqual(edited.end, undisturbed.end);
});
