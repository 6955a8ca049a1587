// What the simulated watchdog loses with its connections. test/deploy/node-script has the same for the real one.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { calm, simNodes } from '../world/sim-ports.ts';
import { runLoop, settledGroup } from '../world/sim-steps.ts';
import type { World } from '../world/world.ts';
import { dropClients, endProcess, isShut, startProcess } from './server.ts';
import { isPastGate } from './unit.ts';
import { killWatchdog, leaseView, restartWatchdog } from './watchdog.ts';

/** Its primary is a, with a dormant write fence. */
const watchedGroup = () => settledGroup(['a', 'b'], 15);

function pass(world: World, seconds: number): void {
  for (let step = 0; step < seconds * 10; step += 1) world.advance(100);
}

function isolate(world: World, seconds: number): void {
  for (const other of ['b', '@', '@host']) world.cut('a', other, true);
  pass(world, seconds);
}

const promises = (world: World): boolean => leaseView(world.watched('a')).wakesFence === true;
const refusesWrites = (world: World): boolean => isShut(world.get('a'), world.now);
const runsPrograms = (world: World): boolean => [...world.host('a').units.values()].some(isPastGate);

test('a waker that has its connection wakes the fence at maxclients, but nothing closes Redis', async () => {
  const { world } = await watchedGroup();
  world.get('a').isFull = true;
  isolate(world, 5);
  assert.ok(refusesWrites(world));
  pass(world, 30);
  assert.equal(runsPrograms(world), false);
  assert.equal(world.get('a').config['min-replicas-to-write'], '1');
});

for (const [how, end] of Object.entries({ restart: restartWatchdog, kill: killWatchdog })) {
  test(`after a ${how} of the watchdog, its new waker wakes the fence`, async () => {
    const { world } = await watchedGroup();
    end(world.watched('a'));
    isolate(world, 5);
    assert.ok(refusesWrites(world));
  });

  test(`after a ${how} of the watchdog at maxclients, the fence stays dormant until there is room`, async () => {
    const { world } = await watchedGroup();
    world.get('a').isFull = true;
    end(world.watched('a'));
    isolate(world, 60);
    assert.deepEqual([promises(world), refusesWrites(world), runsPrograms(world)], [false, false, false]);
    world.get('a').isFull = false;
    pass(world, 1);
    assert.deepEqual([promises(world), refusesWrites(world)], [true, true]);
  });
}

test('a killed watchdog is absent until systemd or a controller starts it again', async () => {
  const group = await watchedGroup();
  const { world } = group;
  const state = () => leaseView(world.watched('a')).state;
  for (const start of [async () => pass(world, 1), () => group.pass()]) {
    killWatchdog(world.watched('a'));
    assert.equal(state(), 'absent');
    await start();
    assert.equal(state(), 'armed');
  }
});

test('a new adapter restarts the watchdog with its first renewal, and reports the old promise', async () => {
  const { world, status } = await watchedGroup();
  const host = simNodes(world, calm()).get('a')?.host ?? assert.fail();
  const lease = { seconds: 15, epoch: status.epoch ?? 0 };
  world.get('a').isFull = true;
  const promised: boolean[] = [];
  for (const terms of [undefined, undefined, lease, lease]) {
    const view = await host.observe(terms);
    promised.push(view.state === 'answers' && view.lease?.wakesFence === true);
  }
  assert.deepEqual(promised, [true, true, true, false]);
});

test('a controller keeps its connection and the watchdog at maxclients, and its successor has neither', async () => {
  const group = await watchedGroup();
  const { world } = group;
  const seen = async () => {
    await runLoop(group, 5);
    return [(await group.nodes().get('a')?.redis.observe())?.state, promises(world)];
  };
  world.get('a').isFull = true;
  assert.deepEqual(await seen(), ['answers', true]);
  group.restart();
  assert.deepEqual(await seen(), ['unusable', false]);
});

test('a controller that keeps its connection wakes the fence when the waker has lost its own', async () => {
  const group = await watchedGroup();
  group.world.get('a').isFull = true;
  restartWatchdog(group.world.watched('a'));
  await runLoop(group, 1);
  assert.equal(group.world.get('a').config['min-replicas-max-lag'], '3');
});

test('a waker is back at once after the clients were dropped, and within a second of a start of Redis', async () => {
  const { world } = await watchedGroup();
  const server = world.get('a');
  dropClients(server);
  assert.equal(promises(world), false);
  world.advance(1);
  assert.ok(promises(world));
  endProcess(server, 'crashed', world.now);
  world.advance(1);
  startProcess(server, world.now);
  world.advance(1);
  assert.equal(promises(world), false);
  pass(world, 1);
  assert.ok(promises(world));
});

const extensions: Record<string, [runs: boolean, change: (world: World) => void]> = {
  'extends the lease by asking the replica': [true, () => undefined],
  'cannot ask a replica that is full too': [
    false,
    (world) => Object.assign(world.get('b'), { isFull: true }),
  ],
  'has forgotten the replication ID after a restart': [false, (world) => restartWatchdog(world.watched('a'))],
};
for (const [what, [runs, change]] of Object.entries(extensions))
  test(`without a controller, a watchdog at maxclients ${what}`, async () => {
    const { world } = await watchedGroup();
    world.get('a').isFull = true;
    change(world);
    pass(world, 60);
    assert.equal(runsPrograms(world), runs);
  });
