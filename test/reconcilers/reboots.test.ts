import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startProcess } from '../support/node/server.ts';
import { SimGroup } from '../support/world/sim-group.ts';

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
