import assert from 'node:assert/strict';
import { test } from 'node:test';
import { restoreTemporarySettings } from '../../../controller/loop/pass/release-nodes.ts';
import { guardWhilePaused } from '../../../reconcilers/plan/paused-guard.ts';
import { emptyData } from '../../support/node/history.ts';
import { endProcess, startProcess } from '../../support/node/server.ts';
import { changeGuard } from '../../support/node/sim-guard.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { simClock } from '../../support/world/sim-ports.ts';
import { settledGroup } from '../../support/world/sim-steps.ts';
import { seconds } from '../alone.ts';
import { groupOf, now, primaryView } from '../group-of.ts';

async function paused() {
  const group = await settledGroup(['a', 'b']);
  await seconds(group, 3, 10);
  group.edit({ paused: true });
  await seconds(group, 2);
  return { group, world: group.world, a: group.world.get('a'), b: group.world.get('b') };
}

test('a paused primary that restarts empty does not wipe its replica, and a finding says what to do', async () => {
  const { group, world, a, b } = await paused();
  const log = world.writesIn(b.data);
  endProcess(a, 'crashed', world.now);
  a.snapshot = emptyData('a-empty');
  startProcess(a, world.now);
  await seconds(group, 10);
  assert.deepEqual([world.writesIn(b.data), b.role], [log, 'replica']);
  const held = group.status.findings?.filter(({ reason }) => reason === 'ResyncHeldBack');
  assert.deepEqual(
    held?.map(({ subject }) => subject),
    ['b'],
  );
  assert.match(held?.[0]?.message ?? '', /understudy resume/);
  group.edit({ paused: false });
  assert.ok(await group.settle());
  assert.deepEqual([group.status.currentPrimary, world.writesIn(a.data)], ['b', log]);
});

test('after clean restarts in a pause, the replica is admitted again', async () => {
  const { group, world, a, b } = await paused();
  for (const server of [b, a]) endProcess(server, 'stopped', world.now);
  for (const server of [a, b]) startProcess(server, world.now);
  await seconds(group, 3);
  assert.deepEqual([b.link, b.guard?.isOn], ['up', true]);
});

test('in a pause, an old primary is admitted at a standby that was promoted by hand', async () => {
  const { group, world, a, b } = await paused();
  endProcess(a, 'stopped', world.now);
  world.promote(b);
  await seconds(group, 2);
  assert.deepEqual(b.guard?.admitted, []);
  a.savedRole = { role: 'replica', of: 'b' };
  startProcess(a, world.now);
  await seconds(group, 3);
  assert.deepEqual([a.link, a.guard?.isOn], ['up', true]);
});

test('in a pause, two primaries with writes of their own do not admit each other', async () => {
  const { group, world, a, b } = await paused();
  world.promote(b);
  world.write();
  await seconds(group, 2);
  assert.deepEqual([a.guard?.admitted, b.guard?.admitted], [[], []]);
});

test('a controller that starts in a pause guards the replica even while the primary is down', async () => {
  const { group, world, a, b } = await paused();
  changeGuard(b, { isOn: false });
  endProcess(a, 'crashed', world.now);
  group.restart();
  await seconds(group, 1);
  assert.equal(b.guard?.isOn, true);
});

const exit = (group: SimGroup): Promise<void> =>
  restoreTemporarySettings({ group, nodes: group.nodes(), status: group.status }, simClock(group.world));

for (const hooked of [['a', 'b'], ['a'], ['b'], []])
  test(`with the start hook on ${hooked.join(' and ') || 'no node'}, the replica survives a crash after the controller's exit`, async () => {
    const { group, world, a, b } = await paused();
    for (const name of hooked) world.get(name).hook = { journal: [] };
    const log = world.writesIn(b.data);
    await exit(group);
    endProcess(a, 'crashed', world.now);
    a.snapshot = emptyData('a-empty');
    startProcess(a, world.now);
    for (let second = 0; second < 20; second += 1) world.advance(1_000);
    assert.deepEqual(world.writesIn(b.data), log);
  });

test('a group that is paused from the start gets no guard', async () => {
  const group = new SimGroup(['a', 'b']);
  group.edit({ paused: true });
  await seconds(group, 3);
  for (const name of ['a', 'b']) assert.deepEqual(group.world.get(name).guard, { isOn: false, admitted: [] });
});

test("when a node restarts as a primary from an old config file, the primary's own file is rewritten once", () => {
  const guard = { isOn: true, admitted: [] };
  const rewritten = (since: number) => {
    const ct101 = {
      redis: primaryView({ replicationId: 'id-2', guard: { ...guard, isOn: false } }),
      memory: { run: { runId: 'restarted', since, keys: 1 } },
    };
    const nodes = { ct100: { redis: primaryView({ guard }) }, ct101 };
    const { actions } = guardWhilePaused(groupOf({ spec: { paused: true }, nodes }));
    return actions.filter(({ kind }) => kind === 'setGuard');
  };
  assert.deepEqual(rewritten(now), [{ kind: 'setGuard', node: 'ct100', on: true }]);
  assert.deepEqual(rewritten(now - 1_000), []);
});
