import assert from 'node:assert/strict';
import { test } from 'node:test';
import { endProcess, startProcess, takesWrites } from '../../../support/node/server.ts';
import { isolate } from '../../../support/world/events.ts';
import { MeasuredGroup } from '../../../support/world/true-downtime.ts';

type Story = (group: MeasuredGroup) => void;

/** Each with the seconds of its downtime of which no node has a record. */
const unseen: readonly (readonly [string, number, Story])[] = [
  [
    'the standby and the controller are away, and the standby returns first',
    6,
    (group) => {
      group.losePower('b', 30);
      group.loseController(60);
    },
  ],
  [
    'the standby and the controller are away, and the controller returns first',
    6,
    (group) => {
      group.losePower('b', 60);
      group.loseController(30);
    },
  ],
  [
    'every machine loses power',
    21,
    (group) => {
      group.losePower('a', 20);
      group.losePower('b', 20);
      group.loseController(29);
    },
  ],
  ['the switch reboots', 6, (group) => group.loseSwitch(25)],
];

for (const hasPrograms of [true, false])
  for (const [name, unknownSeconds, story] of unseen)
    test(`when ${name}, a group ${hasPrograms ? 'with' : 'without'} programs reports a lower bound, once`, async () => {
      const group = await MeasuredGroup.healthy(hasPrograms);
      story(group);
      await group.run(110);
      group.loseController(1);
      await group.run(5);
      assert.deepEqual(
        group.outages.map(({ atLeast }) => atLeast),
        [true],
      );
      const missingMs = group.downMs - group.reportedMs;
      assert.ok(-1_000 <= missingMs && missingMs <= unknownSeconds * 1000, `${missingMs} ms are missing`);
      assert.match(group.notified, /incident began no later.*No writes for between \d/s);
      assert.doesNotMatch(group.notified, /is primary now|No downtime/);
    });

const seen: Readonly<Record<string, Story>> = {
  'the new primary reboots while the old one is away': (group) => {
    group.reboot('a', 20);
    group.after(8, () => group.reboot('b', 20));
  },
  'Redis is back long before its host answers': (group) => {
    group.edit({ failover: { ...group.spec.failover, mode: 'Manual' } });
    group.losePower('a', 10);
    group.after(13, () => group.world.cut('@host', 'a', true));
    group.after(40, () => group.world.cut('@host', 'a', false));
  },
  'a hold ends the wait for a program': (group) => {
    group.world.refuseStarts.add('a').add('b');
    group.world.crashUnit('a', 'bot-a.service');
    group.after(8, () => group.edit({ units: group.spec.units.map((unit) => ({ ...unit, hold: true })) }));
  },
};

for (const [name, story] of Object.entries(seen))
  test(`when ${name}, the reported downtime is the true one`, async () => {
    const group = await MeasuredGroup.healthy(true);
    story(group);
    await group.run(60);
    assert.ok(group.works() && group.downMs > 5_000);
    assert.ok(
      Math.abs(group.reportedMs - group.downMs) <= 2_000,
      `${group.reportedMs} of ${group.downMs} ms`,
    );
    assert.doesNotMatch(group.notified, /(?:for|after) at least/);
  });

test('an outage that ended while no controller ran does not count the wait for one', async () => {
  const group = await MeasuredGroup.healthy(true);
  group.edit({ paused: true });
  group.world.crashUnit('a', 'bot-a.service');
  group.after(5, () => group.loseController(100));
  group.after(10, () => group.world.startUnit('a', 'bot-a.service'));
  await group.run(110);
  assert.equal(Math.round(group.reportedMs / 1000), 10);
  assert.equal(group.status.outage?.atLeast, true);
});

for (const [stopper, frozenSeconds] of [
  ['its watchdog in time', 0],
  ['its watchdog after a freeze', 28],
  ['the controller after a freeze', 35],
] as const)
  test(`programs of a replaced primary that are stopped by ${stopper} are ${frozenSeconds ? '' : 'not '}reported as run twice`, async () => {
    const group = await MeasuredGroup.healthy(true);
    const { world } = group;
    world.host('a').watchdogResumesAt = world.now + frozenSeconds * 1000;
    isolate(world, 'a', true);
    group.after(30, () => isolate(world, 'a', false));
    await group.run(130);
    const ranTwice = frozenSeconds > 0;
    assert.equal(world.violations.length > 0, ranTwice);
    assert.equal(
      group.status.findings?.some(({ reason }) => reason === 'ProgramsOverlapped'),
      ranTwice,
    );
    assert.equal(
      /but a program may have run twice.*on both a and b/s.test(group.notified),
      ranTwice,
      group.notified,
    );
    assert.equal(/logs of all programs/.test(group.notified), ranTwice, 'a later overlap is not named');
    assert.doesNotMatch(group.notified, /a is primary now/);
  });

test('a start whose outcome the controller has not heard counts from the new process, not from the probe before it', async () => {
  const group = await MeasuredGroup.healthy(true);
  const { world } = group;
  group.edit({ paused: true });
  world.stopUnit('a', 'bot-a.service');
  await group.pass();
  world.advance(4_000);
  world.startUnit('a', 'bot-a.service');
  await group.run(2);
  assert.equal(Math.round(group.reportedMs / 1000), 4);
});

test('the outage of a shutdown begins when the programs exited, not when the switchover did', async () => {
  const group = await MeasuredGroup.healthy(true);
  const { world } = group;
  for (const unit of world.host('a').units.values())
    Object.assign(unit, { state: 'stopped', since: world.now, lastExit: { result: 'success' } });
  world.host('a').leaving = 'waits';
  world.advance(3_000);
  await group.run(2);
  assert.equal(Math.round(group.reportedMs / 1000), 3);
});

test('a container that shows the uptime of its hypervisor has not been down since that booted', async () => {
  const group = await MeasuredGroup.healthy(true);
  group.losePower('a', 10);
  group.loseController(15);
  group.after(11, () => Object.assign(group.world.host('a'), { boot: { at: 0 } }));
  await group.run(20);
  assert.equal(group.outages.length, 1);
  assert.ok(group.reportedMs <= group.downMs + 2_000, `${group.reportedMs} of ${group.downMs} ms`);
});

test('writes resume when the controller opens a restarted primary, however late the next probe is', async () => {
  const group = await MeasuredGroup.healthy(false);
  const { world } = group;
  const primary = world.get('a');
  world.power('b', false);
  await group.run(20);
  endProcess(primary, 'stopped', world.now);
  await group.run(5);
  startProcess(primary, world.now);
  assert.equal(takesWrites(primary, world.now), false);
  for (let pass = 0; pass < 100 && !takesWrites(primary, world.now); pass += 1) {
    world.advance(1_000);
    await group.pass();
  }
  const openedAt = world.now;
  world.advance(1_500);
  await group.run(3);
  assert.equal(Date.parse(group.status.outage?.writesResumeTime ?? ''), Math.floor(openedAt));
});

test('the time in which programs ran unseen on a new primary is no downtime', async () => {
  const group = await MeasuredGroup.healthy(true);
  group.edit({ primary: 'b' });
  await group.pass();
  group.loseController(60);
  group.after(30, () => group.losePower('a', 40));
  await group.run(100);
  assert.equal(group.outages.at(-1)?.atLeast, true);
  assert.ok(group.reportedMs <= group.downMs + 1_000, `${group.reportedMs} ms for ${group.downMs} ms`);
});

test('an outage is a lower bound if the host of the programs was out of sight before Redis stopped', async () => {
  const group = await MeasuredGroup.healthy(true);
  group.world.cut('@host', 'a', true);
  group.world.stopUnit('a', 'bot-a.service');
  group.after(6, () => group.losePower('a', 10));
  await group.run(40);
  assert.equal(group.outages[0]?.atLeast, true);
});
