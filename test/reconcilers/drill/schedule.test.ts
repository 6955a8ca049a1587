import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DrillPoller } from '../../../controller/loop/pass/pollers/drill-poller.ts';
import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { dueAt } from '../../../crd/spec/schedule-spec.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { endless } from '../../support/fakes/lifetime.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { simClock } from '../../support/world/sim-ports.ts';

const minute = 60_000;
const day = 24 * 60 * minute;
const drill = {
  schedule: '30 2 * * SUN',
  timeZone: 'Europe/Berlin',
  kind: 'switchover',
  maxSeconds: 120,
} as const;

async function pass(group: SimGroup, minutes: number): Promise<void> {
  for (const end = group.world.now + minutes * minute; group.world.now < end;) {
    const result = await group.pass();
    group.world.advance(result === 'idle' ? 1_000 : 10);
  }
}

const passOf = ({ spec, status }: SimGroup) => ({
  group: { spec } as FailoverGroup,
  status,
  nodes: new Map(),
  wall: agreedWall,
});

test('a schedule over a year: half past two is local time, and a missed hour is not made up for at noon', async () => {
  const group = new SimGroup(['a', 'b']);
  const { world } = group;
  world.now = Date.UTC(2027, 0, 1);
  let poller = new DrillPoller(endless(simClock(world)));
  group.programs = () => poller.take(passOf(group));
  assert.ok(await group.settle());
  group.edit({ drill });
  assert.ok(await group.settle());
  const begun: string[] = [];
  const missed: string[] = [];
  for (let week = 0; week < 52; week += 1) {
    const next = dueAt(drill, world.now)?.next ?? 0;
    // Each tenth time the controller is away for an hour, and each thirteenth for three minutes.
    const awayMinutes = week % 10 === 9 ? 60 : week % 13 === 12 ? 3 : 0;
    world.advance(next - world.now - minute);
    if (awayMinutes === 0) await pass(group, 4);
    else {
      world.advance((awayMinutes + 1) * minute);
      group.restart();
      poller = new DrillPoller(endless(simClock(world)));
      await pass(group, 4);
    }
    const { last } = group.status.drills ?? {};
    const isNew = last !== undefined && Date.parse(last.startTime) >= next;
    if (isNew) {
      assert.equal(last.outcome, 'Passed', `${last.startTime}: ${last.message}`);
      begun.push(last.startTime);
    } else missed.push(new Date(next).toISOString());
    world.advance(day);
  }
  assert.deepEqual(missed.length, 5, missed.join());
  assert.equal(begun.length, 47);
  const hours = new Set(begun.map((time) => time.slice(11, 16)));
  // Berlin is one hour ahead of UTC in winter and two in summer. On 28 March 2027 there is no half past two.
  assert.deepEqual([...hours].sort(), ['00:30', '00:33', '01:03', '01:30', '01:33']);
  assert.equal(group.condition('DrillsPass')?.status, 'True');
  assert.equal(group.status.currentPrimary, 'a');
});

test('after two periods without a good drill somebody is told', async () => {
  const group = new SimGroup(['a', 'b']);
  const poller = new DrillPoller(endless(simClock(group.world)));
  group.world.now = Date.UTC(2027, 0, 1);
  group.programs = () => poller.take(passOf(group));
  group.edit({ drill });
  assert.ok(await group.settle());
  group.edit({ paused: true });
  group.world.advance(15 * day);
  await pass(group, 1);
  assert.equal(group.condition('DrillsPass')?.reason, 'DrillOverdue');
});
