import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Controller } from '../../../../controller/loop/pass/controller.ts';
import { simClock, simNodes } from '../../../support/world/sim-ports.ts';
import { settledGroup } from '../../../support/world/sim-steps.ts';
import { GroupsStore } from './groups-in-memory.ts';
import { ManualTimers } from './manual-timers.ts';
import { RunningLoop } from './running-loop.ts';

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
    emit: () => undefined,
  });
  world.advance(1_000);
  const before = world.host('a').leaseUntil ?? assert.fail('no lease');
  await controller.start();
  for (let turn = 0; turn < 10; turn += 1) await timers.moveTo(0);
  await controller.stop();
  assert.ok((world.host('a').leaseUntil ?? 0) > before);
});

test('a host that has missed a probe gets its renewal as soon as it answers again', async () => {
  const loop = await RunningLoop.start();
  const { world } = loop.group;
  const host = loop.host('b');
  const observe = host.observe.bind(host);
  host.observe = async () => ({ state: 'silent' });
  await loop.run(2_000);
  let [answeredAt, renewedAt] = [0, 0];
  host.observe = (options) => {
    answeredAt ||= world.now;
    if (options !== undefined) renewedAt ||= world.now;
    return observe(options);
  };
  await loop.run(3_000);
  assert.ok(renewedAt >= answeredAt && renewedAt - answeredAt <= 200, `${renewedAt - answeredAt}`);
});
