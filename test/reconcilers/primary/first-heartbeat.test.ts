import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settled } from 'node:timers/promises';
import { HeartbeatPoller } from '../../../controller/loop/pass/pollers/program-poller.ts';
import type { GroupNode } from '../../../controller/ports/group-nodes.ts';
import type { FailoverGroup } from '../../../crd/failover-group.ts';
import type { HeartbeatView } from '../../../reconcilers/facts/observation.ts';
import { endless } from '../../support/fakes/lifetime.ts';
import { SimBots } from '../../support/world/sim-bots.ts';
import { units } from '../../support/world/sim-group.ts';

const [unit = ''] = units;
const hourMs = 3_600_000;
const noRow = { problem: 'the query gives no row.' };
const missing = {};

/** Readings at intervals of 10 s, of which the last repeats. Times are relative to the first. */
type Readings = readonly Pick<HeartbeatView, 'beatAt' | 'problem'>[];

async function actionsAfter(readings: Readings): Promise<readonly string[]> {
  const story = new SimBots();
  const { world } = story.group;
  const start = world.now;
  story.group.programs = () => {
    const index = Math.floor((world.now - start) / 10_000);
    const { beatAt, ...rest } = readings[Math.min(index, readings.length - 1)] ?? {};
    const beat = beatAt === undefined ? {} : { beatAt: start + beatAt };
    return { heartbeats: [{ unit, readAt: start + index * 10_000, ...rest, ...beat }] };
  };
  await story.minutes(3);
  return story.reported;
}

const working: Readonly<Record<string, Readings>> = {
  'a key or file that appears': [missing, { beatAt: 5_000 }],
  'a key that appears with a wrong time zone': [missing, { beatAt: -hourMs }],
  'a key that appears after a read error': [missing, { problem: 'timed out.' }, { beatAt: -hourMs }],
  'a key, file or row that is fresh when first read': [{ beatAt: -50_000 }],
  'a row that is inserted': [noRow, { beatAt: 5_000 }],
  'one HTTP response, or a key that expires': [{ beatAt: 0 }, missing],
};
for (const [name, readings] of Object.entries(working))
  test(`a program that hangs after its first heartbeat is restarted: ${name}`, async () => {
    assert.deepEqual(await actionsAfter(readings), [`restart ${unit}`]);
  });

const unproven: Readonly<Record<string, Readings>> = {
  'never appears': [missing],
  'is stale when first read': [{ beatAt: -70_000 }],
  'is stale once its source is reachable': [{ problem: 'timed out.' }, { beatAt: -hourMs }],
  'is a fixed time in the future': [{ beatAt: 100_000 }],
};
for (const [name, readings] of Object.entries(unproven))
  test(`a heartbeat that ${name} causes no restart`, async () => {
    assert.deepEqual(await actionsAfter(readings), []);
  });

for (const state of ['finished', 'pending'])
  test(`a ${state} read of the previous source does not count for an edited heartbeat`, async () => {
    const withKey = (key: string) =>
      ({ spec: new SimBots(undefined, { redis: { key } }).group.spec }) as FailoverGroup;
    const poller = new HeartbeatPoller(
      endless({ now: () => 0, sleep: () => settled() }),
      async (_, { heartbeat }) => ({
        kind: 'done',
        value: heartbeat?.redis?.key === 'alive' ? { ageSeconds: 0 } : {},
      }),
    );
    const primary = {} as GroupNode;
    poller.take(withKey('alive'), primary);
    if (state === 'finished') await settled();
    assert.deepEqual(poller.take(withKey('alvie'), primary), []);
    await settled();
    assert.deepEqual(poller.take(withKey('alvie'), primary)[0], { unit, readAt: 0 });
  });
