import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FaultKind } from './faults.ts';
import { type OrderlyHistory, playOrderly, type Step } from './orderly-histories.ts';
import type { RunResult } from './simulation.ts';

const step = (after: number, fault: FaultKind, node: string, lasts: number): Step => ({
  after,
  fault,
  node,
  lasts,
});

async function play(
  setup: OrderlyHistory['setup'],
  steps: Step[],
  given: Partial<OrderlyHistory> = {},
): Promise<RunResult> {
  const usual = { seed: 1, hasAof: false, loadMs: 0, saveMs: 250, isPatient: true };
  const result = await playOrderly({ ...usual, setup, steps, ...given });
  assert.equal(result.verdict, 'ok', [...result.recent, result.why].join('\n'));
  return result;
}

const standbyReturnsFirst = [step(10, 'stopNode', 'b', 80), step(5, 'stopNode', 'a', 150)];

const stories: Readonly<Record<string, Step[]>> = {
  'the primary shuts down after its standby, and returns later': standbyReturnsFirst,
  'both nodes shut down at once, and the standby returns first': [
    step(10, 'stopNode', 'a', 90),
    step(0, 'stopNode', 'b', 40),
  ],
  'both stop while no controller runs': [
    step(10, 'stopControllers', '', 60),
    step(2, 'stopNode', 'b', 40),
    step(5, 'stopNode', 'a', 120),
  ],
  'both stop while the group is paused': [
    step(10, 'pause', '', 60),
    step(2, 'stopNode', 'b', 40),
    step(5, 'stopNode', 'a', 120),
  ],
};

for (const setup of ['pods', 'third-machine', 'two-machines'] as const)
  for (const [story, steps] of Object.entries(stories))
    test(`${setup} keeps every write when ${story}`, async () => {
      const { tally } = await play(setup, steps);
      assert.equal(tally.givenUpBytes, 0);
    });

const whileStandbyIsOff: Readonly<Record<string, Step[]>> = {
  'a reboot of the primary': [step(30, 'stopNode', 'a', 20)],
  'a hold': [step(30, 'hold', '', 20)],
  'a restart of the controller during a hold': [step(30, 'hold', '', 20), step(5, 'stopControllers', '', 8)],
};

for (const setup of ['third-machine', 'two-machines'] as const)
  for (const [event, steps] of Object.entries(whileStandbyIsOff))
    test(`${setup} runs its programs after ${event} while the standby is shut down`, async () => {
      const undrained = [step(10, 'stopNode', 'b', 400), ...steps];
      await play(setup, undrained);
      await play(setup, [step(10, 'drain', 'b', 450), ...undrained]);
    });

test('a host keeps every write when its Redis stops within a probe of the standby', async () => {
  const { tally } = await play('third-machine', [
    step(10, 'stopRedis', 'b', 8),
    step(0.6, 'stopRedis', 'a', 70),
  ]);
  assert.equal(tally.givenUpBytes, 0);
});

test('an operator runs the answer that status prints', async () => {
  const { tally } = await play('pods', [...standbyReturnsFirst, step(120, 'advice', '', 0)]);
  assert.ok(tally.givenUpBytes > 0);
});

test('an answer gives up the writes of a primary that has not returned', async () => {
  const { tally } = await play('pods', standbyReturnsFirst, { isPatient: false });
  assert.ok(tally.givenUpBytes > 0);
});

test('the rule fails when a crash loses writes', async () => {
  const usual = { seed: 1, hasAof: false, loadMs: 0, saveMs: 250, isPatient: true };
  const { rule } = await playOrderly({
    ...usual,
    setup: 'third-machine',
    declinesAof: true,
    steps: [step(10, 'stopRedis', 'b', 8), step(5, 'power', 'a', 5)],
  });
  assert.equal(rule, 'kept');
});
