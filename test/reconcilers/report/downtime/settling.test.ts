import assert from 'node:assert/strict';
import { test } from 'node:test';
import { agreedWall } from '../../../../reconcilers/facts/time/wall-clock.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { unconnectedStatus } from '../../../../reconcilers/report/unconnected.ts';
import { endProcess, startProcess } from '../../../support/node/server.ts';
import { SimGroup } from '../../../support/world/sim-group.ts';
import { absentPod, PodGroup, placedPod } from '../../../support/world/sim-pods.ts';
import { runLoop, settledGroup } from '../../../support/world/sim-steps.ts';

/** The recorded states in turn. `Unready` is a fault without a deadline. */
async function statesDuring(group: SimGroup, seconds: number): Promise<string[]> {
  const states: string[] = [];
  const afterPass = (): void => {
    group.world.write();
    const state =
      group.status.settling?.state ?? (group.condition('Ready')?.status === 'True' ? 'Ready' : 'Unready');
    if (state !== states.at(-1)) states.push(state);
  };
  await runLoop(group, seconds, { afterPass });
  return states;
}

const endsWell = async (group: SimGroup): Promise<void> =>
  assert.match((await statesDuring(group, 100)).join(' '), /^(Ready )?(Waiting )?(Ready Waiting )*Ready$/);

async function settledPods(): Promise<PodGroup> {
  const group = new PodGroup();
  assert.ok(await group.settle());
  return group;
}

/** The stop hook announces the stop, and the pod is deleted once the group can do without it. */
async function evict(group: PodGroup, name: string): Promise<void> {
  group.views[name] = (view) => (view.state === 'answers' ? { ...view, isStopping: true } : view);
  assert.deepEqual(await statesDuring(group, 3), ['Waiting']);
  delete group.views[name];
  endProcess(group.world.get(name), 'stopped', group.world.now);
  group.places[name] = absentPod;
}

function start(group: PodGroup, name: string): void {
  group.places[name] = placedPod(name);
  startProcess(group.world.get(name), group.world.now);
}

test('a new group waits five minutes for its nodes, across a restart of the controller', async () => {
  const group = new SimGroup(['a', 'b']);
  for (const name of ['a', 'b']) group.world.power(name, false);
  assert.deepEqual(await statesDuring(group, 200), ['Waiting']);
  group.restart();
  assert.deepEqual(await statesDuring(group, 95), ['Waiting']);
  const writes = group.statusWrites;
  assert.deepEqual(await statesDuring(group, 100), ['Waiting', 'Stuck']);
  assert.equal(group.statusWrites, writes + 1);
});

test('each pod of a slow rollout has its own time', async () => {
  const group = await settledPods();
  for (const name of group.names.toReversed()) {
    await evict(group, name);
    assert.deepEqual(await statesDuring(group, 250), ['Waiting']);
    start(group, name);
    await endsWell(group);
  }
  assert.equal(group.status.settling, undefined);
});

test('a new pod whose Redis never starts is stuck two minutes after it got its address', async () => {
  const group = await settledPods();
  const [, standby] = group.names;
  await evict(group, standby);
  await runLoop(group, 30);
  group.places[standby] = placedPod(standby, false);
  assert.deepEqual(await statesDuring(group, 115), ['Waiting']);
  assert.deepEqual(await statesDuring(group, 10), ['Waiting', 'Stuck']);
});

test('a standby that loads has fifteen minutes, which do not cover for a primary that fails meanwhile', async () => {
  for (const isPrimaryLost of [false, true]) {
    const group = await settledPods();
    const [primary, standby] = group.names;
    group.views[standby] = () => ({ state: 'loading' });
    await runLoop(group, 5);
    assert.deepEqual(await statesDuring(group, 600), ['Waiting']);
    if (isPrimaryLost) endProcess(group.world.get(primary), 'crashed', group.world.now);
    assert.deepEqual(await statesDuring(group, isPrimaryLost ? 65 : 300), ['Waiting', 'Stuck']);
  }
});

test('a crash that heals by itself, and a switchover after it, are never stuck', async () => {
  const group = await settledGroup(['a', 'b']);
  endProcess(group.world.get('a'), 'crashed', group.world.now);
  await endsWell(group);
  assert.equal(group.status.currentPrimary, 'b');
  group.edit({ primary: 'b' });
  await endsWell(group);
  group.edit({ primary: 'a' });
  await endsWell(group);
  assert.equal(group.status.currentPrimary, 'a');
});

test('a lost standby is stuck after a minute, and an edit gives it only another one', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  group.world.power('b', false);
  await runLoop(group, 5);
  assert.deepEqual(await statesDuring(group, 50), ['Waiting']);
  assert.deepEqual(await statesDuring(group, 15), ['Waiting', 'Stuck']);
  group.edit({});
  assert.deepEqual(await statesDuring(group, 55), ['Waiting']);
  assert.deepEqual(await statesDuring(group, 10), ['Waiting', 'Stuck']);
  group.edit({ paused: true });
  assert.deepEqual(await statesDuring(group, 2), ['Unready']);
});

test('nodes that an edit puts out of reach have the time of a start', async () => {
  const group = await settledPods();
  for (const name of group.names)
    group.views[name] = () => ({ state: 'unusable', detail: 'it does not speak TLS' });
  group.edit({});
  await runLoop(group, 1);
  assert.deepEqual(await statesDuring(group, 290), ['Waiting']);
});

test('an invalid spec is stuck at once', async () => {
  const status = unconnectedStatus(
    {},
    { reason: Reason.SpecInvalid, message: '' },
    { generation: 1, now: 0, wall: agreedWall },
  );
  assert.equal(status.settling?.state, 'Stuck');
});

test('a Secret may arrive a minute after its group', () => {
  const why = { reason: Reason.Unconnected, message: 'The Secret does not exist.' };
  const first = unconnectedStatus({}, why, { generation: 1, now: 0, wall: agreedWall });
  const stateAt = (now: number) =>
    unconnectedStatus(first, why, { generation: 1, now, wall: agreedWall }).settling?.state;
  assert.deepEqual([stateAt(59_000), stateAt(60_000)], ['Waiting', 'Stuck']);
});
