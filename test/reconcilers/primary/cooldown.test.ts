import assert from 'node:assert/strict';
import { test } from 'node:test';
import { endProcess, startProcess } from '../../support/node/server.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { runPasses } from '../../support/world/sim-steps.ts';

/** ct100 failed over to ct101 20 s ago, and is in sync again. The cooldown lasts 60 s. */
async function coolingDown(): Promise<SimGroup> {
  const group = new SimGroup(['ct100', 'ct101']);
  const { world } = group;
  group.edit({ failover: { ...group.spec.failover, cooldownSeconds: 60, unreachableAfterSeconds: 5 } });
  assert.ok(await group.settle());
  endProcess(world.get('ct100'), 'stopped', world.now);
  await runPasses(group, 5, 250);
  startProcess(world.get('ct100'), world.now);
  await runPasses(group, 15, 250);
  assert.equal(group.status.currentPrimary, 'ct101');
  return group;
}

const finding = ({ status }: SimGroup) => status.findings?.find(({ reason }) => reason === 'CoolingDown');

test('during the cooldown the group is FailoverReady, and a finding says when the cooldown ends', async () => {
  const group = await coolingDown();
  assert.equal(group.condition('FailoverReady')?.status, 'True');
  assert.equal(finding(group)?.severity, 'info');
  assert.match(finding(group)?.message ?? '', /until \S+Z/);
  await runPasses(group, 45, 250);
  assert.equal(finding(group), undefined);
});

test('a primary that crashes during the cooldown is replaced at once', async () => {
  const group = await coolingDown();
  endProcess(group.world.get('ct101'), 'crashed', group.world.now);
  await runPasses(group, 2, 250);
  assert.equal(group.status.currentPrimary, 'ct100');
});

test('a primary that hangs during the cooldown is replaced after twice the usual wait', async () => {
  const group = await coolingDown();
  group.world.hang('ct101');
  await runPasses(group, 9, 250);
  assert.equal(group.status.currentPrimary, 'ct101');
  assert.match(
    group.condition('PrimaryAsRequested')?.message ?? '',
    /twice as long.*To fail over now, run: understudy switchover ct100$/,
  );
  await runPasses(group, 6, 250);
  assert.equal(group.status.currentPrimary, 'ct100');
});

test('a person who asks for the standby does not wait longer for a hung primary', async () => {
  const group = await coolingDown();
  group.world.hang('ct101');
  group.annotations = { 'understudy.dev/failback': String(group.status.epoch) };
  await runPasses(group, 9, 250);
  assert.equal(group.status.currentPrimary, 'ct100');
});

test('an automatic failback waits for the end of the cooldown, and status says so', async () => {
  const group = await coolingDown();
  group.edit({ failback: { policy: 'Automatic', stableSeconds: 1 } });
  await runPasses(group, 30, 250);
  assert.equal(group.status.currentPrimary, 'ct101');
  assert.match(
    group.condition('PrimaryAsRequested')?.message ?? '',
    /waits until \S+Z, when the cooldown ends/,
  );
  await runPasses(group, 20, 250);
  assert.equal(group.status.currentPrimary, 'ct100');
});
