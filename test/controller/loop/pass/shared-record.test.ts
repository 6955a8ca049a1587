import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Controller } from '../../../../controller/loop/pass/controller.ts';
import type { Status } from '../../../../crd/status.ts';
import { conditionOf } from '../../../../reconcilers/facts/condition-of.ts';
import { agreedWall } from '../../../../reconcilers/facts/time/wall-clock.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { unconnectedStatus } from '../../../../reconcilers/report/unconnected.ts';
import { groupView } from '../../commands/cli/view-fixture.ts';
import { awayNode, done, GroupsStore } from './groups-in-memory.ts';
import { ManualTimers } from './manual-timers.ts';

const key = 'prod/cache';

/** What a controller writes in a minute of waiting for another. `stored` says what becomes of each write. */
async function writesWhileWaiting(stored: (written: Status) => Status): Promise<unknown[]> {
  const [store, timers, writes] = [new GroupsStore(), new ManualTimers(), [] as unknown[]];
  const waiting = { reason: Reason.OtherController, message: 'before the restart' };
  store.put(key, { status: unconnectedStatus({}, waiting, { generation: 1, now: 0, wall: agreedWall }) });
  store.writeStatus = async (_key?: string, status: Status = {}) => {
    writes.push(conditionOf(status, 'Ready')?.reason);
    store.put(key, { status: stored(status) });
    return done;
  };
  const list = async () => [{ group: 'cache', address: 'other:1', rank: 'older', idleSeconds: 0 } as const];
  const presence = { list, peek: list, touch: async () => true };
  const controller = new Controller({
    store,
    timers,
    connect: async () => ['a', 'b'].map((name) => ({ ...awayNode(name, []), presence })),
    clock: { now: () => timers.now(), sleep: async () => undefined },
    commandTimeoutMs: 500,
    probeMs: 1_000,
    emit: () => undefined,
  });
  await controller.start();
  for (let time = 0; time <= 60_000; time += 100) await timers.moveTo(time);
  await controller.stop();
  return writes;
}

test('a waiting controller leaves status to the owner once it sees that they share it', async () => {
  const owners = groupView().decision.status;
  let times = 0;
  const overwritten = (written: Status): Status => (++times < 20 ? owners : written);
  assert.deepEqual(await writesWhileWaiting(overwritten), ['OtherController']);
});

test('a waiting controller says again why it waits when its own status was lost', async () => {
  let times = 0;
  const lostOnce = (written: Status): Status => (++times === 1 ? {} : written);
  assert.deepEqual(await writesWhileWaiting(lostOnce), ['OtherController', 'OtherController']);
});
