import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimBots } from '../support/world/sim-bots.ts';
import { type SimGroup, units } from '../support/world/sim-group.ts';
import { runLoop, settledGroup } from '../support/world/sim-steps.ts';

/** The primary stops answering a second before the controller is suspended for 10 s. */
async function suspendedWithPrimary(): Promise<SimGroup> {
  const group = await settledGroup(['a', 'b']);
  group.world.hang('a');
  await runLoop(group, 1, { probeMs: 500 });
  group.suspend(10_000);
  return group;
}

test('a primary that was paused with the controller, and resumes after it, stays the primary', async () => {
  const group = await suspendedWithPrimary();
  const { epoch } = group.status;
  await runLoop(group, 1, { probeMs: 500 });
  group.world.wake('a');
  assert.ok(await group.settle());
  assert.deepEqual([group.status.currentPrimary, group.status.epoch], ['a', epoch]);
});

test('the time before and after an absence adds up, so a controller that keeps stalling still fails over', async () => {
  const group = await suspendedWithPrimary();
  for (let round = 0; round < 8; round += 1) {
    await runLoop(group, 1, { probeMs: 500 });
    group.suspend(1_000);
  }
  assert.equal(group.status.currentPrimary, 'b', group.condition('Ready')?.message);
  assert.deepEqual(group.world.violations, []);
});

test('a heartbeat does not age while the controller is absent, and a real hang is still found', async () => {
  const story = new SimBots();
  const [first = ''] = units;
  const bot = story.bots[first];
  assert.ok(bot);
  await story.minutes(6);
  // 120 s without a heartbeat with a limit of 60 s. Each absence is too short to make the source count as unreadable.
  bot.hangs = () => true;
  for (let round = 0; round < 6; round += 1) {
    story.group.suspend(15_000);
    await story.minutes(5 / 60);
  }
  assert.deepEqual(story.reported, []);
  await story.minutes(1.5);
  assert.deepEqual(story.reported, [`restart ${first}`]);
});

test("a heartbeat's source is not blamed for the controller's absence", async () => {
  const story = new SimBots();
  await story.minutes(6);
  const lastReading = story.group.programs();
  story.group.programs = () => lastReading;
  story.group.suspend(77_000);
  await story.group.pass();
  assert.equal(story.group.condition('ProgramsAlive')?.status, 'True');
  await runLoop(story.group, 40, { probeMs: 500 });
  assert.equal(story.group.condition('ProgramsAlive')?.reason, 'HeartbeatUnreadable');
});
