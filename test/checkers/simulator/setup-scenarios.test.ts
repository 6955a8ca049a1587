import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ScenarioEvent } from './scenario.ts';
import { installationOf, type Setup, shippedSetups } from './setups.ts';
import { type RunResult, Simulation } from './simulation.ts';

async function play(setup: Setup, events: readonly ScenarioEvent[]): Promise<RunResult> {
  const setting = { loadMs: 0, saveMs: 250, messageFaults: 0, writesPerSecond: 100, controllers: 1 };
  const scenario = { name: setup, setting, minutes: 3, events };
  const result = await new Simulation({ seed: 1, hours: scenario.minutes / 60, setup, scenario }).run();
  assert.equal(result.verdict, 'ok', [...result.recent, result.why].join('\n'));
  return result;
}

test('every shipped set-up asks for an AOF', () => {
  for (const setup of shippedSetups)
    assert.equal(installationOf(setup).spec.redis.config.appendonly, 'yes', setup);
});

for (const setup of shippedSetups)
  test(`${setup} needs no excuse to start, to replace a primary that shuts down, and to take it back`, async () => {
    const { excuses, tally } = await play(setup, [{ at: 10, fault: 'shutDown', node: 'a', lasts: 30 }]);
    assert.deepEqual([excuses, tally.switchovers, tally.lostBytes], [{}, 1, 0]);
  });

test('a pod that was cut off as the primary has its last writes preserved', async () => {
  const { tally } = await play('pods', [{ at: 10, fault: 'unplug', node: 'a', lasts: 60 }]);
  assert.deepEqual([tally.failovers, tally.copies], [1, 1]);
});

test('a promoted pod that restarts keeps its writes when the old primary returns', async () => {
  const { tally } = await play('pods', [
    { at: 60, fault: 'unplug', node: 'a', lasts: 40 },
    { at: 85, fault: 'stop', node: 'b', lasts: 5 },
  ]);
  assert.equal(tally.failovers, 1);
});

test('a controller that is slow to exit is started again', async () => {
  const { tally } = await play('third-machine', [
    { at: 10, fault: 'power', node: 'b', lasts: 20 },
    { at: 11, fault: 'stepDown', lasts: 0.01 },
    { at: 120, fault: 'crash', node: 'a', lasts: 10 },
  ]);
  assert.equal(tally.failovers, 1);
});

test('a group that begins with two primaries is not taken for one without the start hook', async () => {
  const scenario = {
    name: 'calm',
    setting: { hasHosts: true, hooked: ['a', 'b', 'c'] },
    minutes: 1,
    events: [],
  };
  const { excuses } = await new Simulation({ seed: 6, hours: 1 / 60, scenario }).run();
  assert.deepEqual(Object.keys(excuses), ['undecided-split-brain']);
});

test('a new controller may wait for a loading primary whose standby was away for its last minutes', async () => {
  const setting = { appendOnly: ['a'], loadMs: 900_000, messageFaults: 0, writesPerSecond: 2 };
  const events: ScenarioEvent[] = [
    { at: 10, fault: 'stop', node: 'b', lasts: 1 },
    { at: 700, fault: 'kill', lasts: 2 },
    { at: 701, fault: 'power', node: 'a', lasts: 0.1 },
  ];
  const scenario = { name: 'loading', setting, minutes: 28, events };
  const run = new Simulation({ seed: 1, hours: scenario.minutes / 60, setup: 'third-machine', scenario });
  const { verdict, why, excuses } = await run.run();
  assert.deepEqual([verdict, excuses], ['ok', { 'standby-not-known-in-sync': 1 }], why);
});

test('a new controller asks before it promotes a standby that hung through a restart of the primary', async () => {
  const setting = { appendOnly: ['a', 'b'], loadMs: 0, messageFaults: 0, writesPerSecond: 2_000 };
  const events: ScenarioEvent[] = [
    { at: 10, fault: 'hang', node: 'b', lasts: 300 },
    { at: 30, fault: 'power', node: 'a', lasts: 5 },
    { at: 250, fault: 'cutHost', node: 'a', lasts: 100 },
    { at: 251, fault: 'kill', lasts: 5 },
    { at: 252, fault: 'crash', node: 'a', lasts: 100 },
  ];
  const scenario = { name: 'hung standby', setting, minutes: 7, events };
  const run = new Simulation({ seed: 1, hours: scenario.minutes / 60, setup: 'third-machine', scenario });
  const { verdict, why, excuses } = await run.run();
  assert.deepEqual([verdict, excuses['accepted-candidate']], ['ok', 1], why);
});
