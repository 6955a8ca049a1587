import assert from 'node:assert/strict';
import { test } from 'node:test';
import { drillAnnotation, failbackAnnotation } from '../../../../crd/annotations.ts';
import { formatDrillRequest } from '../../../../crd/requests/drill-request.ts';
import type { Notice } from '../../../../crd/status/notice-status.ts';
import { headlineOf } from '../../../../reconcilers/notices/headline.ts';
import { describeChange } from '../../../../reconcilers/report/change-lines.ts';
import { endProcess, startProcess } from '../../../support/node/server.ts';
import { start } from '../../../support/node/unit.ts';
import { isolate } from '../../../support/world/events.ts';
import { SimBots } from '../../../support/world/sim-bots.ts';
import { addCheck } from '../../../support/world/sim-checks.ts';
import { SimGroup, units } from '../../../support/world/sim-group.ts';
import { runLoop } from '../../../support/world/sim-steps.ts';
import { blockWrites } from '../../../support/world/write-faults.ts';

const notify = [{ slack: { urlFrom: { env: 'URL' } } }];
const [bot = ''] = units;

async function healthy(leaseSeconds = 0): Promise<SimGroup> {
  const group = new SimGroup(['a', 'b'], leaseSeconds);
  group.edit({ notify });
  assert.ok(await group.settle());
  await runLoop(group, 30);
  return group;
}

async function withHeartbeats(): Promise<SimBots> {
  const bots = new SimBots(['a', 'b'], { postgres: { connectionFrom: { env: 'DB' }, query: 'SELECT 1' } });
  bots.group.edit({ notify });
  await bots.minutes(1);
  return bots;
}

/** Nobody delivers them, so they stay in the outbox. */
const news = ({ status }: SimGroup): Notice[] =>
  (status.notices?.outbox ?? []).filter(({ state }) => state === 'news');
const reported = (group: SimGroup): string =>
  (group.status.notices?.outbox ?? []).map(({ title, text }) => `${title}: ${text}`).join('\n');

function assertLasted(group: SimGroup, least: number, most: number): void {
  const { startTime = '', endTime = '' } = group.status.outage ?? {};
  const seconds = (Date.parse(endTime) - Date.parse(startTime)) / 1000;
  assert.ok(least <= seconds && seconds <= most, `${seconds} s: ${JSON.stringify(group.status.outage)}`);
}

const crash = ({ world }: SimGroup): void => endProcess(world.get('a'), 'crashed', world.now);

test('a failover is announced at once, and its downtime when the first heartbeat has come', async () => {
  const bots = await withHeartbeats();
  const { group } = bots;
  for (const one of Object.values(bots.bots)) one.loadMs = 12_000;
  crash(group);
  await bots.minutes(0.1);
  assert.equal(group.status.transition, undefined);
  assert.match(reported(group), /Failover: b is primary.*no heartbeat has been seen yet/);
  await bots.minutes(1);
  assertLasted(group, 11, 14);
  assert.match(reported(group), /The programs were down for \d\d s, until their first heartbeat/);
  const { lastTransition, outage } = group.status;
  assert.ok(lastTransition);
  assert.deepEqual(lastTransition.outage, outage);
  assert.deepEqual(
    describeChange(lastTransition).timeline.map(({ name }) => name),
    ['detected', 'promoted', 'programs started', 'first heartbeat'],
  );
});

for (const clockMs of [-3_600_000, 3_600_000])
  test(`a source whose clock is off by ${clockMs} ms ends the outage neither early nor never`, async () => {
    const bots = await withHeartbeats();
    bots.clockMs = clockMs;
    await bots.minutes(1.1);
    for (const one of Object.values(bots.bots)) one.loadMs = 40_000;
    crash(bots.group);
    await bots.minutes(2);
    assertLasted(bots.group, 30, 55);
  });

test('a heartbeat that cannot be read is not waited for, and the figure is called the start', async () => {
  const bots = await withHeartbeats();
  bots.problem = 'the database is down.';
  await bots.minutes(1);
  bots.group.edit({ primary: 'b' });
  await bots.minutes(1);
  assertLasted(bots.group, 0, 1);
  assert.match(reported(bots.group), /as requested.*unit start/);
});

test('a program that hung before the primary moved has been down since its last heartbeat', async () => {
  const bots = await withHeartbeats();
  const { group } = bots;
  Object.assign(bots.bots[bot] ?? {}, { hangs: (_now: number, node: string) => node === 'a' });
  addCheck(group, bot, (node) => node === 'a');
  const since = group.world.now;
  await bots.minutes(10);
  const last = group.status.lastTransition;
  assert.equal(last?.cause, 'ProgramHung');
  const untilMove = (Date.parse(last.startTime) - since) / 1000;
  assertLasted(group, untilMove, untilMove + 30);
  assert.match(reported(group), /a program hung on a.*\nThe programs were down for \d min/);
});

test('a failover that waited for a person counts from the failure, across a restart of the controller', async () => {
  const group = await healthy();
  group.leaveCrashedRedisDown();
  group.edit({ failover: { ...group.spec.failover, mode: 'Manual' } });
  crash(group);
  await runLoop(group, 213);
  group.restart();
  group.edit({ failover: { ...group.spec.failover, mode: 'Automatic' } });
  await runLoop(group, 30);
  assertLasted(group, 213, 216);
  assert.match(reported(group), /Failover: b is primary.*No writes for 3 min 3\d s/);
  assert.doesNotMatch(reported(group), /outage is over|incident began/);
});

test('a primary that died while no controller ran has been down since its replica lost it', async () => {
  const group = await healthy();
  crash(group);
  group.restart();
  group.world.advance(1);
  group.world.advance(100_000);
  await runLoop(group, 30);
  assert.equal(group.status.currentPrimary, 'b');
  assertLasted(group, 99, 106);
});

test('a primary that died while the controller was not probing has been down since its replica lost it', async () => {
  const group = await healthy();
  crash(group);
  group.world.advance(1);
  group.world.advance(24_000);
  await runLoop(group, 30);
  assert.equal(group.status.currentPrimary, 'b');
  assertLasted(group, 23, 30);
});

test('programs that waited for a lease to expire are down until they start', async () => {
  const group = await healthy(15);
  group.world.power('a', false);
  await runLoop(group, 90);
  assertLasted(group, 15, 40);
  assert.match(reported(group), /last program was started after up to \d\d s/);
});

test('a rollback is one outage from the switchover on, and is not called requested', async () => {
  const group = await healthy();
  Object.assign(group.world.host('b').units.get(bot) ?? {}, { kind: 'crashes' });
  const since = group.world.now;
  group.edit({ primary: 'b' });
  await runLoop(group, 60);
  const last = group.status.lastTransition;
  assert.equal(last?.cause, 'PutBack');
  assert.equal(Date.parse(last.outage?.startTime ?? ''), Math.floor(since));
  assert.equal(news(group).at(-1)?.title, 'a is primary now, because a switchover was rolled back');
});

/** Switches over to b, where `bot` crashes after the first heartbeats. Returns when (ms) the switchover began. */
async function crashOnTrial(bots: SimBots): Promise<number> {
  const { group } = bots;
  const since = group.world.now;
  bots.readEveryMs = 500;
  for (const one of Object.values(bots.bots)) one.loadMs = 0;
  for (const unit of group.world.host('b').units.values()) Object.assign(unit, { hasTrial: true });
  group.edit({ primary: 'b' });
  await bots.minutes(0.05);
  assert.ok(group.status.outage?.heartbeatTime, JSON.stringify(group.status.outage));
  Object.assign(group.world.host('b').units.get(bot) ?? {}, { kind: 'crashes' });
  await bots.minutes(1);
  assert.equal(group.status.lastTransition?.cause, 'PutBack');
  return since;
}

test('the outage of a program that fails its trial after a heartbeat is not blamed on the rollback', async () => {
  const bots = await withHeartbeats();
  await crashOnTrial(bots);
  const { cause, node } = bots.group.status.outage ?? {};
  assert.deepEqual([cause, node], ['UnitsNotRunning', 'b']);
});

test("another program's heartbeat does not split the outage of a rollback", async () => {
  const bots = await withHeartbeats();
  const { group } = bots;
  group.edit({
    units: group.spec.units.map(({ heartbeat, ...unit }) =>
      unit.name === bot ? unit : { ...unit, heartbeat },
    ),
  });
  await bots.minutes(0.5);
  const since = await crashOnTrial(bots);
  assert.equal(Date.parse(group.status.outage?.startTime ?? ''), Math.floor(since));
});

test('an outage that ends without a change of primary is reported', async () => {
  const group = await healthy();
  group.edit({ paused: true });
  endProcess(group.world.get('a'), 'stopped', group.world.now);
  await runLoop(group, 20);
  startProcess(group.world.get('a'), group.world.now);
  await runLoop(group, 10);
  assertLasted(group, 20, 23);
  assert.match(reported(group), /outage is over after 2\d s.*was stopped.*No writes for 2\d s/);
});

test('a pause of writes that the controller ends is reported with its length', async () => {
  const group = await healthy();
  blockWrites(group.world.get('a'), 'forgetPause', group.world.now);
  await runLoop(group, 60);
  assertLasted(group, 15, 18);
  assert.match(reported(group), /incident began.*writes were paused.*No writes for 1\d s/s);
});

test('a controller that was cut off from every node reports no outage', async () => {
  const group = await healthy(15);
  for (const isCut of [true, false]) {
    for (const node of ['a', 'b']) isolate(group.world, node, isCut);
    group.world.cut('a', 'b', false);
    await runLoop(group, 60);
  }
  assert.doesNotMatch(reported(group), /outage/);
});

test('a program that is held and released has had no outage', async () => {
  const group = await healthy();
  const before = group.status.outage;
  for (const hold of [true, false]) {
    group.edit({ units: group.spec.units.map((unit) => ({ ...unit, hold })) });
    await runLoop(group, 30);
  }
  assert.deepEqual(group.status.outage, before);
});

test('a program that keeps exiting has one outage, which is reported only once it stays up', async () => {
  const group = await healthy();
  group.edit({ repair: { failedPrograms: false } });
  const unit = group.world.host('a').units.get(bot) ?? {};
  Object.assign(unit, { kind: 'crashes', state: 'failed' });
  await runLoop(group, 120);
  assert.doesNotMatch(reported(group), /outage is over|incident began/);
  Object.assign(unit, { kind: 'ready' });
  await runLoop(group, 90);
  assertLasted(group, 110, 135);
  assert.equal(reported(group).match(/incident began/g)?.length, 1);
});

test('an outage with two changes of primary names the node that failed, and counts every stop of writes', async () => {
  const bots = await withHeartbeats();
  const { group } = bots;
  for (const one of Object.values(bots.bots)) one.loadMs = 100_000;
  group.leaveCrashedRedisDown();
  group.edit({ failover: { ...group.spec.failover, mode: 'Manual' } });
  const stopFor20Seconds = async (node: string): Promise<void> => {
    endProcess(group.world.get(node), 'crashed', group.world.now);
    await bots.minutes(1 / 3);
  };
  await stopFor20Seconds('a');
  group.edit({ failover: { ...group.spec.failover, mode: 'Automatic' } });
  await bots.minutes(0.1);
  startProcess(group.world.get('a'), group.world.now);
  await bots.minutes(0.5);
  blockWrites(group.world.get('b'), 'forgetPause', group.world.now);
  await bots.minutes(0.5);
  group.annotations = { [failbackAnnotation]: String(group.status.epoch) };
  await bots.minutes(3);
  assert.equal(group.status.lastTransition?.from, 'b');
  assert.match(reported(group), /incident began.*because Redis on a had exited.*No writes for 3\d s/s);
});

test('a heartbeat in Redis is waited for, although the outage itself made it unreadable', async () => {
  const bots = new SimBots(['a', 'b'], { staleAfterSeconds: 40 });
  const { group } = bots;
  group.edit({ notify });
  await bots.minutes(1);
  group.edit({ paused: true });
  endProcess(group.world.get('a'), 'stopped', group.world.now);
  bots.problem = 'Redis is down.';
  for (const one of Object.values(bots.bots)) one.writes = false;
  await bots.minutes(0.75);
  startProcess(group.world.get('a'), group.world.now);
  await bots.minutes(0.05);
  bots.problem = undefined;
  await bots.minutes(0.2);
  for (const one of Object.values(bots.bots)) one.writes = true;
  await bots.minutes(1);
  assertLasted(group, 58, 71);
  assert.match(reported(group), /incident began.*until their first heartbeat was seen. No writes for 4\d s/s);
});

for (const [kind, loadMs, expected] of [
  [
    'switchover',
    4_000,
    /has passed.*The programs were down for [\d.]+ s and [\d.]+ s, until their first heartbeat/,
  ],
  ['kill-programs', 42_000, /has passed.*The programs have written no heartbeat since.*down for 4\d s/s],
] as const)
  test(`a ${kind} drill reports the programs' downtime`, async () => {
    const bots = new SimBots(
      ['a', 'b'],
      { postgres: { connectionFrom: { env: 'DB' }, query: 'SELECT 1' } },
      5,
    );
    const { group } = bots;
    group.edit({ notify });
    await bots.minutes(1);
    for (const one of Object.values(bots.bots)) one.loadMs = loadMs;
    // Without Type=notify, a switchover lasts for the whole trial.
    for (const host of group.world.hosts.values())
      for (const unit of host.units.values()) unit.hasTrial = true;
    group.annotations = { [drillAnnotation]: formatDrillRequest({ kind, at: group.world.now }) };
    await bots.minutes(2);
    assert.match(reported(group), expected);
  });

const pages = ({ status }: SimGroup): string[] =>
  (status.notices?.outbox ?? [])
    .filter(({ severity, state }) => severity === 'critical' && state !== 'news')
    .map(({ state, subject }) => `${state} ${subject}`);

/** As `systemctl restart` does: no probe finds them stopped. */
function restartPrograms({ group: { world }, bots }: SimBots, loadMs: number): void {
  for (const one of Object.values(bots)) one.loadMs = loadMs;
  for (const unit of world.host('a').units.values()) start(unit, world.now);
}

for (const isControllerRestarted of [false, true])
  test(`programs that are restarted between two probes${isControllerRestarted ? ', with the controller,' : ''} page once they have been down for 30 s`, async () => {
    const bots = await withHeartbeats();
    restartPrograms(bots, 40_000);
    if (isControllerRestarted) bots.group.restart();
    bots.readEveryMs = 1_000;
    await bots.minutes(0.45);
    assert.deepEqual(pages(bots.group), []);
    await bots.minutes(0.1);
    assert.deepEqual(pages(bots.group), ['firing units']);
    await bots.minutes(2);
    assertLasted(bots.group, 38, isControllerRestarted ? 40 : 42);
    assert.deepEqual(pages(bots.group), ['firing units', 'resolved units']);
    const figure = `${isControllerRestarted ? 'between ' : ''}\\d\\d s`;
    assert.match(
      reported(bots.group),
      new RegExp(`incident began.*The programs were down for ${figure}`, 's'),
    );
  });

test('a lower bound does not end at a heartbeat that may not have been the first', async () => {
  const bots = await withHeartbeats();
  restartPrograms(bots, 33_000);
  bots.group.restart();
  await bots.minutes(1);
  assert.equal(bots.group.status.outage?.atLeast, true);
  assertLasted(bots.group, 23, 33);
});

test('programs that work again soon after such a restart are reported, and page nobody', async () => {
  const bots = await withHeartbeats();
  restartPrograms(bots, 8_000);
  await bots.minutes(2);
  assert.match(reported(bots.group), /The programs were down for/);
  assert.deepEqual(pages(bots.group), []);
});

test('a restart of the controller alone is no outage', async () => {
  const bots = await withHeartbeats();
  const before = bots.group.status.outage;
  bots.group.restart();
  await bots.minutes(1);
  assert.deepEqual(bots.group.status.outage, before);
});

for (const [stopSeconds, subject] of [
  [20, 'units'],
  [45, 'primary'],
] as const)
  test(`a stop of Redis for ${stopSeconds} s and the programs' start after it are one outage, which pages once`, async () => {
    const bots = await withHeartbeats();
    const { group } = bots;
    group.edit({ failover: { ...group.spec.failover, stoppedGraceSeconds: 60 } });
    for (const one of Object.values(bots.bots)) one.writes = false;
    endProcess(group.world.get('a'), 'stopped', group.world.now);
    await bots.minutes(stopSeconds / 60);
    startProcess(group.world.get('a'), group.world.now);
    restartPrograms(bots, 15_000);
    for (const one of Object.values(bots.bots)) one.writes = true;
    await bots.minutes(3);
    assert.equal(group.status.currentPrimary, 'a');
    assert.deepEqual(pages(group), [`firing ${subject}`, `resolved ${subject}`]);
  });

test('programs that load for long after a switchover are an outage, which pages once', async () => {
  const bots = await withHeartbeats();
  for (const one of Object.values(bots.bots)) one.loadMs = 50_000;
  bots.group.edit({ primary: 'b' });
  await bots.minutes(2);
  assertLasted(bots.group, 48, 61);
  assert.deepEqual(pages(bots.group), ['firing units', 'resolved units']);
});

test('a clean stop that no host can tell from a crash is not called a death', async () => {
  const group = await healthy();
  group.world.host('a').hasRedisUnit = false;
  endProcess(group.world.get('a'), 'stopped', group.world.now);
  await runLoop(group, 60);
  assert.equal(group.status.lastTransition?.cause, 'PrimaryProcessDead');
  assert.match(reported(group), /b is primary now, because Redis on a had exited/);
});

test('the time that a program needs to prove its recovery from a crash loop is no downtime', async () => {
  const bots = await withHeartbeats();
  const { group } = bots;
  const unit = group.world.host('a').units.get(bot);
  assert.ok(unit);
  const { kind } = unit;
  Object.assign(unit, { kind: 'crashes', state: 'failed' });
  await bots.minutes(1);
  Object.assign(unit, { kind });
  await bots.minutes(3);
  const { endTime = '' } = group.status.outage ?? {};
  assert.ok(Math.abs(Date.parse(endTime) - unit.since) <= 5_000, `${Date.parse(endTime) - unit.since} ms`);
});

test('the headline says that a primary with a full disk refuses writes', async () => {
  const group = await healthy();
  group.edit({ repair: { refusedWrites: false } });
  blockWrites(group.world.get('a'), 'fillDisk', group.world.now);
  await runLoop(group, 5);
  assert.match(
    headlineOf(group.status)?.message ?? '',
    /^a refuses writes \(MISCONF\): it cannot save its data/,
  );
});

test('the time in which only the controller cannot reach a primary that is back is no downtime', async () => {
  const group = await healthy();
  const { world } = group;
  group.edit({ failover: { ...group.spec.failover, mode: 'Manual' } });
  world.cut('@', 'a', true);
  world.hang('a');
  await runLoop(group, 10);
  assert.ok(group.status.outage?.writesStopTime);
  world.wake('a');
  await runLoop(group, 30);
  assert.equal(group.condition('Ready')?.reason, 'PrimaryIsolatedFromController');
  world.cut('@', 'a', false);
  await runLoop(group, 30);
  assertLasted(group, 8, 12);
  assert.equal(group.status.outage?.atLeast, true);
});

test('the time in which a primary that is back only turns the controller away is no downtime', async () => {
  const group = await healthy();
  const { world } = group;
  group.edit({ failover: { ...group.spec.failover, mode: 'Manual' } });
  world.hang('a');
  await runLoop(group, 10);
  world.wake('a');
  world.get('a').isFull = true;
  group.restart();
  await runLoop(group, 30);
  assert.equal(group.condition('Ready')?.reason, 'PrimaryUnusable');
  world.get('a').isFull = false;
  await runLoop(group, 30);
  assertLasted(group, 5, 11);
  assert.equal(group.status.outage?.atLeast, true);
});

test('an outage stays open if a primary that no replica hears turns the controller away after a restart', async () => {
  const group = await healthy();
  const { world } = group;
  world.power('b', false);
  await runLoop(group, 10);
  crash(group);
  await group.pass();
  startProcess(world.get('a'), world.now);
  world.get('a').isFull = true;
  await runLoop(group, 30);
  assert.equal(group.condition('Ready')?.reason, 'PrimaryUnusable');
  assert.ok(group.status.outage?.writesStopTime);
  assert.equal(group.status.outage.writesResumeTime, undefined);
});

test('a primary that is found open after it turned the controller away was down only as long as probes showed', async () => {
  const group = await healthy();
  const { world } = group;
  world.power('b', false);
  await runLoop(group, 10);
  endProcess(world.get('a'), 'stopped', world.now);
  await runLoop(group, 8);
  startProcess(world.get('a'), world.now);
  world.get('a').isFull = true;
  await runLoop(group, 60);
  world.get('a').isFull = false;
  await runLoop(group, 5);
  const { writesStopTime = '', writesResumeTime = '', atLeast } = group.status.outage ?? {};
  const seconds = (Date.parse(writesResumeTime) - Date.parse(writesStopTime)) / 1000;
  assert.ok(atLeast && seconds <= 8, JSON.stringify(group.status.outage));
});
