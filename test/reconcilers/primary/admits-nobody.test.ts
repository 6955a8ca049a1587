// A primary at maxclients to which neither the controller nor the waker has a connection.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mayExitUnsaved } from '../../../reconcilers/facts/replication/server-abilities.ts';
import { endProcess, takesWrites } from '../../support/node/server.ts';
import { killWatchdogUnit, restartWatchdog } from '../../support/node/watchdog.ts';
import type { SimGroup } from '../../support/world/sim-group.ts';
import { runLoop, settledGroup } from '../../support/world/sim-steps.ts';
import { primaryView } from '../group-of.ts';

async function fullGroup(): Promise<SimGroup> {
  const group = await settledGroup(['a', 'b'], 15);
  group.world.write();
  group.world.get('a').isFull = true;
  await runLoop(group, 2);
  return group;
}

const loseWaker = ({ world }: SimGroup): void => restartWatchdog(world.watchdogNode('a'));
const loseStandby = ({ world }: SimGroup): void => endProcess(world.get('b'), 'stopped', world.now);

/** What becomes of the primary under a new controller, which has no connection. */
async function outcome(group: SimGroup): Promise<{ restarts: number; acceptsWrites: boolean }> {
  const server = group.world.get('a');
  const { incarnation, data } = server;
  group.restart();
  await runLoop(group, 40);
  assert.equal(group.status.currentPrimary, 'a');
  assert.ok(server.data.offset >= data.offset);
  return { restarts: server.incarnation - incarnation, acceptsWrites: takesWrites(server, group.world.now) };
}

const restarted = { restarts: 1, acceptsWrites: true };
const working = { restarts: 0, acceptsWrites: true };

test('a primary whose waker has left the fence awake is restarted', async () => {
  const group = await fullGroup();
  loseWaker(group);
  loseStandby(group);
  assert.deepEqual(await outcome(group), restarted);
});

test('a primary whose fence a controller woke after a kill of the waker is restarted', async () => {
  const group = await fullGroup();
  killWatchdogUnit(group.world.watchdogNode('a'));
  await runLoop(group, 3);
  loseStandby(group);
  assert.deepEqual(await outcome(group), restarted);
});

test('a primary that has its replica is left alone', async () => {
  const group = await fullGroup();
  loseWaker(group);
  assert.deepEqual(await outcome(group), working);
});

test('a primary whose replica only its host can reach is left alone', async () => {
  const group = await fullGroup();
  loseWaker(group);
  for (const end of ['@', '@host']) group.world.cut('b', end, true);
  assert.deepEqual(await outcome(group), working);
});

test('a controller that has the last connection records the lift of the fence before it lifts it', async () => {
  const group = await fullGroup();
  loseWaker(group);
  await runLoop(group, 2);
  loseStandby(group);
  // It dies after one write of status or one command.
  group.meddling.killAfter = 1;
  assert.equal(await group.pass(), 'killed');
  assert.equal(group.world.get('a').config['min-replicas-to-write'], '1');
  assert.deepEqual(group.status.internal?.lastFence, { node: 'a' });
});

test('a primary whose fence a controller lifted after the waker had left is left alone', async () => {
  const group = await fullGroup();
  loseWaker(group);
  await runLoop(group, 2);
  loseStandby(group);
  await group.pass();
  assert.deepEqual(await outcome(group), working);
});

for (const [what, persistence] of Object.entries({
  'has no persistence': { isOn: false },
  'may exit without saving': { isOn: true, mayExitUnsaved: true },
}))
  test(`a primary that ${what} is not restarted`, async () => {
    const group = await fullGroup();
    const internal = { ...group.status.internal, persistence: [{ node: 'a', ...persistence }] };
    group.status = { ...group.status, internal };
    loseWaker(group);
    loseStandby(group);
    assert.deepEqual(await outcome(group), { restarts: 0, acceptsWrites: false });
  });

test('a failing AOF, nosave and force let Redis exit without its data, but a failing RDB does not', () => {
  const onSigterm = (value: string) => ({ allSettings: { 'shutdown-on-sigterm': value } });
  const views = [{ isAofFailing: true as const }, onSigterm('nosave'), onSigterm('save force')];
  for (const view of views) assert.ok(mayExitUnsaved(primaryView(view)));
  assert.equal(mayExitUnsaved(primaryView({ ...onSigterm('default'), diskFailing: true })), false);
});
