/** Where the controller did not see all of an outage, its figures are bounds that hold. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readStatus } from '../../../../crd/read-status.ts';
import {
  describeChange,
  describeOutage,
  downtimeFigure,
} from '../../../../reconcilers/report/change-lines.ts';
import { start } from '../../../support/node/unit.ts';
import { SimBots } from '../../../support/world/sim-bots.ts';
import { units } from '../../../support/world/sim-group.ts';
import { MeasuredGroup } from '../../../support/world/true-downtime.ts';

const secondsBetween = (from = '', to = ''): number => (Date.parse(to) - Date.parse(from)) / 1000;

/** A program writes no heartbeat for 49 s, whatever is done to it. `midway` happens after 22 s. */
async function hang(staleAfterSeconds: number, midway: (bots: SimBots) => unknown): Promise<SimBots> {
  const bots = new SimBots(['a', 'b'], { file: { path: '/run/beat' }, redis: undefined, staleAfterSeconds });
  bots.readEveryMs = 1_000;
  await bots.minutes(0.5);
  const { world } = bots.group;
  const until = world.now + 49_000;
  Object.assign(bots.bots[units[0] ?? ''] ?? {}, { hangs: (now: number) => now < until });
  await bots.minutes(22 / 60);
  await midway(bots);
  await bots.minutes(1);
  return bots;
}

test('a hang of 49 s that the controller has watched is reported with that length', async () => {
  const { status } = (await hang(25, () => undefined)).group;
  assert.match(describeOutage(status)?.title ?? '', /over after (49|5[0-2]) s$/);
});

const interruptions: readonly (readonly [string, number, (bots: SimBots) => unknown])[] = [
  ['the controller restarts', 25, ({ group }) => group.restart()],
  [
    'something else restarts the program before the hang is recognized',
    60,
    ({ group: { world } }) => start(world.host('a').units.get(units[0] ?? '') ?? assert.fail(), world.now),
  ],
];

for (const [name, staleAfterSeconds, midway] of interruptions)
  test(`a hang of 49 s is not reported as 27 s if ${name}`, async () => {
    const { status } = (await hang(staleAfterSeconds, midway)).group;
    assert.match(describeOutage(status)?.title ?? '', /over after between 2[5-8] s and (49|5[0-3]) s$/);
  });

const unwatched: Readonly<Record<string, (group: MeasuredGroup) => void>> = {
  'the controller sees only its end': (group) => {
    group.reboot('b', 45);
    group.loseController(7);
  },
  'every machine loses power': (group) => {
    group.losePower('a', 20);
    group.losePower('b', 20);
    group.loseController(29);
  },
  'it is over before a controller returns': (group) => {
    group.losePower('b', 30);
    group.loseController(60);
  },
  'the switch reboots': (group) => group.loseSwitch(25),
};

for (const [name, story] of Object.entries(unwatched))
  test(`the true length of an outage lies between its two bounds if ${name}`, async () => {
    const group = await MeasuredGroup.healthy(true);
    story(group);
    await group.run(80);
    const { startTime, endTime, maxSeconds = 0 } = group.status.outage ?? {};
    const seconds = group.downMs / 1000;
    assert.ok(secondsBetween(startTime, endTime) <= seconds + 1, JSON.stringify(group.status.outage));
    assert.ok(seconds <= maxSeconds, `${seconds} s: ${JSON.stringify(group.status.outage)}`);
    assert.doesNotMatch(group.notified, /unknown time/);
  });

test('a short lower bound without an upper one is given, and is not passed off as the length', () => {
  assert.equal(downtimeFigure({ atLeast: true }, 2), 'at least 2.0 s, and perhaps much longer');
});

test('the measured pause of a switchover does not get the bounds of an earlier stop of writes', () => {
  const at = (second: number): string => `2027-01-01T00:00:${second}.000Z`;
  const writes = { writesStopTime: at(10), writesResumeTime: at(20), maxStopSeconds: 30 };
  const outage = { cause: 'PrimaryHung', startTime: at(10), atLeast: true, ...writes } as const;
  const change = {
    kind: 'Switchover',
    to: 'a',
    epoch: 3,
    cause: 'Requested',
    writeGapSeconds: 0.02,
  } as const;
  const { downtime } = describeChange({ ...change, startTime: at(30), completionTime: at(31), outage });
  assert.equal(downtime.at(-1), 'no writes for 20 ms');
});

/** The primary's machine loses power for 30 s. Its programs start elsewhere once its lease has expired. */
async function inPowerLoss(seconds: number): Promise<MeasuredGroup> {
  const group = await MeasuredGroup.healthy(true);
  group.losePower('a', 30);
  await group.run(seconds);
  return group;
}

/** Goes on from a status in which an earlier release has left these sightings, or none. */
async function takeOver(group: MeasuredGroup, sightings: unknown): Promise<void> {
  const stored = { ...group.status, internal: { ...group.status.internal, sightings } };
  group.status = readStatus(JSON.parse(JSON.stringify(stored)))?.status ?? assert.fail();
  group.restart();
  await group.run(40);
}

test('an outage that an earlier release has left open is followed to its end', async () => {
  const group = await inPowerLoss(5);
  const { startTime, endTime } = group.status.outage ?? assert.fail();
  assert.equal(endTime, undefined);
  await takeOver(group, undefined);
  assert.deepEqual(
    group.outages.map((one) => one.startTime),
    [startTime],
  );
  assert.ok(Math.abs(group.reportedMs - group.downMs) <= 2_000, `${group.reportedMs} of ${group.downMs} ms`);
});

test('an outage that an earlier release has ended is not continued from the sightings that it left behind', async () => {
  const group = await inPowerLoss(5);
  const left = group.status.internal?.sightings;
  await group.run(20);
  const { outage } = group.status;
  assert.ok(left?.group.state === 'Down' && outage?.endTime !== undefined);
  await takeOver(group, left);
  assert.deepEqual(group.status.outage, outage);
});
