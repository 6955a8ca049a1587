import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Controller } from '../../../controller/loop/pass/controller.ts';
import { simClock, simNodes } from '../../support/world/sim-ports.ts';
import { settledGroup } from '../../support/world/sim-steps.ts';
import { GroupsStore } from './groups-in-memory.ts';
import { ManualTimers } from './manual-timers.ts';

test('a new controller with nothing to do renews the leases without waiting for its next probe', async () => {
  const group = await settledGroup(['a', 'b'], 10);
  const { world, meddling, status } = group;
  const [store, timers] = [new GroupsStore(), new ManualTimers()];
  store.put('prod/sim', { status });
  const controller = new Controller({
    store,
    timers,
    connect: async () => [...simNodes(world, meddling).values()],
    clock: simClock(world),
    commandTimeoutMs: 500,
    probeMs: 1_000,
    tell: () => undefined,
  });
  world.advance(1_000);
  const before = world.host('a').leaseUntil ?? assert.fail('no lease');
  await controller.start();
  for (let turn = 0; turn < 10; turn += 1) await timers.moveTo(0);
  await controller.stop();
  assert.ok((world.host('a').leaseUntil ?? 0) > before);
});
