import assert from 'node:assert/strict';
import { test } from 'node:test';
import { acceptDataOfAnnotation, drainAnnotation } from '../../crd/annotations.ts';
import { endProcess, startProcess } from '../support/node/server.ts';
import { removeGuards } from '../support/node/sim-guard.ts';
import { SimGroup } from '../support/world/sim-group.ts';
import { runLoop, runWithWrites, settledGroup } from '../support/world/sim-steps.ts';

/** The old primary ct100 is back with writes of its own, and its disk takes no copy of them: status asks what to do. */
async function asking(saveMs = 0): Promise<SimGroup> {
  const group = new SimGroup(['ct100', 'ct101']);
  group.leaveCrashedRedisDown();
  group.spec = { ...group.spec, failover: { ...group.spec.failover, cooldownSeconds: 0 } };
  assert.ok(await group.settle());
  const { world } = group;
  const old = world.get('ct100');
  world.cut('ct100', 'ct101', true);
  for (let write = 0; write < 3; write += 1) world.write();
  old.snapshot = old.data;
  endProcess(old, 'crashed', world.now);
  world.cut('ct100', 'ct101', false);
  await runWithWrites(group, 5_000);
  assert.equal(group.status.currentPrimary, 'ct101');
  old.savesFail = true;
  old.saveMs = saveMs;
  startProcess(old, world.now);
  await runWithWrites(group, 60_000);
  assert.equal(old.role, 'primary');
  return group;
}

function answer(group: SimGroup): void {
  const { currentPrimary, epoch } = group.status;
  group.annotations = { [acceptDataOfAnnotation]: `${currentPrimary}@${epoch}` };
}

test('an answer that is given while the controller is down is carried out, though a save takes 5 s', async () => {
  const group = await asking(5_000);
  group.restart();
  answer(group);
  await runWithWrites(group, 120_000);
  assert.equal(group.world.get('ct100').role, 'replica');
});

test('an answer is carried out though its node is silent for a moment', async () => {
  const group = await asking();
  group.world.cut('@', 'ct100', true);
  answer(group);
  await runWithWrites(group, 2_000);
  group.world.cut('@', 'ct100', false);
  await runWithWrites(group, 60_000);
  assert.equal(group.world.get('ct100').role, 'replica');
});

test('an answer that is given while the group is paused is carried out when it is resumed', async () => {
  const group = await asking();
  group.edit({ paused: true });
  answer(group);
  await runWithWrites(group, 5_000);
  group.edit({ paused: false });
  await runWithWrites(group, 60_000);
  assert.equal(group.world.get('ct100').role, 'replica');
});

/** All nodes but the first were promoted and written to, and then status was lost. Their disks take no snapshot. */
async function undecided(names: readonly string[]): Promise<SimGroup> {
  const group = await settledGroup(names);
  const { world } = group;
  for (const name of names.slice(1)) {
    world.promote(world.get(name));
    world.get(name).savesFail = true;
  }
  world.write();
  group.status = {};
  group.restart();
  await runLoop(group, 5);
  assert.equal(group.condition('Ready')?.reason, 'SplitBrainUndecided');
  return group;
}

const rolesOf = ({ world }: SimGroup): string[] => [...world.servers.values()].map(({ role }) => role);

/** The recorded primary a has restarted and written, and so has b, which was promoted meanwhile. */
async function bothWritten(): Promise<SimGroup> {
  const group = await settledGroup(['a', 'b']);
  const { world } = group;
  const [a, b] = [world.get('a'), world.get('b')];
  await runWithWrites(group, 2_000);
  endProcess(a, 'stopped', world.now);
  world.promote(b);
  startProcess(a, world.now);
  world.advance(5_000);
  world.write();
  group.restart();
  await runLoop(group, 10);
  assert.equal(group.condition('Ready')?.reason, 'SplitBrainUndecided');
  return group;
}

const obstacles: Readonly<Record<string, (group: SimGroup, isOn: boolean) => void>> = {
  'the save fails': ({ world }, isOn) => {
    world.get('b').savesFail = isOn;
  },
  'the host is away': ({ world }, isOn) => world.cut('@host', 'b', isOn),
};

for (const [obstacle, set] of Object.entries(obstacles)) {
  /** The operator has chosen a, and was promised a snapshot of b. */
  async function chosen(): Promise<SimGroup> {
    const group = await bothWritten();
    set(group, true);
    answer(group);
    await runLoop(group, 30);
    group.restart();
    await runLoop(group, 30);
    assert.deepEqual(rolesOf(group), ['primary', 'primary']);
    assert.ok(group.status.findings?.some(({ reason }) => reason === 'PreserveImpossible'));
    return group;
  }

  test(`the choice of a primary gives up no snapshot when ${obstacle}, and the copy follows once it can`, async () => {
    const group = await chosen();
    set(group, false);
    assert.ok(await group.settle());
    const kept = [...group.world.writesOn('a'), ...group.preserved.flat()];
    assert.deepEqual(new Set(kept), group.world.acknowledged);
  });

  test(`when ${obstacle}, the next answer has another value, and counts for a new controller too`, async () => {
    const group = await chosen();
    const first = group.annotations;
    answer(group);
    assert.notDeepEqual(group.annotations, first);
    group.restart();
    await runLoop(group, 30);
    assert.deepEqual(rolesOf(group), ['primary', 'replica']);
  });
}

test('an answer about one node does not give up the data of another that was away', async () => {
  const group = await undecided(['a', 'b', 'c']);
  group.annotations = { [acceptDataOfAnnotation]: `a@${group.status.epoch}` };
  group.world.cut('@', 'c', true);
  await runLoop(group, 10);
  answer(group);
  await runLoop(group, 10);
  assert.deepEqual(rolesOf(group), ['primary', 'replica', 'primary']);
  group.world.cut('@', 'c', false);
  await runLoop(group, 30);
  assert.deepEqual(rolesOf(group), ['primary', 'replica', 'primary']);
  answer(group);
  await runLoop(group, 30);
  assert.deepEqual(rolesOf(group), ['primary', 'replica', 'replica']);
});

test('a question whose answer gives up the data of two nodes names both', async () => {
  const group = await undecided(['a', 'b', 'c']);
  group.annotations = { [acceptDataOfAnnotation]: `a@${group.status.epoch}` };
  await runLoop(group, 10);
  assert.match(group.condition('Ready')?.message ?? '', /^b has data .* the data of b and that of c instead/);
  answer(group);
  await runLoop(group, 30);
  assert.deepEqual(rolesOf(group), ['primary', 'replica', 'replica']);
});

test('an answer that has expired while its node was away is given again under a new epoch', async () => {
  const group = await asking();
  group.world.cut('@', 'ct100', true);
  answer(group);
  const first = group.annotations;
  await runLoop(group, 90);
  group.world.cut('@', 'ct100', false);
  await runLoop(group, 30);
  assert.equal(group.world.get('ct100').role, 'primary');
  answer(group);
  assert.notDeepEqual(group.annotations, first);
  await runLoop(group, 30);
  assert.equal(group.world.get('ct100').role, 'replica');
});

test('the choice of a standby that lacks writes outlasts the question about a snapshot before its promotion', async () => {
  const group = await settledGroup(['a', 'b', 'c']);
  group.leaveCrashedRedisDown();
  group.edit({ failover: { ...group.spec.failover, maxLagBytes: 1 } });
  const { world } = group;
  const [a, b, c] = [world.get('a'), world.get('b'), world.get('c')];
  await runWithWrites(group, 2_000);
  removeGuards([a, b, c]);
  world.cut('a', 'b', true);
  world.cut('b', 'c', true);
  await runWithWrites(group, 10_000);
  endProcess(a, 'crashed', world.now);
  world.follow(c, 'b');
  c.savesFail = true;
  const drain = { [drainAnnotation]: 'c' };
  group.annotations = drain;
  await runLoop(group, 10);
  group.annotations = { ...drain, [acceptDataOfAnnotation]: `b@${group.status.epoch}` };
  await runLoop(group, 20);
  assert.equal(b.role, 'replica');
  assert.match(
    group.condition('Ready')?.message ?? '',
    /^c has data that b does not have\. .*The controller tries again/s,
  );
  group.annotations = { ...drain, [acceptDataOfAnnotation]: `b@${group.status.epoch}` };
  await runLoop(group, 10);
  assert.equal(b.role, 'primary');
});

test('with the policy Discard, the choice of a primary promises no snapshot', async () => {
  const group = await bothWritten();
  group.edit({ divergedData: { policy: 'Discard' } });
  await runLoop(group, 2);
  assert.match(group.condition('Ready')?.message ?? '', /the data of the others is discarded/);
});
