import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startProcess } from '../support/node/server.ts';
import { SimGroup } from '../support/world/sim-group.ts';
import { settledGroup } from '../support/world/sim-steps.ts';

/** As systemd does it: the programs end at once, and Redis waits until another node is primary. */
async function reboot(group: SimGroup, name: string): Promise<void> {
  const { world } = group;
  const host = world.hosts.get(name);
  assert.ok(host);
  for (const unit of host.units.values()) unit.state = 'stopped';
  host.leaving = 'waits';
  for (const end = world.now + 20_000; world.now < end && host.leaving === 'waits'; world.advance(100))
    await group.pass();
  assert.notEqual(host.leaving, 'waits', 'it may go');
  world.power(name, false);
  host.leaving = undefined;
  world.power(name, true);
  startProcess(world.get(name), world.now);
}

test('hosts that are rebooted again and again hand over each time: programs that a shutdown ends have not failed', async () => {
  const group = new SimGroup(['a', 'b'], 5);
  group.edit({ switchover: { ...group.spec.switchover, trialSeconds: 1 } });
  assert.ok(await group.settle());
  for (let count = 1; count <= 10; count += 1) {
    const [primary, standby] = count % 2 === 1 ? ['a', 'b'] : ['b', 'a'];
    await reboot(group, primary);
    assert.ok(await group.settle(), `${count}: ${JSON.stringify(group.status.conditions)}`);
    assert.deepEqual([group.status.currentPrimary, group.status.failedAttempt], [standby, undefined]);
  }
  assert.deepEqual(group.world.violations, []);
});

test('a primary waits a minute for a standby that is away, and then its host may go', async () => {
  const group = await settledGroup(['a', 'b']);
  group.world.power('b', false);
  const host = group.world.host('a');
  host.leaving = 'waits';
  const isAllowed = () =>
    group.events.some(
      (one) => one.kind === 'decided' && one.decision.actions.some(({ kind }) => kind === 'allowStop'),
    );
  const begunAt = group.world.now;
  for (await group.pass(); !isAllowed() && group.world.now < begunAt + 120_000; await group.pass())
    group.world.advance(1000);
  assert.equal(Math.round((group.world.now - begunAt) / 20_000), 3);
});

test('a primary waits for a standby that has just stalled, however long a third node has been out of sync', async () => {
  const group = await settledGroup(['a', 'b', 'c']);
  const { world } = group;
  const host = world.host('a');
  const runFor = async (ms: number, stepMs: number): Promise<void> => {
    for (const end = world.now + ms; world.now < end; world.advance(stepMs)) await group.pass();
  };
  world.hang('c');
  await runFor(70_000, 1000);
  world.hang('b');
  host.leaving = 'waits';
  await runFor(3_000, 500);
  assert.equal(host.leaving, 'waits');
  world.wake('b');
  await runFor(10_000, 500);
  assert.equal(group.status.currentPrimary, 'b');
});
