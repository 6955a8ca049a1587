import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Transition } from '../../../crd/status.ts';
import { derive } from '../../../reconcilers/facts/derive.ts';
import { lossTexts } from '../../../reconcilers/report/change-lines.ts';
import type { Change } from '../../../reconcilers/transition/change.ts';
import { unreplicatedSeconds } from '../../../reconcilers/transition/loss-bound.ts';
import { openTransition } from '../../../reconcilers/transition/open-transition.ts';
import { endProcess, startProcess } from '../../support/node/server.ts';
import type { SimGroup } from '../../support/world/sim-group.ts';
import { runLoop, runWithWrites, settledGroup } from '../../support/world/sim-steps.ts';

const died = '2026-11-23T08:10:00.000Z';
const before = (ms: number): string => new Date(Date.parse(died) - ms).toISOString();

const change = (cause: string, seenMsBefore: number, offset: number): Transition => ({
  kind: 'Failover',
  from: 'a',
  to: 'b',
  epoch: 2,
  fromEpoch: 1,
  step: 'Repoint',
  cause,
  startTime: died,
  lastSeen: {
    replicationId: 'old',
    offset,
    bytesPerSecond: 1_000,
    refusesAlone: true,
    time: before(seenMsBefore),
  },
});

/** The primary crashes 250 ms after a probe. */
async function crashedAfter(before: (group: SimGroup) => Promise<void>): Promise<string[]> {
  const group = await settledGroup(['a', 'b']);
  const { world } = group;
  await before(group);
  world.advance(250);
  endProcess(world.get('a'), 'crashed', world.now);
  await runLoop(group, 3);
  const record = group.status.lastTransition ?? assert.fail('no failover');
  assert.ok((record.unreplicatedSeconds ?? Infinity) <= 0.3);
  return lossTexts(record);
}

test('a crash beside a standby that kept up has no known loss, and a bound below a second', async () => {
  const texts = await crashedAfter(async (group) => {
    await runWithWrites(group, 3_000);
    group.world.write();
    await group.pass();
  });
  assert.deepEqual(texts, [
    'writes acknowledged between 1970-01-01 00:16:47Z and 1970-01-01 00:16:50Z may be missing',
  ]);
});

test('a primary that dies while it is idle leaves no doubt, unless its replica got a later write', async () => {
  assert.deepEqual(await crashedAfter(async () => undefined), ['nothing known to be lost']);
  assert.match(String(await crashedAfter(async ({ world }) => world.write())), /may be missing/);
});

test('of a primary that came back unseen, the record of the change under way tells what it was', async () => {
  // Chaos, seed 24: the controller died in a switchover, the primary died and came back, the next controller saw that.
  const group = await settledGroup(['ct100', 'ct101']);
  const situation = await group.situation();
  const former = { replicationId: 'former', offset: 900, bytesPerSecond: 70, time: died };
  const switchover = change('Requested', 0, 0);
  const open: Transition = {
    ...switchover,
    kind: 'Switchover',
    from: 'ct100',
    to: 'ct101',
    lastSeen: former,
  };
  const now = { replicationId: 'new life', offset: 0, time: died };
  const lost = {
    kind: 'Failover',
    from: 'ct100',
    to: 'ct101',
    how: 'promote',
    cause: 'PrimaryRestartedStale',
  };
  const opened = openTransition(
    derive({
      ...situation,
      status: { ...situation.status, transition: open },
      memory: { ...situation.memory, nodes: { ct100: { lastSeen: now } } },
    }),
    lost as Change,
    'Promote',
  );
  assert.equal(opened.lastSeen?.replicationId, 'former');
  assert.notEqual(opened.startTime, open.startTime);
});

/** ct100 was written to for three seconds, and has handed over to ct101 then. */
async function writtenToAndMoved(): Promise<SimGroup> {
  const group = await settledGroup(['ct100', 'ct101'], 15);
  for (let second = 0; second < 3; second += 1) {
    group.world.write();
    group.world.advance(1_000);
    await group.pass();
  }
  group.edit({ primary: 'ct101' });
  assert.ok(await group.settle());
  return group;
}

test('of a primary that died before this process began, the link of its replica gives the bound', async () => {
  // Chaos, seed 24: a controller that was killed and started again found the primary dead, and counted nothing.
  const group = await writtenToAndMoved();
  const { world } = group;
  endProcess(world.get('ct101'), 'crashed', world.now);
  group.restart();
  for (let pass = 0; pass < 8; pass += 1) {
    await group.pass();
    world.advance(500);
  }
  const { lastTransition } = group.status;
  assert.equal(lastTransition?.kind, 'Failover');
  assert.deepEqual([lastTransition.lostBytes, lastTransition.unreplicatedSeconds], [0, 1]);
  assert.equal(lastTransition.lostBytesExact, false);
});

test('a primary that restarted twice before this process began, with all that it had, stays primary, and no loss is told', async () => {
  // Chaos, seed 103: nothing links what it is now to what it was.
  const group = await writtenToAndMoved();
  const { world } = group;
  const died = world.get('ct101');
  for (let life = 0; life < 2; life += 1) {
    died.snapshot = died.data;
    endProcess(died, 'crashed', world.now);
    startProcess(died, world.now);
  }
  group.restart();
  assert.ok(await group.settle());
  const { currentPrimary, lastTransition } = group.status;
  assert.equal(currentPrimary, 'ct101');
  assert.deepEqual([lastTransition?.cause, lastTransition?.lostBytes], ['Requested', 0]);
});

test('what an old primary lost is not counted anew by a promotion of later days, where a backup of the record is put back (seed 10193)', async () => {
  const group = await settledGroup(['a', 'b']);
  const { world } = group;
  const [a, b] = [world.get('a'), world.get('b')];
  a.snapshot = a.data;
  for (let write = 0; write < 5; write += 1) world.write();
  world.advance(10);
  endProcess(a, 'crashed', world.now);
  startProcess(a, world.now);
  group.restart();
  assert.ok(await group.settle());
  const backup = group.status;
  assert.deepEqual([backup.currentPrimary, backup.lastTransition?.kind], ['b', 'Failover']);
  group.edit({ primary: 'b' });
  assert.ok(await group.settle());
  group.edit({ primary: 'a' });
  assert.ok(await group.settle());
  assert.equal(group.status.currentPrimary, 'a');
  world.write();
  world.advance(10);
  world.promote(b);
  group.status = backup;
  group.restart();
  await group.pass();
  // The outage goes on, since the programs do not run on b.
  assert.deepEqual(
    { ...group.status.lastTransition, outage: undefined },
    { ...backup.lastTransition, outage: undefined },
  );
});

test('a probe of a process that came back empty does not shorten the bound on what the one before it wrote', async () => {
  const group = await settledGroup(['a', 'b']);
  await runWithWrites(group, 3_000);
  const situation = await group.situation();
  const { status, memory, now } = situation;
  const recorded = status.primaryLastSeen ?? assert.fail('no position on record');
  const ago = (ms: number): string => new Date(now - ms).toISOString();
  const emptied = { replicationId: 'emptied', offset: 0, keys: 0, idleFrom: 0, time: ago(20_000) };
  const facts = derive({
    ...situation,
    status: { ...status, primaryLastSeen: { ...recorded, idleFrom: undefined, time: ago(120_000) } },
    memory: { ...memory, nodes: {} },
  });
  const lost = { kind: 'Failover', from: 'a', to: 'b', how: 'promote', cause: 'PrimaryRestartedStale' };
  assert.equal(Math.floor(unreplicatedSeconds(facts, lost as Change, emptied) ?? 0), 120);
});

test('the time for which a primary was down or empty in a pause does not count as lost writes', async () => {
  const group = await settledGroup(['a', 'b']);
  const { world } = group;
  await runWithWrites(group, 3_000);
  group.edit({ paused: true });
  await runWithWrites(group, 2_000);
  endProcess(world.get('a'), 'crashed', world.now);
  await runLoop(group, 10);
  startProcess(world.get('a'), world.now);
  await runLoop(group, 10);
  assert.equal(world.writesOn('a').length, 0);
  group.edit({ paused: false });
  assert.ok(await group.settle());
  const { to, unreplicatedSeconds: seconds = Infinity } = group.status.lastTransition ?? {};
  assert.deepEqual([to, seconds <= 2], ['b', true], `up to ${seconds} s`);
});
