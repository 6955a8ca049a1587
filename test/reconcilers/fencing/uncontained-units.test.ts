import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isPastGate } from '../../support/node/unit.ts';
import { isolate } from '../../support/world/events.ts';
import { units } from '../../support/world/sim-group.ts';
import { runLoop, settledGroup } from '../../support/world/sim-steps.ts';

test('a program whose container the watchdog cannot kill waits after a failover, and the others do not', async () => {
  const [uncontained = '', other] = units;
  const group = await settledGroup(['a', 'b'], 5);
  const working = () => units.filter((name) => isPastGate(group.world.host('b').units.get(name)));
  Object.assign(group.world.host('a').units.get(uncontained) ?? {}, { isUncontained: true });
  await runLoop(group, 2);
  isolate(group.world, 'a', true);
  group.restart();
  await runLoop(group, 60);
  assert.deepEqual([group.status.currentPrimary, working()], ['b', [other]]);
  assert.match(group.condition('UnitsPlaced')?.message ?? '', /may still be running in a container on a/);
  isolate(group.world, 'a', false);
  await runLoop(group, 10);
  assert.deepEqual(working(), units);
});
