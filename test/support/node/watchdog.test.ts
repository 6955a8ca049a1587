// What the simulated watchdog loses with its connections. test/deploy/node-script has the same for the real one.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runLoop, settledGroup } from '../world/sim-steps.ts';
import type { World } from '../world/world.ts';
import { dropClients, endProcess, isShut, startProcess } from './server.ts';
import { isPastGate } from './unit.ts';
import { killWatchdog, killWatchdogUnit, leaseView, restartWatchdog } from './watchdog.ts';

/** Its primary is a, with a dormant write fence. */
const groupWithWatchdog = () => settledGroup(['a', 'b'], 15);

function pass(world: World, seconds: number): void {
  for (let step = 0; step < seconds * 10; step += 1) world.advance(100);
}

function isolate(world: World, seconds: number): void {
  for (const other of ['b', '@', '@host']) world.cut('a', other, true);
  pass(world, seconds);
}

const promises = (world: World): boolean => leaseView(world.watchdogNode('a')).wakesFence === true;
const refusesWrites = (world: World): boolean => isShut(world.get('a'), world.now);
const runsPrograms = (world: World): boolean => [...world.host('a').units.values()].some(isPastGate);

test('a waker that has its connection wakes the fence at maxclients, and Redis is closed over it', async () => {
  const { world } = await groupWithWatchdog();
  world.get('a').isFull = true;
  isolate(world, 5);
  assert.ok(refusesWrites(world));
  pass(world, 30);
  assert.equal(runsPrograms(world), false);
  assert.equal(world.get('a').config['min-replicas-to-write'], '1000');
  assert.equal(world.get('a').process, 'running');
});

for (const [how, end] of Object.entries({ restart: restartWatchdog, kill: killWatchdog })) {
  test(`after a ${how} of the watchdog, its new waker wakes the fence`, async () => {
    const { world } = await groupWithWatchdog();
    end(world.watchdogNode('a'));
    isolate(world, 5);
    assert.ok(refusesWrites(world));
  });

  test(`a ${how} of the watchdog at maxclients wakes the fence, and Redis is stopped at the end of the lease`, async () => {
    const { world } = await groupWithWatchdog();
    world.get('a').isFull = true;
    end(world.watchdogNode('a'));
    isolate(world, 5);
    assert.deepEqual(
      [promises(world), refusesWrites(world), world.get('a').process],
      [false, true, 'running'],
    );
    pass(world, 20);
    assert.deepEqual([runsPrograms(world), world.get('a').process], [false, 'stopped']);
  });
}

test('after a kill of all its processes at maxclients, Redis is stopped before a promotion is due', async () => {
  const { world } = await groupWithWatchdog();
  world.get('a').isFull = true;
  killWatchdogUnit(world.watchdogNode('a'));
  isolate(world, 4.8);
  assert.equal(world.get('a').process, 'stopped');
});

test('a standby at maxclients is not stopped at the end of its lease', async () => {
  const { world } = await groupWithWatchdog();
  world.get('b').isFull = true;
  killWatchdogUnit(world.watchdogNode('b'));
  isolate(world, 60);
  assert.equal(world.get('b').process, 'running');
});

test('a killed watchdog is absent until systemd or a controller starts it again', async () => {
  const group = await groupWithWatchdog();
  const { world } = group;
  const state = () => leaseView(world.watchdogNode('a')).state;
  for (const start of [async () => pass(world, 1), () => group.pass()]) {
    killWatchdog(world.watchdogNode('a'));
    assert.equal(state(), 'absent');
    await start();
    assert.equal(state(), 'armed');
  }
});

test('a controller keeps its connection at maxclients, and its successor has only the waker', async () => {
  const group = await groupWithWatchdog();
  const { world } = group;
  const seen = async () => {
    await runLoop(group, 5);
    return [(await group.nodes().get('a')?.redis.observe())?.state, promises(world)];
  };
  world.get('a').isFull = true;
  assert.deepEqual(await seen(), ['answers', true]);
  group.restart();
  assert.deepEqual(await seen(), ['unusable', true]);
});

test('a controller that keeps its connection wakes the fence when the waker has lost its own', async () => {
  const group = await groupWithWatchdog();
  group.world.get('a').isFull = true;
  killWatchdogUnit(group.world.watchdogNode('a'));
  await runLoop(group, 1);
  assert.equal(group.world.get('a').config['min-replicas-max-lag'], '3');
});

test('a waker is back at once after the clients were dropped, and within a second of a start of Redis', async () => {
  const { world } = await groupWithWatchdog();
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
  'remembers the replication ID after a restart': [true, (world) => restartWatchdog(world.watchdogNode('a'))],
};
for (const [what, [runs, change]] of Object.entries(extensions))
  test(`without a controller or a waker, a watchdog at maxclients ${what}`, async () => {
    const { world } = await groupWithWatchdog();
    world.get('a').isFull = true;
    world.get('a').keptByWatchdog.clear();
    change(world);
    pass(world, 60);
    assert.equal(runsPrograms(world), runs);
  });
