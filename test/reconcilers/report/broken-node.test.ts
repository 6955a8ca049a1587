import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isTrue } from '../../../reconcilers/facts/condition-of.ts';
import { endProcess } from '../../support/node/server.ts';
import { crash, enter, isDown } from '../../support/node/unit.ts';
import { SimBots } from '../../support/world/sim-bots.ts';
import { SimGroup, units } from '../../support/world/sim-group.ts';
import { runLoop } from '../../support/world/sim-steps.ts';

const [bot = ''] = units;
const findingsOf = ({ status }: SimGroup): string =>
  (status.findings ?? []).map(({ message }) => message).join('\n');

function botOn(group: SimGroup, node: string) {
  const unit = group.world.host(node).units.get(bot);
  assert.ok(unit);
  return unit;
}

/** Fails over to b, where `bot` cannot start, and runs until the primary has moved back to a for that. */
async function leaveBrokenNode(): Promise<SimGroup> {
  const group = new SimGroup(['a', 'b']);
  assert.ok(await group.settle());
  for (const unit of group.world.host('a').units.values()) unit.hasTrial = true;
  botOn(group, 'b').endsWith = 1;
  endProcess(group.world.get('a'), 'crashed', group.world.now);
  const isBack = (): boolean =>
    group.status.transition?.cause === 'ProgramFailed' && group.status.currentPrimary === 'a';
  for (let second = 0; second < 300 && !isBack(); second += 1) await runLoop(group, 1);
  assert.ok(isBack());
  return group;
}

test('the trial of a move for a failed program promises no way back', async () => {
  const group = await leaveBrokenNode();
  await runLoop(group, 10);
  assert.match(findingsOf(group), /the controller watches them/);
  assert.doesNotMatch(findingsOf(group), /becomes primary again/);
});

test('a mended program is not blamed for the crashes of its last stay on a node', async () => {
  const group = await leaveBrokenNode();
  await runLoop(group, 40);
  const unit = botOn(group, 'b');
  delete unit.endsWith;
  endProcess(group.world.get('a'), 'crashed', group.world.now);
  for (let second = 0; second < 60 && unit.state !== 'running'; second += 1) await runLoop(group, 1);
  await runLoop(group, 1);
  for (let second = 0; second < 30; second += 1) {
    assert.doesNotMatch(findingsOf(group), /keeps ending|failed on b|cannot run on b/);
    assert.doesNotMatch(JSON.stringify(group.status.nodes), /crashLooping/);
    await runLoop(group, 1);
  }
  assert.deepEqual([group.status.currentPrimary, unit.state], ['b', 'running']);
});

test('a program that still fails at its next stay on a node is reported again', async () => {
  const group = await leaveBrokenNode();
  await runLoop(group, 40);
  endProcess(group.world.get('a'), 'crashed', group.world.now);
  await runLoop(group, 30);
  assert.match(findingsOf(group), /on b keeps ending/);
});

/** Programs with heartbeats, except for `bot`. */
function botsWithOneUnwatched(): SimBots {
  const bots = new SimBots(['a', 'b'], { postgres: { connectionFrom: { env: 'DB' }, query: 'SELECT 1' } });
  const { group } = bots;
  group.edit({
    notify: [{ slack: { urlFrom: { env: 'URL' } } }],
    repair: { failedPrograms: false },
    units: group.spec.units.map(({ heartbeat, ...unit }) =>
      unit.name === bot ? unit : { ...unit, heartbeat },
    ),
  });
  bots.readEveryMs = 500;
  return bots;
}

test("another program's heartbeat does not end the downtime of one that keeps crashing", async () => {
  const bots = botsWithOneUnwatched();
  const { group } = bots;
  await bots.minutes(1);
  for (const one of Object.values(bots.bots)) one.loadMs = 3_000;
  endProcess(group.world.get('a'), 'crashed', group.world.now);
  const unit = botOn(group, 'b');
  const said = new Set<string>();
  for (let second = 0; second < 40; second += 1) {
    await bots.minutes(1 / 60);
    if (group.world.now - unit.since >= 1_500) crash(unit, group.world.now);
    for (const { title, text } of group.status.notices?.outbox ?? []) said.add(`${title}: ${text}`);
    assert.equal(
      group.status.currentPrimary === 'b' && group.status.outage?.heartbeatTime !== undefined,
      false,
    );
  }
  assert.ok(unit.runs > 3);
  assert.doesNotMatch([...said].join('\n'), /were down for/);
});

/** Lets `bot` crash on the primary until its host refuses a start, and runs until a later start has gone through. */
async function startAfterRefusal(): Promise<SimGroup> {
  const group = new SimGroup(['a', 'b']);
  group.edit({ repair: { failedPrograms: false } });
  assert.ok(await group.settle());
  const unit = botOn(group, 'a');
  unit.restartsItself = true;
  unit.lastExit = { result: 'exit-code' };
  for (let crashes = 0; crashes < 4; crashes += 1) {
    crash(unit, group.world.now);
    await runLoop(group, 1);
  }
  enter(unit, 'failed', group.world.now);
  group.world.refuseStarts.add('a');
  await runLoop(group, 2);
  assert.match(findingsOf(group), /could not be started on a/);
  group.world.refuseStarts.delete('a');
  for (let second = 0; second < 30 && isDown(unit); second += 1) await runLoop(group, 1);
  assert.equal(unit.state, 'running');
  await runLoop(group, 1);
  return group;
}

test('a refused start does not make a program that keeps crashing look fine', async () => {
  const group = await startAfterRefusal();
  assert.equal(isTrue(group.status, 'Ready'), false);
  enter(botOn(group, 'a'), 'starting', group.world.now);
  await runLoop(group, 1);
  assert.match(findingsOf(group), /on a keeps ending/);
});

test('a program that was mended while its start was refused is watched, and not called failing', async () => {
  const group = await startAfterRefusal();
  assert.match(findingsOf(group), /failed on a, but has run since/);
  for (let second = 0; second < 25; second += 1) {
    assert.doesNotMatch(findingsOf(group), /keeps ending|cannot run/);
    await runLoop(group, 1);
  }
  assert.ok(isTrue(group.status, 'Ready'));
});

test('a downtime that heartbeats have measured is not claimed for a program that has none', async () => {
  const bots = botsWithOneUnwatched();
  const { group } = bots;
  await bots.minutes(1);
  endProcess(group.world.get('a'), 'crashed', group.world.now);
  await bots.minutes(2);
  const said = (group.status.notices?.outbox ?? []).map(({ text }) => text).join('\n');
  assert.match(said, /The programs with a heartbeat were down for/);
  assert.doesNotMatch(said, /programs were down for/);
});
