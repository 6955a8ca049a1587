import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Controller } from '../../../../controller/loop/pass/controller.ts';
import type { Decision } from '../../../../reconcilers/reconcile.ts';
import { simClock, simNodes } from '../../../support/world/sim-ports.ts';
import { settledGroup } from '../../../support/world/sim-steps.ts';
import { done, GroupsStore } from './groups-in-memory.ts';
import { ManualTimers } from './manual-timers.ts';

const key = 'prod/sim';

test('the loop skips the planner for a group at rest, and still renews its leases at every probe', async () => {
  const group = await settledGroup(['a', 'b'], 10);
  const { world, meddling, status } = group;
  const [store, timers] = [new GroupsStore(), new ManualTimers()];
  store.put(key, { status });
  store.writeStatus = async (_key?: string, written = status) => {
    store.put(key, { status: written });
    return done;
  };
  const decisions: Decision[] = [];
  const controller = new Controller({
    store,
    timers,
    connect: async () =>
      [...simNodes(world, meddling).values()].map(({ fence: _notInSpec, ...node }) => node),
    clock: simClock(world),
    commandTimeoutMs: 500,
    probeMs: 1_000,
    emit: (event) => {
      if (event.kind === 'decided') decisions.push(event.decision);
    },
  });
  await controller.start();
  const leases: (number | undefined)[] = [];
  for (let tenth = 0; tenth < 400; tenth += 1) {
    const passes = decisions.length;
    world.advance(100);
    await timers.moveTo(tenth * 100);
    if (decisions.length > passes) leases.push(world.host('a').leaseUntil);
  }
  await controller.stop();
  // A skipped pass reuses the plan of the last full one.
  assert.ok(new Set(decisions.slice(-20).map(({ plan }) => plan)).size <= 5);
  assert.equal(new Set(leases.slice(-20)).size, 20);
});
