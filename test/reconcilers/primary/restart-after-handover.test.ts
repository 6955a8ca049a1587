// The controller dies right after a handover, before it has saved the new roles, and the old primary restarts.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { endProcess, startProcess, takesWrites } from '../../support/node/server.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { runLoop } from '../../support/world/sim-steps.ts';

async function restartedAfterHandover(hasAof: boolean, how: 'stopped' | 'crashed'): Promise<SimGroup> {
  const group = new SimGroup(['a', 'b'], 15);
  const { world } = group;
  for (const server of world.servers.values())
    Object.assign(server, { appendOnly: hasAof, hook: { journal: [] } });
  assert.ok(await group.settle());
  for (let write = 0; write < 30; write += 1) world.write();
  await runLoop(group, 2);
  const old = world.get('a');
  const saved = structuredClone({ savedRole: old.savedRole, savedConfig: old.savedConfig, hook: old.hook });
  group.edit({ primary: 'b' });
  for (let pass = 0; pass < 20 && world.get('b').role !== 'primary'; pass += 1) await group.pass();
  assert.deepEqual([group.status.currentPrimary, group.status.transition?.to], ['a', 'b']);
  group.restart();
  world.advance(500);
  endProcess(old, how, world.now);
  Object.assign(old, saved);
  world.advance(500);
  return group;
}

for (const hasAof of [true, false])
  for (const how of ['stopped', 'crashed'] as const)
    test(`the new primary keeps its writes if the old one has ${how} ${hasAof ? 'with' : 'without'} an AOF`, async () => {
      const group = await restartedAfterHandover(hasAof, how);
      const { world } = group;
      assert.ok(takesWrites(world.get('b'), world.now));
      for (let write = 0; write < 5; write += 1) world.write();
      startProcess(world.get('a'), world.now);
      assert.deepEqual([world.get('a').role, world.writesOn('b').length], ['primary', 35]);
      await runLoop(group, 60, {
        afterPass: () =>
          assert.ok(world.get('a').role !== 'primary' || !takesWrites(world.get('a'), world.now)),
      });
      assert.deepEqual(
        [group.status.currentPrimary, world.writesOn('b').length, world.writesOn('a').length],
        ['b', 35, 35],
      );
      assert.equal(group.condition('Ready')?.status, 'True');
      assert.equal(group.status.lastTransition?.kind, 'Switchover');
    });
