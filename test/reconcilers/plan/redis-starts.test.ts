import assert from 'node:assert/strict';
import { test } from 'node:test';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { recordedFindings } from '../../../reconcilers/findings/current.ts';
import { eventsOf } from '../../../reconcilers/report/events.ts';
import { endProcess, startProcess } from '../../support/node/server.ts';
import type { SimGroup } from '../../support/world/sim-group.ts';
import { settledGroup } from '../../support/world/sim-steps.ts';

const crash = ({ world }: SimGroup, node: string) => endProcess(world.get(node), 'crashed', world.now);

/** The seconds at which a Redis was started, and the announcements. */
async function observe(group: SimGroup, seconds: number, afterPass = () => {}) {
  const starts: number[] = [];
  const reported: string[] = [];
  const begun = group.world.now;
  while (group.world.now < begun + seconds * 1_000) {
    const second = Math.floor((group.world.now - begun) / 1_000);
    const before = group.status;
    await group.pass();
    if (group.events.some((event) => event.kind === 'acted' && event.action.kind === 'startRedis'))
      starts.push(second);
    for (const { reason, message } of eventsOf(before, group.status, { wall: agreedWall }))
      if (reason === 'RepairStarted') reported.push(message);
    afterPass();
    group.world.advance(begun + (second + 1) * 1_000 - group.world.now);
  }
  return { starts, told: reported };
}

for (const node of ['a', 'b'])
  test(`after a crash of ${node === 'a' ? 'the primary' : 'the standby'}, the group is protected again without a person`, async () => {
    const group = await settledGroup(['a', 'b'], 15);
    crash(group, node);
    const { starts, told } = await observe(group, 30);
    assert.equal(starts.length, 1);
    assert.match(
      told.join(),
      new RegExp(`^The crashed Redis on ${node} is started again.*spec.repair.crashedRedis`),
    );
    assert.equal(group.world.get(node).role, 'replica');
    assert.equal(group.condition('FailoverReady')?.status, 'True');
  });

const leftDown: Record<string, (group: SimGroup) => void> = {
  'that a person stopped': ({ world }) => endProcess(world.get('b'), 'stopped', world.now),
  'on a drained node': (group) => {
    group.edit({ nodes: group.spec.nodes.map((node) => ({ ...node, drain: node.name === 'b' })) });
    crash(group, 'b');
  },
  'of a paused group': (group) => {
    group.edit({ paused: true });
    crash(group, 'b');
  },
  'whose repair is turned off': (group) => {
    group.edit({ repair: { crashedRedis: false } });
    crash(group, 'b');
  },
};

for (const [which, befall] of Object.entries(leftDown))
  test(`a Redis ${which} stays down`, async () => {
    const group = await settledGroup(['a', 'b'], 15);
    befall(group);
    assert.deepEqual(await observe(group, 30), { starts: [], told: [] });
    assert.doesNotMatch(group.condition('FailoverReady')?.message ?? '', /controller starts/);
  });

test('a Redis that keeps crashing is started with backoff and announced once, by any controller', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  crash(group, 'b');
  const { starts, told } = await observe(group, 200, () => {
    crash(group, 'b');
    group.restart();
  });
  assert.deepEqual(starts, [0, 1, 3, 7, 15, 31, 63, 123, 183]);
  assert.equal(told.length, 1);
  assert.match(group.condition('FailoverReady')?.message ?? '', /does not stay up.*journalctl/);
});

test('the backoff begins again after a Redis has stayed up', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  crash(group, 'b');
  await observe(group, 16, () => crash(group, 'b'));
  await observe(group, 640);
  crash(group, 'b');
  assert.deepEqual((await observe(group, 4, () => crash(group, 'b'))).starts, [0, 1, 3]);
});

test('a Redis that crashes 25 s after each start backs off, and has a warning until it has stayed in sync', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  const isReported = () =>
    group.status.findings?.some(({ reason }) => reason === 'RedisCrashLooping') === true;
  const rounds = [];
  for (let round = 0; round < 5; round += 1) {
    crash(group, 'b');
    rounds.push([...(await observe(group, 25)).starts, isReported()]);
  }
  assert.deepEqual(rounds, [
    [0, false],
    [0, false],
    [1, true],
    [3, true],
    [7, true],
  ]);
  group.restart();
  const findingsAfter = async (seconds: number) => {
    await observe(group, seconds);
    return recordedFindings(group.status, group.world.now, agreedWall).map(({ reason }) => reason);
  };
  assert.deepEqual([await findingsAfter(500), await findingsAfter(100)], [['RedisCrashLooping'], []]);
});

test('a crashed standby is started while a restarted primary waits for its newer data', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  const { world } = group;
  world.write();
  await observe(group, 3);
  world.get('b').snapshot = world.get('b').data;
  crash(group, 'b');
  crash(group, 'a');
  startProcess(world.get('a'), world.now);
  await observe(group, 10);
  assert.deepEqual([group.status.currentPrimary, world.writesOn('b')], ['b', [...world.acknowledged]]);
});
