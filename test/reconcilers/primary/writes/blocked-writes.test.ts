import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FailoverGroupSpec } from '../../../../crd/failover-group.ts';
import { SimGroup } from '../../../support/world/sim-group.ts';
import { takesWrites } from '../../../support/world/sim-redis.ts';
import { blockWrites } from '../../../support/world/write-faults.ts';

async function withPause(edit: Partial<FailoverGroupSpec> = {}): Promise<SimGroup> {
  const group = new SimGroup(['a', 'b']);
  assert.ok(await group.settle());
  group.edit(edit);
  blockWrites(group.world.get('a'), 'forgetPause', group.world.now);
  return group;
}

async function run(group: SimGroup, seconds: number): Promise<void> {
  for (let second = 0; second < seconds; second += 1) {
    await group.pass();
    group.world.advance(1_000);
  }
}

const accepts = ({ world }: SimGroup): boolean => takesWrites(world.get('a'), world.now);

test('a forgotten pause is reported, and ended once it has outlasted any handover', async () => {
  const group = await withPause();
  await run(group, 12);
  assert.equal(group.condition('Ready')?.reason, 'WritesPaused');
  assert.ok(!accepts(group));
  await run(group, 8);
  assert.ok(accepts(group));
  assert.equal(group.condition('Ready')?.status, 'True');
  assert.deepEqual(
    group.status.repairs?.map(({ kind, attempts }) => [kind, attempts]),
    [['pausedWrites', 1]],
  );
});

const stays: readonly (readonly [string, Partial<FailoverGroupSpec>])[] = [
  ['spec.repair.pausedWrites is false', { repair: { pausedWrites: false } }],
  ['the group is paused', { paused: true }],
];
for (const [why, edit] of stays)
  test(`a pause is only reported if ${why}`, async () => {
    const group = await withPause(edit);
    await run(group, 30);
    assert.ok(!accepts(group));
    assert.match(group.condition('Ready')?.message ?? '', new RegExp(`because ${why}.*CLIENT UNPAUSE$`));
  });

test('a pause stays while another node is a primary too', async () => {
  const group = await withPause();
  group.world.refuseRoles.add('b');
  group.world.promote(group.world.get('b'));
  await run(group, 30);
  assert.ok(group.world.get('a').pausedUntil > group.world.now);
});
