import assert from 'node:assert/strict';
import { test } from 'node:test';
import { drillAnnotation } from '../../../crd/annotations.ts';
import { formatDrillRequest } from '../../../crd/requests/drill-request.ts';
import { refused, unknown } from '../../../reconcilers/action.ts';
import { endProcess, startProcess } from '../../support/node/server.ts';
import { isolate } from '../../support/world/events.ts';
import type { SimGroup } from '../../support/world/sim-group.ts';
import { fenceOf } from '../group-of.ts';
import {
  always,
  deviceOf,
  fencedGroup,
  findingOf,
  messagesOf,
  powerOffs,
  recordOf,
  run,
} from './fenced-group.ts';

const locked = refused('FenceNotConfirmed', 'CT is locked (backup)');
const unconfirmed = unknown('No confirmation within 15 s.');

/** The fence of a answers questions, and gives this outcome to a command without acting. */
function failCommands(group: SimGroup, outcome: typeof locked | typeof unconfirmed): void {
  group.fences.a = { ...deviceOf(group, 'a'), powerOff: async () => outcome };
}

test('the message of a failover says that the node was switched off and stays off', async () => {
  const group = await fencedGroup();
  isolate(group.world, 'a', true);
  await run(group, 10);
  assert.match(messagesOf(group), /Failover: b is primary.*has switched a off\. It stays off/);
  assert.notEqual(group.status.lastTransition?.fenceSeconds, undefined);
});

test('a fence that fails delays no promotion, and the messages say why it failed', async () => {
  const group = await fencedGroup();
  failCommands(group, locked);
  isolate(group.world, 'a', true);
  await run(group, 8);
  assert.equal(group.status.currentPrimary, 'b');
  assert.match(findingOf(group, 'FenceFailed')?.message ?? '', /locked \(backup\)/);
  assert.match(messagesOf(group), /Failover: b is primary.*failed to power a off: CT is locked/);
});

test('an order is repeated while the programs wait, also by a new controller, and not right after that', async () => {
  for (const [seconds, expected] of [
    [8, ['powerOff a']],
    [40, []],
  ] as const) {
    const group = await fencedGroup();
    failCommands(group, locked);
    isolate(group.world, 'a', true);
    await run(group, seconds);
    group.restart();
    group.fences = {};
    await run(group, 3);
    assert.deepEqual(powerOffs(group), expected);
  }
});

test('a Redis that restarts between two refused orders is not taken for their victim', async () => {
  const group = await fencedGroup({ leaseSeconds: 0 });
  failCommands(group, locked);
  isolate(group.world, 'a', true);
  await run(group, 10);
  endProcess(group.world.get('b'), 'crashed', group.world.now);
  startProcess(group.world.get('b'), group.world.now);
  await run(group, 30);
  group.fences = {};
  await run(group, 15);
  assert.deepEqual([recordOf(group, 'a')?.state, powerOffs(group)], ['Working', ['powerOff a']]);
});

test('a frozen machine is powered off after all when its fence works again, but one that boots is not', async () => {
  for (const [answersAfter, expected] of [
    [100, ['powerOff a']],
    [50, []],
  ] as const) {
    const group = await fencedGroup();
    group.fences.a = always(refused('FenceUnusable', 'No route to host.'));
    isolate(group.world, 'a', true);
    await run(group, 25);
    group.fences = {};
    await run(group, answersAfter, 1_000);
    isolate(group.world, 'a', false);
    await run(group, 5);
    assert.deepEqual(powerOffs(group), expected);
  }
});

test('a power-on that fails is reported with its reason, and tried again', async () => {
  const group = await fencedGroup({ hasPowerOn: true });
  group.fences.a = {
    ...deviceOf(group, 'a'),
    powerOn: async () => refused('PowerOnFailed', 'CT 100 already running'),
  };
  isolate(group.world, 'a', true);
  await run(group, 10);
  assert.match(
    findingOf(group, 'NodeSwitchedOff')?.message ?? '',
    /failed to switch it on.*already running$/,
  );
  group.fences = {};
  await run(group, 21, 1_000);
  assert.match(
    findingOf(group, 'NodeSwitchedOff')?.message ?? '',
    /not answer yet.*has switched it on again\.$/,
  );
});

test('an edit of the fence does not forget its unconfirmed order', async () => {
  const group = await rejoinedUnderCommand();
  group.edit({ nodes: group.spec.nodes.map((node) => ({ ...node, fence: fenceOf(`new-${node.name}`) })) });
  await run(group, 2);
  assert.equal(group.condition('FailoverReady')?.reason, 'PowerOffPending');
});

test('an order that was refused leaves nothing behind when the node is back', async () => {
  const group = await fencedGroup();
  failCommands(group, locked);
  isolate(group.world, 'a', true);
  await run(group, 8);
  isolate(group.world, 'a', false);
  await run(group, 5);
  assert.deepEqual(Object.keys(recordOf(group, 'a') ?? {}), ['node', 'id', 'state']);
});

async function rejoinedUnderCommand(): Promise<SimGroup> {
  const group = await fencedGroup();
  failCommands(group, unconfirmed);
  isolate(group.world, 'a', true);
  await run(group, 8);
  isolate(group.world, 'a', false);
  await run(group, 15);
  return group;
}

test('a node with an unconfirmed order is not called ready, and its late power-off is told as ours', async () => {
  const group = await rejoinedUnderCommand();
  group.restart();
  await run(group, 2);
  assert.equal(group.condition('FailoverReady')?.reason, 'PowerOffPending');
  group.world.power('a', false);
  await run(group, 8);
  assert.match(findingOf(group, 'NodeSwitchedOff')?.message ?? '', /The controller switched it off/);
});

test('no switchover goes to a node with an unconfirmed order until that counts as lost', async () => {
  const group = await rejoinedUnderCommand();
  group.edit({ primary: 'b' });
  await run(group, 1);
  group.edit({ primary: 'a' });
  await run(group, 5);
  assert.equal(group.condition('PrimaryAsRequested')?.reason, 'PowerOffPending');
  group.world.advance(320_000);
  await run(group, 30);
  assert.equal(group.status.currentPrimary, 'a');
});

test('a primary that comes back under an unconfirmed order hands over', async () => {
  const group = await fencedGroup({ leaseSeconds: 0 });
  failCommands(group, unconfirmed);
  isolate(group.world, 'a', true);
  await run(group, 8);
  isolate(group.world, 'a', false);
  await run(group, 40);
  const { kind, cause, to } = group.status.lastTransition ?? {};
  assert.deepEqual([kind, cause, to], ['Switchover', 'PowerOffPending', 'b']);
});

test('a primary that freezes soon after its restart is fenced', async () => {
  const group = await fencedGroup();
  group.world.cut('@host', 'b', true);
  endProcess(group.world.get('b'), 'crashed', group.world.now);
  await run(group, 2);
  group.world.cut('@host', 'b', false);
  await run(group, 15);
  group.edit({ primary: 'b' });
  await run(group, 30);
  isolate(group.world, 'b', true);
  await run(group, 10);
  assert.deepEqual(powerOffs(group), ['powerOff b']);
});

async function drill(group: SimGroup, seconds: number): Promise<void> {
  group.annotations = { [drillAnnotation]: formatDrillRequest({ kind: 'power-off', at: group.world.now }) };
  await run(group, seconds);
}

test('a passed drill is on record for the fence that it tried, until that is changed', async () => {
  const group = await fencedGroup({ hasPowerOn: true });
  await drill(group, 60);
  assert.equal(recordOf(group, 'a')?.drillTime, group.status.drills?.lastPassTime ?? 'passed');
  assert.equal(recordOf(group, 'b')?.drillTime, undefined);
  const nodes = structuredClone(group.spec.nodes);
  nodes[0]?.fence?.command?.push('--force');
  group.edit({ nodes });
  await run(group, 2);
  assert.equal(recordOf(group, 'a')?.drillTime, undefined);
});

test('a drill waits for a machine that takes four minutes to boot', async () => {
  const group = await fencedGroup({ hasPowerOn: true });
  group.fences.a = { ...deviceOf(group, 'a'), powerOn: async () => ({ kind: 'done' }) };
  await drill(group, 15);
  group.world.advance(240_000);
  await run(group, 1);
  group.world.power('a', true);
  await run(group, 40);
  assert.equal(group.status.drills?.last?.outcome, 'Passed');
});

test('a drill fails at once when its order does', async () => {
  const group = await fencedGroup({ hasPowerOn: true });
  failCommands(group, locked);
  await drill(group, 4);
  assert.match(group.status.drills?.last?.message ?? '', /locked \(backup\)/);
});

test('a drill shows a swap, and another one puts the fences back in use once the cables are right', async () => {
  const group = await fencedGroup({ hasPowerOn: true, leaseSeconds: 0 });
  group.fences = { a: deviceOf(group, 'b'), b: deviceOf(group, 'a') };
  await drill(group, 30);
  assert.match(group.status.drills?.last?.message ?? '', /b went off instead/);
  assert.equal(group.condition('FailoverReady')?.reason, 'FenceMisdirected');
  group.fences = {};
  await drill(group, 100);
  assert.equal(group.status.drills?.last?.outcome, 'Passed');
  assert.deepEqual(
    group.status.powerFences?.map(({ state }) => state),
    ['Working', 'Working'],
  );
});
