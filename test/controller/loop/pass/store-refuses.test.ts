import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Controller } from '../../../../controller/loop/pass/controller.ts';
import { Masker } from '../../../../controller/ports/secret.ts';
import { EventLog } from '../../../../controller/serve/telemetry/event-log.ts';
import { awayNode, GroupsStore } from './groups-in-memory.ts';
import { ManualTimers } from './manual-timers.ts';

test('a finalizer that the store does not take is logged once for each group, and not as a fault of the document', async () => {
  const [store, timers, lines] = [new GroupsStore(), new ManualTimers(), [] as unknown[]];
  store.put('prod/cache');
  store.claim = async () => ({ kind: 'unknown', reason: 'OutcomeUnknown', message: 'no answer within 2 s' });
  const log = new EventLog(
    {
      write: (...line) => void lines.push(line),
      keeps: () => true,
      masker: new Masker(),
      flush: () => undefined,
    },
    'p',
  );
  const controller = new Controller({
    store,
    timers,
    connect: async () => [awayNode('a', []), awayNode('b', [])],
    clock: { now: () => timers.now(), sleep: async () => undefined },
    commandTimeoutMs: 500,
    probeMs: 1_000,
    emit: (event) => log.note(event),
  });
  await controller.start();
  for (let time = 0; time <= 10_000; time += 100) await timers.moveTo(time);
  const warning = ['warn', 'finalizer not added', { group: 'prod/cache', detail: 'no answer within 2 s' }];
  assert.deepEqual(lines, [warning]);
  store.take('prod/cache');
  await timers.moveTo(11_000);
  lines.length = 0;
  store.put('prod/cache');
  await timers.moveTo(12_000);
  await controller.stop();
  assert.deepEqual(lines, [warning]);
});
