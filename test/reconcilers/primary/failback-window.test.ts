import assert from 'node:assert/strict';
import { test } from 'node:test';
import { endProcess, startProcess } from '../../support/node/server.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { runPasses } from '../../support/world/sim-steps.ts';

const opening = '2027-01-04T21:30:00Z';

/** ct100 failed over two minutes before the window opens, and has been in sync again for long enough. */
async function waiting(): Promise<SimGroup> {
  const group = new SimGroup(['ct100', 'ct101']);
  const { world } = group;
  world.now = Date.parse(opening) - 120_000;
  const window = { from: '16:30', to: '09:00', timeZone: 'America/New_York' };
  group.edit({ failback: { policy: 'Automatic', stableSeconds: 1, window } });
  assert.ok(await group.settle());
  endProcess(world.get('ct100'), 'stopped', world.now);
  await runPasses(group, 6, 500);
  startProcess(world.get('ct100'), world.now);
  await runPasses(group, 25, 500);
  assert.equal(group.status.currentPrimary, 'ct101');
  return group;
}

test('an automatic failback waits for its window, says until when, and writes no status meanwhile', async () => {
  const group = await waiting();
  assert.equal(
    group.condition('PrimaryAsRequested')?.message,
    `ct101 is primary after a failover. The failback to ct100 waits until ${opening}, when failback.window opens. To fail back now, run: understudy failback`,
  );
  const writes = group.statusWrites;
  await runPasses(group, Math.floor((Date.parse(opening) - group.world.now) / 1000), 500);
  assert.deepEqual([group.status.currentPrimary, group.statusWrites], ['ct101', writes]);
  await runPasses(group, 5, 500);
  assert.equal(group.status.currentPrimary, 'ct100');
});

test('a failback and a switchover that a person requests do not wait for the window', async () => {
  const group = await waiting();
  group.annotations = { 'understudy.dev/failback': String(group.status.epoch) };
  await runPasses(group, 25, 500);
  assert.equal(group.status.currentPrimary, 'ct100');
  group.edit({ primary: 'ct101' });
  await runPasses(group, 25, 500);
  assert.equal(group.status.currentPrimary, 'ct101');
  assert.ok(group.world.now < Date.parse(opening));
});

test('a failover does not wait for the window', async () => {
  const group = await waiting();
  endProcess(group.world.get('ct101'), 'crashed', group.world.now);
  await runPasses(group, 3, 500);
  assert.equal(group.status.currentPrimary, 'ct100');
});
