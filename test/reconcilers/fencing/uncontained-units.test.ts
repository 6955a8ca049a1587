import assert from 'node:assert/strict';
import { test } from 'node:test';
import { showsAnsweringHost } from '../../../reconcilers/fencing/units-set-up.ts';
import { reconcile } from '../../../reconcilers/reconcile.ts';
import { endProcess } from '../../support/node/server.ts';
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
  assert.match(group.condition('UnitsPlaced')?.message ?? '', /keep a off the network/);
  // Status keeps that unit for a, which must not keep confirm-off from accepting the node.
  assert.deepEqual(group.status.nodes?.map(showsAnsweringHost), [false, true]);
  isolate(group.world, 'a', false);
  await runLoop(group, 10);
  assert.deepEqual(working(), units);
});

test('status shows that a host answers, even if the watchdog can kill none of its programs', async () => {
  const group = await settledGroup(['a', 'b'], 5);
  for (const name of units)
    Object.assign(group.world.host('a').units.get(name) ?? {}, { isUncontained: true });
  await runLoop(group, 2);
  assert.deepEqual(group.status.nodes?.map(showsAnsweringHost), [true, true]);
});

async function groupWithDoubt() {
  const [inDoubt = '', other] = units;
  const group = await settledGroup(['a', 'b'], 5);
  const unit = group.world.host('a').units.get(inDoubt);
  assert.ok(unit);
  unit.leavesDoubt = true;
  const working = (node: string) =>
    units.filter((name) => isPastGate(group.world.host(node).units.get(name)));
  return { group, unit, other, working };
}

test('a program whose end is in doubt is not started again on its node until the doubt is gone', async () => {
  const { group, unit, other, working } = await groupWithDoubt();
  Object.assign(unit, { state: 'stopped' });
  await runLoop(group, 20);
  assert.deepEqual([working('a'), working('b')], [[other], []]);
  assert.match(group.condition('UnitsPlaced')?.message ?? '', /may still be running in a container/);
  unit.leavesDoubt = false;
  await runLoop(group, 10);
  assert.deepEqual(working('a'), units);
});

test('a stop that is in doubt on a reachable host holds only its own program after a failover', async () => {
  const { group, unit, other, working } = await groupWithDoubt();
  endProcess(group.world.server('a'), 'crashed', group.world.now);
  await runLoop(group, 30);
  assert.deepEqual([group.status.currentPrimary, working('b')], ['b', [other]]);
  assert.equal(group.status.transition, undefined);
  assert.match(group.condition('UnitsPlaced')?.message ?? '', /its container may still run/);
  unit.leavesDoubt = false;
  await runLoop(group, 10);
  assert.deepEqual(working('b'), units);
});

test('a doubt on a standby is reported as a doubt, and not as a start by hand', async () => {
  const group = await settledGroup(['a', 'b'], 5);
  const unit = group.world.host('b').units.get(units[0] ?? '');
  Object.assign(unit ?? {}, { state: 'stopped', gate: undefined, leavesDoubt: true });
  await runLoop(group, 5);
  const said = JSON.stringify(group.status);
  assert.match(said, /that host cannot confirm that the program's container has ended/);
  assert.doesNotMatch(said, /was started on the standby|a start by hand/);
  assert.equal(group.condition('UnitsPlaced')?.reason, 'UnitsMisplaced');
  assert.match(said, /may be running twice: on a, and in a container on b\. Stop that container on b/);
});

test('a doubt is reported at once if no controller runs, since no stop will end it', async () => {
  const { group, unit } = await groupWithDoubt();
  Object.assign(unit, { state: 'stopped' });
  const { status } = reconcile({ ...(await group.situation()), isUnattended: true });
  assert.match(JSON.stringify(status), /may still be running in a container there/);
});

test('a switchover that a doubt has rolled back stops the other programs no second time', async () => {
  const { group, unit, other, working } = await groupWithDoubt();
  group.edit({ primary: 'b' });
  await runLoop(group, 120);
  assert.deepEqual([group.status.failedAttempt?.count, working('a')], [1, [other]]);
  unit.leavesDoubt = false;
  await runLoop(group, 30);
  assert.deepEqual([group.status.currentPrimary, working('b')], ['b', units]);
});

test('a doubt that the first stop ends is not reported', async () => {
  const { group, unit, working } = await groupWithDoubt();
  Object.assign(unit, { state: 'stopped' });
  const { status, actions } = reconcile(await group.situation());
  assert.ok(actions.some(({ kind }) => kind === 'stopUnits'));
  assert.doesNotMatch(JSON.stringify(status), /may still be running/);
  unit.leavesDoubt = false;
  await runLoop(group, 10);
  assert.deepEqual(working('a'), units);
});
