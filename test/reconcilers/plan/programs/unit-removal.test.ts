import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isPastGate, type SimUnit } from '../../../support/node/unit.ts';
import { isolate } from '../../../support/world/events.ts';
import { SimGroup } from '../../../support/world/sim-group.ts';
import { runLoop } from '../../../support/world/sim-steps.ts';

const [old, successor] = ['bot-a.service', 'bot-b.service'];
const unitOn = ({ world }: SimGroup, node: string, name: string): SimUnit =>
  world.host(node).units.get(name) ?? assert.fail(name);
const nodesRunning = (group: SimGroup, name: string): string[] =>
  ['a', 'b'].filter((node) => isPastGate(unitOn(group, node, name)));
const message = (group: SimGroup): string => group.condition('UnitsPlaced')?.message ?? '';

async function groupWithOld(leaseSeconds: number): Promise<SimGroup> {
  const group = new SimGroup(['a', 'b'], leaseSeconds);
  group.edit({ units: [{ name: old }] });
  assert.ok(await group.settle());
  Object.assign(unitOn(group, 'a', old), { kind: 'slow', stopMs: 4_000 });
  return group;
}

function run(group: SimGroup, seconds: number): Promise<void> {
  const afterPass = () =>
    assert.ok([old, successor].flatMap((name) => nodesRunning(group, name)).length <= 1, 'two copies work');
  return runLoop(group, seconds, { afterPass });
}

for (const [hosts, lease] of [
  ['local hosts', 0],
  ['hosts with a lease', 5],
] as const) {
  test(`on ${hosts}, a renamed program stops before its successor starts, wherever the controller is killed`, async () => {
    for (const effects of [0, 1, 2, 3, 4]) {
      const group = await groupWithOld(lease);
      group.edit({ units: [{ name: successor }] });
      group.restart();
      group.meddling.killAfter = effects;
      await run(group, 2);
      group.meddling.killAfter = undefined;
      group.restart();
      await run(group, 15);
      assert.deepEqual([nodesRunning(group, old), nodesRunning(group, successor)], [[], ['a']]);
      assert.ok(await group.settle());
      assert.deepEqual(group.status.internal?.programs, [successor]);
    }
  });

  test(`on ${hosts}, the last program is stopped when it leaves the spec, and then forgotten`, async () => {
    const group = await groupWithOld(lease);
    group.edit({ units: [] });
    await run(group, 2);
    assert.match(message(group), /bot-a.service has left spec.units, but has not stopped on a/);
    await run(group, 15);
    assert.deepEqual(nodesRunning(group, old), []);
    assert.ok(await group.settle());
    assert.equal(group.status.internal?.programs, undefined);
  });

  test(`on ${hosts}, a program that is renamed while no node is reachable is not forgotten`, async () => {
    const group = await groupWithOld(lease);
    for (const node of ['a', 'b']) isolate(group.world, node, true);
    await run(group, 2);
    group.edit({ units: [{ name: successor }] });
    group.restart();
    await run(group, 2);
    for (const node of ['a', 'b']) isolate(group.world, node, false);
    await run(group, 30);
    assert.deepEqual([nodesRunning(group, old), nodesRunning(group, successor)], [[], ['a']]);
  });
}

test('a successor waits for a program that the node no longer lets the controller stop', async () => {
  const group = await groupWithOld(5);
  group.edit({ units: [{ name: successor }] });
  unitOn(group, 'a', old).notSetUp = true;
  await run(group, 10);
  assert.match(message(group), /Stop it on a yourself.*bot-b.service will not start/s);
  unitOn(group, 'a', old).state = 'stopped';
  await run(group, 5);
  assert.deepEqual(nodesRunning(group, successor), ['a']);
});

test('a program that stays in the spec does not wait for one that has left it', async () => {
  const group = new SimGroup(['a', 'b'], 5);
  assert.ok(await group.settle());
  unitOn(group, 'a', old).stubborn = true;
  group.edit({ units: [{ name: successor }] });
  await runLoop(group, 2);
  unitOn(group, 'a', successor).state = 'failed';
  await runLoop(group, 10);
  assert.deepEqual(nodesRunning(group, successor), ['a']);
});
