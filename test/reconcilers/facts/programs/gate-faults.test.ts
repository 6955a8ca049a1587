import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LagHistory } from '../../../../controller/serve/page/lag-history.ts';
import { pageView } from '../../../../controller/serve/page/page-view.ts';
import { groupView } from '../../../controller/commands/cli/view-fixture.ts';
import { enter, type SimUnit } from '../../../support/node/unit.ts';
import { SimGroup, units } from '../../../support/world/sim-group.ts';

const [name = ''] = units;

async function warmGroup(): Promise<{ group: SimGroup; bot: SimUnit }> {
  const group = new SimGroup(['a', 'b'], 5);
  group.edit({ units: group.spec.units.map((unit) => ({ ...unit, standby: 'Warm' })) });
  assert.ok(await group.settle());
  const bot = group.world.host('b').units.get(name);
  assert.ok(bot);
  return { group, bot };
}

const readiness = (group: SimGroup): string | undefined => group.condition('FailoverReady')?.reason;

async function step(group: SimGroup): Promise<void> {
  group.world.advance((await group.pass()) === 'acted' ? 10 : 1000);
}

function isShownAsRight(group: SimGroup): boolean | undefined {
  const decided = group.events.findLast((event) => event.kind === 'decided');
  assert.ok(decided);
  const { situation, decision } = decided;
  const view = { ...groupView({}), situation, decision, recorded: group.status, isOwnPass: true };
  return pageView(view, 'sim', new LagHistory()).nodes[1]?.programs[0]?.isRight;
}

const cleanExit = { state: 'stopped', lastExit: { result: 'success', isOwn: true } } as const;
const exits: readonly (readonly [string, number, Partial<SimUnit>])[] = [
  ['exits with 1 between two probes', 0, { state: 'failed' }],
  ['exits with 1 while loading', 3_000, { state: 'failed' }],
  ['exits with 0 between two probes', 0, cleanExit],
  ['exits with 0 while loading', 3_000, cleanExit],
  ['crashes after a long load', 50_000, { state: 'failed' }],
  ['is restarted by systemd after a long load', 50_000, { state: 'starting' }],
  ["hits systemd's start limit", 0, { state: 'failed', restarts: 5 }],
];

for (const [what, afterMs, exit] of exits)
  test(`a warm program that ${what} stays cold and keeps FailoverReady False, until its next read`, async () => {
    const { group, bot } = await warmGroup();
    const { world } = group;
    Object.assign(bot, { state: 'stopped', gateAfterMs: afterMs + 5_000 });
    while (bot.state !== 'running' || world.now - bot.since < afterMs) await step(group);
    Object.assign(bot, exit, { since: world.now });
    const { runs } = bot;
    for (let pass = 0; pass < 80; pass += 1) {
      if (pass === 20) group.restart();
      await step(group);
      assert.equal(readiness(group), exit.state === 'stopped' ? 'IgnoresItsGate' : 'UnitsNotRunning');
    }
    assert.equal(bot.runs, runs);
    assert.equal(isShownAsRight(group), false);
    const working = world.host('a').units.get(name);
    assert.ok(working);
    enter(working, 'running', world.now);
    for (let pass = 0; pass < 100; pass += 1) await step(group);
    assert.equal(readiness(group), 'WouldSucceed');
    assert.equal(isShownAsRight(group), true);
  });

test('an exit at the gate leaves the program warm', async () => {
  const { group, bot } = await warmGroup();
  Object.assign(bot, { state: 'failed', gateAfterMs: 5_000 });
  for (let pass = 0; pass < 20; pass += 1) {
    await step(group);
    assert.equal(readiness(group), 'WouldSucceed');
  }
  assert.equal(bot.state, 'running');
});

test('a start that systemd cancels before the program has run leaves it warm', async () => {
  const { group, bot } = await warmGroup();
  Object.assign(bot, { state: 'stopped', queuedUntil: Number.POSITIVE_INFINITY });
  while (bot.state !== 'starting') await step(group);
  bot.state = 'stopped';
  delete bot.queuedUntil;
  for (let pass = 0; pass < 20; pass += 1) await step(group);
  assert.equal(bot.state, 'running');
});

test('a start that waits behind Redis is no failed load, and does not use up the time to reach the gate', async () => {
  const { group, bot } = await warmGroup();
  const { runs } = bot;
  const queuedUntil = group.world.now + 130_000;
  Object.assign(bot, { state: 'stopped', gateAfterMs: 5_000, queuedUntil });
  while (group.world.now < queuedUntil + 10_000) {
    await step(group);
    assert.equal(readiness(group), 'WouldSucceed');
  }
  assert.deepEqual([bot.state, bot.runs], ['running', runs + 1]);
});
