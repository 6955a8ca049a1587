/** Where the controller did not see all of an outage, its figures are bounds that hold. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Sightings } from '../../../../crd/status/outage-status.ts';
import { describeOutage } from '../../../../reconcilers/report/change-lines.ts';
import { start } from '../../../support/node/unit.ts';
import { SimBots } from '../../../support/world/sim-bots.ts';
import { units } from '../../../support/world/sim-group.ts';
import { MeasuredGroup } from '../../../support/world/true-downtime.ts';

const secondsBetween = (from = '', to = ''): number => (Date.parse(to) - Date.parse(from)) / 1000;
const longest = (seen: Sightings | undefined): number =>
  secondsBetween(seen?.lastWorkingTime, seen?.workingAgainTime);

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
    const { startTime, endTime, groupSeen } = group.status.outage ?? {};
    const seconds = group.downMs / 1000;
    assert.ok(secondsBetween(startTime, endTime) <= seconds + 1, JSON.stringify(group.status.outage));
    assert.ok(seconds <= longest(groupSeen), `${seconds} s: ${JSON.stringify(group.status.outage)}`);
    assert.doesNotMatch(group.notified, /unknown time/);
  });
