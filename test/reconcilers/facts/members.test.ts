import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { NodeSpec } from '../../../crd/failover-group.ts';
import { withMembers } from '../../../reconcilers/facts/members.ts';
import { preview } from '../../../reconcilers/preview/preview.ts';
import { routesOf } from '../../../reconcilers/routing/routes.ts';
import { both, drop, put } from '../../checkers/fields/document-edit.ts';
import { FieldStage } from '../../checkers/fields/field-stage.ts';
import { emptyData } from '../../support/node/history.ts';
import { endProcess, startProcess } from '../../support/node/server.ts';
import { isolate } from '../../support/world/events.ts';
import { SimGroup, units } from '../../support/world/sim-group.ts';
import { runLoop, runWithWrites, settledGroup } from '../../support/world/sim-steps.ts';

const three = ['a', 'b', 'c'];
const without = ({ spec }: SimGroup, name: string): NodeSpec[] =>
  spec.nodes.filter((node) => node.name !== name);
const removeA = (group: SimGroup): void => group.edit({ primary: 'b', nodes: without(group, 'a') });
const membersOf = ({ status }: Pick<SimGroup, 'status'>) => status.nodes?.map(({ name }) => name);
const runningOn = ({ world }: SimGroup, node: string): string[] =>
  units.filter((unit) => world.host(node).units.get(unit)?.state === 'running');
const reported = ({ status }: SimGroup): string =>
  status.findings?.find(({ reason }) => reason === 'NodeDrained')?.message ?? '';

/** Each layout begins with `a` as its primary. */
const layouts: Readonly<Record<string, () => Promise<SimGroup>>> = {
  hosts: () => settledGroup(three, 5),
  async pods() {
    const group = new SimGroup(three);
    group.edit({ units: [], nodes: group.spec.nodes.map(({ name, redis }) => ({ name, redis })) });
    assert.ok(await group.settle());
    return group;
  },
};

async function expectHandedOver(group: SimGroup, members = ['b', 'c'], primary = 'b'): Promise<void> {
  await runWithWrites(group, 30_000);
  assert.ok(await group.settle(), JSON.stringify(group.status.conditions));
  assert.deepEqual([group.status.currentPrimary, membersOf(group)], [primary, members]);
  assert.deepEqual(group.world.writesOn(primary), [...group.world.acknowledged]);
  assert.deepEqual(group.world.violations, []);
  if (group.spec.units.length > 0) assert.deepEqual(runningOn(group, primary), units);
}

for (const [layout, start] of Object.entries(layouts)) {
  test(`${layout}: a removed primary hands over without a loss, wherever the controller is killed`, async () => {
    for (let effects = 0, isKilled = true; isKilled; effects += 1) {
      const group = await start();
      removeA(group);
      group.restart();
      group.meddling.killAfter = effects;
      await runWithWrites(group, 2_000);
      isKilled = group.meddling.killAfter === undefined;
      group.meddling.killAfter = undefined;
      await expectHandedOver(group);
      assert.equal(group.world.get('a').role, 'replica');
    }
  });

  test(`${layout}: either end of an open switchover can be removed at any step`, async () => {
    for (const gone of ['a', 'b'])
      for (let effects = 1; effects <= 9; effects += 2) {
        const group = await start();
        group.edit({ primary: 'b' });
        group.meddling.killAfter = effects;
        for (let pass = 0; pass < 9 && (await group.pass()) !== 'killed'; pass += 1) group.world.write();
        group.restart();
        group.edit({ primary: 'c', nodes: without(group, gone) });
        await expectHandedOver(
          group,
          three.filter((name) => name !== gone),
          'c',
        );
      }
  });

  test(`${layout}: a removed primary that has crashed is replaced by a failover`, async () => {
    const group = await start();
    await runWithWrites(group, 2_000);
    group.leaveCrashedRedisDown();
    endProcess(group.world.get('a'), 'crashed', group.world.now);
    removeA(group);
    group.restart();
    await expectHandedOver(group);
    assert.equal(group.status.lastTransition?.kind, 'Failover');
  });
}

test('a removed primary that is cut off stays until its lease has stopped the programs', async () => {
  const group = await settledGroup(three, 5);
  isolate(group.world, 'a', true);
  removeA(group);
  await runWithWrites(group, 60_000);
  assert.deepEqual(
    [membersOf(group), runningOn(group, 'b'), group.world.violations],
    [['b', 'c'], units, []],
  );
});

test('without a proof that its programs have stopped, a removed primary stays until it is confirmed off', async () => {
  const group = await settledGroup(three, 5);
  group.edit({ failover: { ...group.spec.failover, leaseSeconds: 0 } });
  assert.ok(await group.settle());
  group.world.power('a', false);
  removeA(group);
  await runWithWrites(group, 15_000);
  assert.deepEqual([membersOf(group), runningOn(group, 'b')], [three, []]);
  group.annotations = { 'understudy.dev/confirm-fenced': `a@${group.status.epoch}` };
  await expectHandedOver(group);
});

test('a removed primary serves the clients until a standby is in sync', async () => {
  const group = await settledGroup(three, 5);
  group.leaveCrashedRedisDown();
  for (const name of ['b', 'c']) endProcess(group.world.get(name), 'crashed', group.world.now);
  removeA(group);
  await runWithWrites(group, 30_000);
  assert.equal(routesOf(withMembers(group), undefined).primary, 'a');
  assert.deepEqual(runningOn(group, 'a'), units);
  assert.match(reported(group), /^a has left spec.nodes, but is still the primary\. To keep a, put it back/);
  for (const name of ['b', 'c']) startProcess(group.world.get(name), group.world.now);
  await runWithWrites(group, 30_000);
  assert.deepEqual(membersOf(group), ['b', 'c']);
  assert.deepEqual(group.world.writesOn('b'), [...group.world.acknowledged]);
});

test('a removed primary does not wait for the requested node while another one can take over', async () => {
  const group = await settledGroup(three, 5);
  group.leaveCrashedRedisDown();
  endProcess(group.world.get('b'), 'crashed', group.world.now);
  removeA(group);
  await runWithWrites(group, 30_000);
  assert.deepEqual([group.status.currentPrimary, membersOf(group)], ['c', ['b', 'c']]);
});

test('one of two nodes is replaced in one edit', async () => {
  const group = new SimGroup(three, 5);
  const all = group.spec.nodes;
  group.edit({ nodes: without(group, 'c') });
  assert.ok(await group.settle());
  group.edit({ primary: 'b', nodes: all.slice(1) });
  // Until it is a replica, the simulated clients would write to c as well.
  await runLoop(group, 1);
  await expectHandedOver(group);
});

test('a paused group keeps its removed primary, writes nothing more, and hands over once it is resumed', async () => {
  const group = await settledGroup(three, 5);
  group.edit({ paused: true });
  removeA(group);
  await runWithWrites(group, 30_000);
  const writes = group.statusWrites;
  for (let pass = 0; pass < 5; pass += 1) await group.pass();
  assert.deepEqual([group.status.currentPrimary, group.statusWrites], ['a', writes]);
  assert.match(reported(group), /still the primary, because the group is paused/);
  group.edit({ paused: false });
  await expectHandedOver(group);
});

test('a primary that is put back before the handover stays', async () => {
  const group = await settledGroup(three, 5);
  const [{ spec }, { epoch }] = [group, group.status];
  group.edit({ paused: true });
  removeA(group);
  await runWithWrites(group, 3_000);
  group.edit(spec);
  await expectHandedOver(group, three, 'a');
  assert.deepEqual([group.status.epoch, reported(group)], [epoch, '']);
});

test('programs that do not stay up go back to the removed primary, and each standby is tried once', async () => {
  const group = await settledGroup(three, 5);
  for (const node of ['b', 'c']) group.world.refuseStarts.add(node);
  removeA(group);
  await runWithWrites(group, 20_000);
  assert.equal(group.status.currentPrimary, 'a');
  assert.deepEqual(runningOn(group, 'a'), units);
  assert.equal(group.status.history?.filter(({ cause }) => cause === 'PutBack').length, 2);
  assert.match(group.condition('PrimaryAsRequested')?.message ?? '', /run: understudy switchover c$/);
});

async function renamedPrimary(meanwhile: (stage: FieldStage) => void): Promise<FieldStage> {
  const stage = FieldStage.fresh(new Map());
  stage.take([]);
  assert.ok(await stage.settle());
  for (let write = 0; write < 5; write += 1) stage.world.write();
  await stage.run(3_000);
  meanwhile(stage);
  stage.take([both(put('nodes[0].name', 'new'), put('primary', 'new'))]);
  stage.restart();
  await stage.run(60_000);
  return stage;
}

test('a renamed primary stays the primary, in the same epoch', async () => {
  let epoch: number | undefined;
  const { status } = await renamedPrimary((stage) => {
    epoch = stage.status.epoch;
  });
  assert.deepEqual([status.currentPrimary, status.epoch], ['new', epoch]);
  assert.deepEqual(membersOf({ status }), ['new', 'b', 'c']);
});

test("an empty node at the primary's address does not wipe the others", async () => {
  let written: number[] = [];
  const { world } = await renamedPrimary(({ world }) => {
    written = world.writesOn('a');
    endProcess(world.get('a'), 'crashed', world.now);
    world.get('a').snapshot = emptyData(world.newId());
    startProcess(world.get('a'), world.now);
  });
  assert.equal(written.length, 5);
  for (const node of three) assert.deepEqual(world.writesOn(node), written);
});

test('the watchdog of a removed primary is dismissed only after its programs have stopped', async () => {
  const stage = FieldStage.fresh(new Map());
  stage.take([]);
  assert.ok(await stage.settle());
  stage.take([put('primary', 'b'), drop('nodes[0]')]);
  stage.restart();
  await stage.step();
  assert.notEqual(stage.world.host('a').leaseUntil, undefined);
  assert.ok(await stage.settle());
  assert.deepEqual([membersOf(stage), stage.world.host('a').leaseUntil], [['b', 'c'], undefined]);
});

test('the commands of a fence stay out of status', async () => {
  const group = await settledGroup(three, 5);
  const command = ['ipmitool', '-P', 'hunter2'];
  const fence = {
    ssh: { host: 'pve', port: 22, user: 'root' },
    command,
    confirm: { command, stdout: 'off' },
  };
  group.edit({ nodes: group.spec.nodes.map((node) => (node.name === 'a' ? { ...node, fence } : node)) });
  await runWithWrites(group, 3_000);
  assert.match(JSON.stringify(group.status.internal), /6379/);
  assert.doesNotMatch(JSON.stringify(group.status.internal), /hunter2/);
});

test('preview announces the handover, and no program left behind', async () => {
  const group = await settledGroup(three, 5);
  const live = await group.situation();
  const messagesOf = (primary: string, nodes: NodeSpec[]) =>
    preview(live, { spec: { ...live.spec, primary, nodes }, overrides: {} }).disruptions.map(
      (one) => one.message,
    );
  assert.deepEqual(messagesOf('b', without(group, 'a')), [
    'The primary would move from a to b.',
    'bot-a.service, bot-b.service would stop on a.',
    'The primary a would leave the group once the change of primary is complete.',
  ]);
  const renamed = live.spec.nodes.map((node) => (node.name === 'a' ? { ...node, name: 'new' } : node));
  assert.deepEqual(messagesOf('new', renamed), ['The primary a would be renamed to new.']);
});
