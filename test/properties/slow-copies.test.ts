import assert from 'node:assert/strict';
import { test } from 'node:test';
import { endProcess, startProcess } from '../support/node/server.ts';
import { changeGuard } from '../support/node/sim-guard.ts';
import { SimGroup } from '../support/world/sim-group.ts';
import { runWithWrites } from '../support/world/sim-steps.ts';

const pingBytes = 14;

/** ct100 took writes that nobody got, and died; ct101 took over. ct100 is back with all its data. */
async function returned(prepare: (group: SimGroup) => void = () => undefined): Promise<SimGroup> {
  const group = new SimGroup(['ct100', 'ct101', 'ct102']);
  group.leaveCrashedRedisDown();
  group.spec = { ...group.spec, failover: { ...group.spec.failover, cooldownSeconds: 0 } };
  assert.ok(await group.settle());
  const { world } = group;
  const old = world.get('ct100');
  for (const other of ['ct101', 'ct102']) world.cut('ct100', other, true);
  for (let write = 0; write < 3; write += 1) world.write();
  old.snapshot = old.data;
  endProcess(old, 'crashed', world.now);
  for (const other of ['ct101', 'ct102']) world.cut('ct100', other, false);
  await runWithWrites(group, 5_000);
  assert.notEqual(group.status.currentPrimary, 'ct100');
  prepare(group);
  startProcess(old, world.now);
  return group;
}

const count = (group: SimGroup, effect: string): number =>
  group.meddling.effects.filter((name) => name === effect).length;

function lostWrites({ world, status, preserved }: SimGroup): number[] {
  const kept = new Set([...world.writesOn(status.currentPrimary ?? ''), ...preserved.flat()]);
  return [...world.acknowledged].filter((write) => !kept.has(write));
}

test('a save that takes ten minutes is begun once, and the node is a replica soon after', async () => {
  const group = await returned(({ world }) => {
    world.get('ct100').saveMs = 600_000;
    world.host('ct100').copiesForMs = 300_000;
  });
  await runWithWrites(group, 890_000);
  assert.equal(group.world.get('ct100').role, 'primary');
  assert.match(group.condition('ReplicaInSync')?.message ?? '', /ct100 may have data .* copies that data/);
  await runWithWrites(group, 20_000);
  assert.equal(group.world.get('ct100').role, 'replica');
  assert.equal(count(group, 'startSave ct100'), 1);
  assert.equal(count(group, 'copyAside ct100'), 1);
  assert.deepEqual(lostWrites(group), []);
});

test('while a save is being written, a failover takes no longer than without it', async () => {
  const group = await returned(({ world }) => {
    world.get('ct100').saveMs = 600_000;
  });
  await runWithWrites(group, 10_000);
  const first = group.status.currentPrimary ?? '';
  endProcess(group.world.get(first), 'crashed', group.world.now);
  await runWithWrites(group, 2_000);
  const second = group.status.currentPrimary ?? '';
  assert.ok(!['ct100', first].includes(second), second);
  assert.equal(group.world.get(second).role, 'primary');
});

test('the PINGs of a returned primary to a replica of its own are no new data', async () => {
  const group = await returned(({ world }) => {
    world.get('ct100').saveMs = 5_000;
  });
  const { world } = group;
  const old = world.get('ct100');
  const own = world.get(group.status.currentPrimary === 'ct101' ? 'ct102' : 'ct101');
  endProcess(own, 'crashed', world.now);
  startProcess(own, world.now);
  own.data = { ...old.data };
  world.follow(own, 'ct100');
  let pingedAt = world.now;
  await runWithWrites(group, 20_000, () => {
    if (old.role !== 'primary' || world.now - pingedAt < 1_000) return;
    pingedAt = world.now;
    old.data = { ...old.data, offset: old.data.offset + pingBytes };
  });
  assert.equal(old.role, 'replica');
  assert.equal(own.of, group.status.currentPrimary);
  assert.equal(count(group, 'startSave ct100'), 1);
  assert.equal(group.preserved.length, 1);
  assert.deepEqual(lostWrites(group), []);
});

test('a second primary acknowledges nothing while it is copied, also when the save outlasts every pause', async () => {
  const group = await returned(({ world }) => {
    world.get('ct100').saveMs = 200_000;
  });
  await group.pass();
  const before = group.world.writesOn('ct100').length;
  await runWithWrites(group, 190_000, () => {
    assert.ok(group.world.get('ct100').pausedUntil > group.world.now, 'its writers are let go');
  });
  assert.equal(group.world.writesOn('ct100').length, before);
});

test('a second primary with a replica of its own acknowledges nothing, also when no controller is left', async () => {
  const group = await returned(({ world }) => {
    world.get('ct100').saveMs = 200_000;
  });
  const { world } = group;
  await group.pass();
  const own = world.get(group.status.currentPrimary === 'ct101' ? 'ct102' : 'ct101');
  own.data = { ...world.get('ct100').data };
  changeGuard(world.get('ct100'), { admitted: [own.name] });
  world.follow(own, 'ct100');
  const before = world.writesOn('ct100').length;
  for (let second = 0; second < 120; second += 1) {
    world.advance(1_000);
    world.write();
  }
  assert.equal(own.link, 'up');
  assert.equal(world.writesOn('ct100').length, before);
});

test('a copy that outlives the controller that ordered it is on record with the next one, and not made again', async () => {
  const group = await returned(({ world }) => {
    world.host('ct100').copiesForMs = 5_000;
  });
  while (count(group, 'copyAside ct100') === 0) await runWithWrites(group, 1);
  group.restart();
  await runWithWrites(group, 10_000);
  assert.equal(group.world.get('ct100').role, 'replica');
  assert.equal(count(group, 'copyAside ct100'), 1);
  const [copy] = group.world.host('ct100').copies;
  assert.deepEqual(
    group.status.preserved?.map(({ node, path }) => [node, path]),
    [['ct100', copy?.file.path]],
  );
});

test('killing the controller after any step towards a slow copy loses no write and no copy', async () => {
  for (let killAfter = 1; ; killAfter += 1) {
    const group = await returned(({ world }) => {
      world.get('ct100').saveMs = 2_000;
      world.host('ct100').copiesForMs = 2_000;
    });
    group.meddling.killAfter = killAfter;
    await runWithWrites(group, 20_000);
    const isOver = group.meddling.killAfter !== undefined;
    group.meddling.killAfter = undefined;
    assert.ok(await group.settle(), `killed after ${killAfter}`);
    assert.deepEqual(lostWrites(group), [], `killed after ${killAfter}`);
    assert.equal(group.status.preserved?.length, 1, `killed after ${killAfter}`);
    if (isOver) break;
  }
});

test('a copy that fails is tried again with growing pauses, and the condition says why and what helps', async () => {
  const group = await returned(({ world }) => {
    world.get('ct100').savesFail = true;
  });
  await runWithWrites(group, 60_000);
  assert.ok(count(group, 'startSave ct100') <= 8, `${count(group, 'startSave ct100')} tries`);
  const message = group.condition('ReplicaInSync')?.message ?? '';
  assert.match(message, /failed: Its disk is full\. .*accept-data-of ct10\d$/);
  assert.equal(group.world.get('ct100').role, 'primary');

  const { currentPrimary, epoch } = group.status;
  group.annotations = { 'understudy.dev/accept-data-of': `${currentPrimary}@${epoch}` };
  await runWithWrites(group, 5_000);
  assert.equal(group.world.get('ct100').role, 'replica');
});
