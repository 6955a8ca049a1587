import assert from 'node:assert/strict';
import { test } from 'node:test';
import { endProcess, isShut } from '../../../support/node/server.ts';
import { SimGroup } from '../../../support/world/sim-group.ts';
import { runLoop } from '../../../support/world/sim-steps.ts';

async function groupWithWatchdog({ wakesFence = true } = {}) {
  const group = new SimGroup(['a', 'b'], 15);
  for (const machine of group.world.machines.values()) machine.wakesFence = wakesFence;
  group.leaveCrashedRedisDown();
  assert.ok(await group.settle());
  return group;
}

const fenceOf = (config: Record<string, string>) =>
  `${config['min-replicas-to-write']}/${config['min-replicas-max-lag']}`;

/** When (ms) the old primary first refused a write, and when the standby was promoted. */
async function timeline(group: SimGroup, seconds: number, probeMs = 1_000) {
  const { world } = group;
  const begun = world.now;
  const times: { refused?: number; promoted?: number } = {};
  const note = () => {
    if (isShut(world.get('a'), world.now)) times.refused ??= world.now - begun;
    if (world.get('b').role === 'primary') times.promoted ??= world.now - begun;
  };
  for (let step = 0; step < seconds * 10; step += 1) {
    note();
    if ((step * 100) % probeMs === 500) while ((await group.pass()) === 'acted') note();
    world.advance(100);
  }
  return times;
}

const cut = (group: SimGroup, ...others: string[]) => {
  for (const other of others) group.world.cut('a', other, true);
};

const standbyLosses = {
  crashes: ({ world }: SimGroup) => {
    endProcess(world.get('b'), 'crashed', world.now);
    // Its connection closes.
    world.get('a').acknowledgedAt.delete('b');
  },
  hangs: ({ world }: SimGroup) => world.hang('b'),
  'is cut off': (group: SimGroup) => cut(group, 'b'),
};
for (const [how, lose] of Object.entries(standbyLosses))
  test(`a primary with a watchdog refuses no write when its standby ${how}`, async () => {
    const [dormant, awake] = [await groupWithWatchdog(), await groupWithWatchdog({ wakesFence: false })];
    for (const group of [dormant, awake]) lose(group);
    // A probe that waits for the standby delays the next one.
    assert.notEqual((await timeline(awake, 20, 2_000)).refused, undefined);
    assert.deepEqual(await timeline(dormant, 20, 2_000), {});
  });

test('a primary whose watchdog cannot wake the write fence keeps it awake', async () => {
  const group = await groupWithWatchdog({ wakesFence: false });
  assert.equal(fenceOf(group.world.get('a').config), '1/3');
});

test('the write fence is woken when the watchdog loses its connection, and sleeps again when that is back', async () => {
  const group = await groupWithWatchdog();
  const fences = [];
  for (const wakesFence of [true, false, true]) {
    group.world.host('a').wakesFence = wakesFence;
    await runLoop(group, 1);
    fences.push(fenceOf(group.world.get('a').config));
  }
  assert.deepEqual(fences, ['1/0', '1/3', '1/0']);
  assert.deepEqual(group.status.findings ?? [], []);
  assert.equal(group.status.configNotSaved, undefined);
});

test('Redis would restart with its write fence awake', async () => {
  const group = await groupWithWatchdog();
  assert.equal(fenceOf(group.world.get('a').savedConfig), '1/3');
});

test('a pause leaves no dormant setting behind', async () => {
  const group = await groupWithWatchdog();
  group.edit({ paused: true });
  await runLoop(group, 2);
  assert.equal(fenceOf(group.world.get('a').config), '0/3');
});

const isolations = {
  'from everything': ['b', '@', '@host'],
  'from everything but SSH': ['b', '@'],
};
for (const [from, others] of Object.entries(isolations))
  test(`a primary that is cut off ${from} refuses writes and is replaced as soon as with an awake fence`, async () => {
    const [dormant, awake] = [await groupWithWatchdog(), await groupWithWatchdog({ wakesFence: false })];
    for (const group of [dormant, awake]) cut(group, ...others);
    const expected = await timeline(awake, 40);
    assert.ok(Number(expected.refused) < Number(expected.promoted), JSON.stringify(expected));
    assert.deepEqual(await timeline(dormant, 40), expected);
  });

test('a primary that loses its standby while no controller runs refuses writes within 4 s', async () => {
  const { world } = await groupWithWatchdog();
  world.advance(10_000);
  assert.equal(fenceOf(world.get('a').config), '1/0');
  world.cut('a', 'b', true);
  world.advance(4_000);
  assert.ok(isShut(world.get('a'), world.now));
});

test('a primary that was already alone goes on accepting writes while the controller restarts', async () => {
  const group = await groupWithWatchdog();
  standbyLosses.crashes(group);
  await runLoop(group, 5);
  group.restart();
  group.world.advance(8_000);
  assert.deepEqual(await timeline(group, 5), {});
});
