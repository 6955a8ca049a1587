import assert from 'node:assert/strict';
import { test } from 'node:test';
import { drillAnnotation } from '../../../crd/annotations.ts';
import { formatDrillRequest } from '../../../crd/requests/drill-request.ts';
import { type Outcome, refused, unknown } from '../../../reconcilers/action.ts';
import { done, lost } from '../../support/node/outcomes.ts';
import { endProcess, startProcess } from '../../support/node/server.ts';
import { isolate } from '../../support/world/events.ts';
import type { SimGroup } from '../../support/world/sim-group.ts';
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
const timedOut = unknown('No confirmation within 15 s.');

const powerOns = ({ meddling }: SimGroup): string[] =>
  meddling.effects.filter((effect) => effect.startsWith('powerOn'));

function answerCommands(group: SimGroup, outcome: Outcome): void {
  group.fences.a = { ...deviceOf(group, 'a'), powerOff: async () => outcome };
}

function assertStaysOff(group: SimGroup, powerOnsBefore: readonly string[] = []): void {
  assert.deepEqual(powerOns(group), powerOnsBefore);
  assert.match(findingOf(group, 'NodeFoundOff')?.message ?? '', /^a was found off.*saved.*pct start a$/);
}

async function untilCommandSent(group: SimGroup): Promise<void> {
  for (let pass = 0; pass < 100 && powerOffs(group).length === 0; pass += 1) {
    group.world.advance(250);
    await group.pass();
  }
}

test('a machine that is found off is proved off at once and stays off, also under a new controller', async () => {
  const group = await fencedGroup({ hasPowerOn: true });
  group.world.power('a', false);
  await run(group, 7);
  assert.deepEqual(
    [group.status.fences?.[0]?.proof, group.condition('UnitsPlaced')?.status],
    ['PoweredOff', 'True'],
  );
  assert.match(messagesOf(group), /Failover: b is primary.*a was found off/);
  group.restart();
  await run(group, 200, 2_000);
  assertStaysOff(group);
});

test('a machine that a person has started is powered on after its next failure, but not after a third that finds it off', async () => {
  const group = await fencedGroup({ hasPowerOn: true });
  const leadsAgain = async (): Promise<void> => {
    await run(group, 20, 500);
    group.edit({ primary: 'b' });
    await run(group, 1);
    group.edit({ primary: 'a' });
    await run(group, 30, 500);
    assert.deepEqual([group.status.currentPrimary, recordOf(group, 'a')?.offByOrder], ['a', undefined]);
  };
  group.world.power('a', false);
  await run(group, 10);
  group.world.power('a', true);
  await leadsAgain();
  isolate(group.world, 'a', true);
  await run(group, 10);
  isolate(group.world, 'a', false);
  await leadsAgain();
  group.world.power('a', false);
  await run(group, 10);
  assertStaysOff(group, ['powerOn a']);
});

test('a machine that is stopped again after our power-on stays off', async () => {
  const group = await fencedGroup({ hasPowerOn: true });
  isolate(group.world, 'a', true);
  await run(group, 40, 500);
  group.world.power('a', false);
  await run(group, 200, 2_000);
  assertStaysOff(group, ['powerOn a']);
});

test('a machine that was off before an order timed out stays off', async () => {
  const group = await fencedGroup({ hasPowerOn: true, leaseSeconds: 0 });
  group.fences.a = always(lost);
  group.world.power('a', false);
  await run(group, 10);
  group.fences = {};
  await run(group, 15);
  assertStaysOff(group);
});

for (const [how, outcome, isOurs] of [
  ['timed out', timedOut, true],
  ['was refused', locked, false],
] as const)
  test(`a silent machine that goes off after our order ${how} is ${isOurs ? '' : 'not '}powered on`, async () => {
    const group = await fencedGroup({ hasPowerOn: true, leaseSeconds: 0 });
    answerCommands(group, outcome);
    isolate(group.world, 'a', true);
    await run(group, 10);
    group.world.power('a', false);
    group.fences = {};
    await run(group, 15);
    assert.deepEqual([group.status.currentPrimary, powerOns(group)], ['b', isOurs ? ['powerOn a'] : []]);
  });

test('a machine that goes off between the last "on" and the order stays off', async () => {
  const group = await fencedGroup({ hasPowerOn: true });
  const device = deviceOf(group, 'a');
  const powerOff = (): Promise<Outcome> => {
    group.world.power('a', false);
    return device.powerOff();
  };
  group.fences.a = { ...device, powerOff };
  isolate(group.world, 'a', true);
  await run(group, 15);
  assertStaysOff(group);
});

for (const wasOn of [true, false]) {
  const fail = ({ world }: SimGroup): void => (wasOn ? isolate(world, 'a', true) : world.power('a', false));
  const verdict = wasOn ? 'a silent machine is powered on' : 'a machine that was off stays off';

  test(`if the controller restarts between the order and its answer, ${verdict}`, async () => {
    const group = await fencedGroup({ hasPowerOn: true });
    fail(group);
    await untilCommandSent(group);
    group.restart();
    await run(group, 15);
    assert.deepEqual([group.status.currentPrimary, powerOns(group)], ['b', wasOn ? ['powerOn a'] : []]);
  });

  test(`if the fence cannot tell what its order found, ${verdict}`, async () => {
    const group = await fencedGroup({ hasPowerOn: true });
    const device = deviceOf(group, 'a');
    group.fences.a = { ...device, powerOff: () => device.powerOff().then(() => done) };
    fail(group);
    await run(group, 15);
    assert.deepEqual(powerOns(group), wasOn ? ['powerOn a'] : []);
  });
}

test('a status that does not say who powered the machine off leaves it off', async () => {
  const group = await fencedGroup({ hasPowerOn: true });
  group.fences.a = { ...deviceOf(group, 'a'), powerOn: async () => lost };
  isolate(group.world, 'a', true);
  await run(group, 10);
  const powerFences = (group.status.powerFences ?? []).map(({ node, id, state }) => ({ node, id, state }));
  group.status = { ...group.status, powerFences };
  group.fences = {};
  group.restart();
  await run(group, 30, 500);
  assertStaysOff(group);
});

test('a machine that is found off soon after a failed drill stays off', async () => {
  const group = await fencedGroup({ hasPowerOn: true });
  answerCommands(group, locked);
  group.annotations = { [drillAnnotation]: formatDrillRequest({ kind: 'power-off', at: group.world.now }) };
  await run(group, 5);
  assert.equal(group.status.drills?.last?.outcome, 'Failed');
  group.fences = {};
  group.world.power('a', false);
  await run(group, 15);
  assertStaysOff(group);
});

test('nothing is powered on if the standby goes off during an order that finds its machine off', async () => {
  const group = await fencedGroup({ hasPowerOn: true });
  group.world.power('a', false);
  await untilCommandSent(group);
  group.world.power('b', false);
  await run(group, 30, 500);
  assert.deepEqual([powerOns(group), findingOf(group, 'WrongNodeSwitchedOff')], [[], undefined]);
});

const withoutHosts = { hasPowerOn: true, hasHosts: false, leaseSeconds: 0 } as const;

test('nodes without a host are reported as off and powered on, one after the other', async () => {
  const group = await fencedGroup(withoutHosts);
  for (const node of ['a', 'b']) {
    isolate(group.world, node, true);
    await run(group, 10);
    assert.equal(findingOf(group, 'NodeSwitchedOff')?.subject, node);
    isolate(group.world, node, false);
    await run(group, 30, 500);
    assert.equal(group.condition('FailoverReady')?.status, 'True');
  }
  assert.deepEqual([group.status.currentPrimary, powerOns(group)], ['a', ['powerOn a', 'powerOn b']]);
});

test('a node without a host passes a power-off drill', async () => {
  const group = await fencedGroup(withoutHosts);
  group.annotations = { [drillAnnotation]: formatDrillRequest({ kind: 'power-off', at: group.world.now }) };
  await run(group, 60, 500);
  assert.equal(group.status.drills?.last?.outcome, 'Passed');
});

async function failedOverWithoutProof(fence: Outcome, isMonitored = false): Promise<SimGroup> {
  const group = await fencedGroup(withoutHosts);
  group.edit({ failover: { ...group.spec.failover, fencing: 'BestEffort' } });
  if (isMonitored) answerCommands(group, fence);
  else group.fences.a = always(fence);
  isolate(group.world, 'a', true);
  await run(group, 15, 500);
  assert.equal(group.status.currentPrimary, 'b');
  return group;
}

for (const isFrozen of [true, false])
  test(`a node without a host is ${isFrozen ? 'fenced again while it is silent' : 'not fenced again once its port refuses connections'}`, async () => {
    const group = await failedOverWithoutProof(refused('FenceUnusable', 'No route to host.'));
    group.fences = {};
    if (!isFrozen) {
      endProcess(group.world.get('a'), 'crashed', group.world.now);
      isolate(group.world, 'a', false);
    }
    await run(group, 100, 1_000);
    assert.deepEqual(powerOffs(group), isFrozen ? ['powerOff a'] : []);
  });

for (const hasStayedOn of [true, false])
  test(`a new Redis process without a host ${hasStayedOn ? 'ends no unconfirmed order if the machine has stayed on' : 'ends an unconfirmed order'}`, async () => {
    const group = await failedOverWithoutProof(timedOut, hasStayedOn);
    endProcess(group.world.get('a'), 'crashed', group.world.now);
    startProcess(group.world.get('a'), group.world.now);
    isolate(group.world, 'a', false);
    await run(group, 5);
    assert.equal(recordOf(group, 'a')?.order !== undefined, hasStayedOn);
  });
