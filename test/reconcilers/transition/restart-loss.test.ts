import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Status } from '../../../crd/status.ts';
import { nodeOf, withMemory } from '../../../reconcilers/facts/derive.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { noteProbe } from '../../../reconcilers/note-probe.ts';
import { eventsOf } from '../../../reconcilers/report/events.ts';
import { lossByRestart, lossFound } from '../../../reconcilers/transition/restart-loss.ts';
import { emptyData } from '../../support/node/history.ts';
import { endProcess, startProcess } from '../../support/node/server.ts';
import { removeGuards } from '../../support/node/sim-guard.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { settledGroup, startWithPreviousId } from '../../support/world/sim-steps.ts';
import { alone, seconds } from '../alone.ts';
import { ago, groupOf, openSwitchover, primaryView, replicaOf } from '../group-of.ts';

/** Everything loses its power after the primary a has written alone; what follows is the first probe of a new controller. */
async function powerCut(came: (group: SimGroup) => void): Promise<{ before: Status; group: SimGroup }> {
  const group = await alone();
  await seconds(group, 60, 10);
  endProcess(group.world.get('a'), 'crashed', group.world.now);
  group.restart();
  came(group);
  const before = group.status;
  await seconds(group, 3);
  return { before, group };
}

test('another node that is taken up as the primary after a power cut is recorded with what it lacks', async () => {
  const { before, group } = await powerCut(({ world }) => {
    // The old config files: a as a replica of b.
    world.get('a').savedRole = { role: 'replica', of: 'b' };
    world.get('b').savedRole = { role: 'primary', of: undefined };
    startProcess(world.get('a'), world.now);
    startProcess(world.get('b'), world.now);
  });
  const last = group.status.lastTransition;
  assert.deepEqual([last?.kind, last?.from, last?.to, last?.lostBytesExact], ['Adoption', 'a', 'b', false]);
  assert.ok((last?.lostBytes ?? 0) > 0);
  const reported = eventsOf(before, group.status, { wall: agreedWall }).find(
    ({ reason }) => reason === 'AdoptionCompleted',
  );
  assert.equal(reported?.severity, 'warning');
  assert.match(reported?.message ?? '', /lost \(at least [\d,]+ bytes of writes/);
});

test('a primary that restarts with an older copy, and nobody to make up for it, is told of once', async () => {
  const { before, group } = await powerCut(({ world }) => startProcess(world.get('a'), world.now));
  const last = group.status.lastTransition;
  assert.deepEqual([last?.cause, last?.to, last?.lostBytesExact], ['PrimaryRestartedStale', 'a', false]);
  assert.ok((last?.lostBytes ?? 0) > 0);
  assert.equal(
    eventsOf(before, group.status, { wall: agreedWall }).filter(({ message }) =>
      /at least [\d,]+ bytes of writes/i.test(message),
    ).length,
    1,
  );
  await seconds(group, 10, 1);
  assert.deepEqual(group.status.lastTransition, last);
});

test('a primary that comes back without most of its keys is told of by these: its bytes count from its first replica on', async () => {
  const { before, group } = await powerCut(({ world }) => {
    const a = world.get('a');
    a.snapshot = emptyData('empty');
    startProcess(a, world.now);
  });
  const { lostKeys } = group.status.lastTransition ?? {};
  assert.equal(lostKeys, before.primaryLastSeen?.keys);
  assert.ok(
    eventsOf(before, group.status, { wall: agreedWall }).some(({ message }) =>
      message.includes(`About ${lostKeys} keys lost`),
    ),
  );
});

test('a primary that comes back with all that it had, or with another history, is no loss', async () => {
  const whole = await powerCut(({ world }) => {
    const a = world.get('a');
    a.snapshot = a.data;
    startProcess(a, world.now);
  });
  assert.deepEqual(whole.group.status.lastTransition, whole.before.lastTransition);
  const nameless = await powerCut(({ world }) => {
    const a = world.get('a');
    a.snapshot = a.data;
    startProcess(a, world.now);
    a.former = undefined;
  });
  assert.deepEqual(nameless.group.status.lastTransition, nameless.before.lastTransition);
});

/** The primary a has written since its last snapshot, crashes, and is back before anybody reacts. */
async function quickStaleRestart(prepare: (group: SimGroup) => void = () => undefined): Promise<SimGroup> {
  const group = await settledGroup(['a', 'b']);
  const { world } = group;
  const a = world.get('a');
  a.snapshot = a.data;
  await seconds(group, 20, 10);
  prepare(group);
  endProcess(a, 'crashed', world.now);
  startProcess(a, world.now);
  return group;
}

test('a failover from a primary that came back with less tells the loss, also where it is dropped because the replica took that', async () => {
  const group = await quickStaleRestart();
  const { world, meddling } = group;
  removeGuards(world.redis.values());
  meddling.unknowns.push({ node: 'b', applied: false });
  await group.pass();
  assert.equal(group.status.transition?.cause, 'PrimaryRestartedStale');
  // The promotion did not arrive, and the full sync is faster than the second try.
  world.advance(1);
  world.advance(3_000);
  await seconds(group, 5);
  const { lastTransition: last, transition, currentPrimary } = group.status;
  assert.deepEqual([currentPrimary, transition], ['a', undefined]);
  assert.deepEqual([last?.cause, last?.to, last?.lostBytes], ['PrimaryRestartedStale', 'a', 2_000]);
});

test('a failover that another controller drops tells what its record knows of the primary before it lost its data (seed 3320)', async () => {
  const group = new SimGroup(['a', 'b']);
  const { world, meddling } = group;
  const a = world.get('a');
  a.appendOnly = true;
  assert.ok(await group.settle());
  await seconds(group, 20, 10);
  endProcess(a, 'crashed', world.now);
  a.snapshot = emptyData('a-empty');
  startProcess(a, world.now);
  meddling.unknowns.push({ node: 'b', applied: false });
  await group.pass();
  assert.equal(group.status.transition?.cause, 'PrimaryRestartedStale');
  removeGuards(world.redis.values());
  group.restart();
  world.advance(1);
  // By the next probe, a has nearly as much as before, and its replica has copied that.
  for (let write = 0; write < 180; write += 1) world.write();
  world.advance(3_000);
  await seconds(group, 5);
  const { lastTransition: last, currentPrimary } = group.status;
  assert.equal(currentPrimary, 'a');
  assert.deepEqual([last?.cause, last?.to, last?.lostBytes], ['PrimaryRestartedStale', 'a', 2_000]);
});

test('a primary that comes back with less while the change that made it one is still open is a loss, too', async () => {
  const group = await quickStaleRestart((before) => {
    const { status, world } = before;
    const epoch = status.epoch ?? 0;
    const startTime = new Date(world.now).toISOString();
    const change = {
      kind: 'Switchover',
      step: 'StartUnits',
      cause: 'Requested',
      from: 'b',
      to: 'a',
    } as const;
    before.status = { ...status, transition: { ...change, epoch, fromEpoch: epoch, startTime } };
  });
  const { world } = group;
  removeGuards(world.redis.values());
  // Its replica copies that before a controller probes.
  world.advance(1);
  world.advance(3_000);
  await seconds(group, 5);
  assert.equal(group.status.transition, undefined);
  assert.ok(group.status.history?.some(({ to, lostBytes = 0 }) => to === 'a' && lostBytes > 0));
});

test('a controller without a record keeps the writes that only the replica of a restarted primary still has', async () => {
  const group = await settledGroup(['a', 'b']);
  const [a, b] = [group.world.get('a'), group.world.get('b')];
  a.snapshot = a.data;
  for (let write = 0; write < 5; write += 1) group.world.write();
  group.world.advance(10);
  endProcess(a, 'crashed', group.world.now);
  startProcess(a, group.world.now);
  assert.ok(b.data.offset > a.data.offset);
  group.status = {};
  group.restart();
  const written = group.world.writesOn('b');
  assert.ok(await group.settle());
  assert.deepEqual([written.length, group.world.writesOn(group.status.currentPrimary ?? '')], [5, written]);
});

/** The primary a starts again with its last snapshot, and its replica has not yet copied that. */
function restartStale({ world }: SimGroup): void {
  endProcess(world.get('a'), 'crashed', world.now);
  startProcess(world.get('a'), world.now);
}

test('a record that is older than the history of a primary tells what its replicas hold and it has lost (seed 1025)', async () => {
  const group = await settledGroup(['a', 'b']);
  const { world } = group;
  const backup = { ...group.status, primaryReplicationId: 'long-ago', primaryLastSeen: undefined };
  world.get('a').snapshot = world.get('a').data;
  for (let write = 0; write < 5; write += 1) world.write();
  world.advance(10);
  restartStale(group);
  const { primaryLastSeen: _none, ...status } = backup;
  group.status = status;
  group.restart();
  await group.pass();
  assert.equal(group.status.lastTransition?.lostBytes, 50);
});

test('a primary whose snapshot is older than the history on record has lost all of that history (seed 2055)', async () => {
  const group = await alone();
  const a = group.world.get('a');
  await seconds(group, 100, 10);
  a.snapshot = a.data;
  await seconds(group, 60, 10);
  restartStale(group);
  // b led between that snapshot and the last time that a was promoted.
  a.former &&= { ...a.former, id: 'before-b-led' };
  group.restart();
  await seconds(group, 3);
  const { lastTransition: last } = group.status;
  assert.deepEqual([last?.cause, last?.to, last?.lostBytesExact], ['PrimaryRestartedStale', 'a', false]);
  assert.ok((last?.lostBytes ?? 0) > 0);
});

test('a primary that restarts twice while the store takes no records has lost what it wrote in between (seed 3007)', async () => {
  const group = await alone();
  const { world } = group;
  const a = world.get('a');
  group.storeFails = true;
  endProcess(a, 'stopped', world.now);
  startProcess(a, world.now);
  await seconds(group, 5, 10);
  restartStale(group);
  await seconds(group, 5);
  group.storeFails = false;
  await seconds(group, 5);
  const { lastTransition: last } = group.status;
  assert.deepEqual([last?.cause, last?.to, last?.lostBytes], ['PrimaryRestartedStale', 'a', 500]);
});

test('what a controller saw only replicas hold, and their primary came back without, is a loss once they copied that (seeds 3108 and 3176)', async () => {
  const group = new SimGroup(['a', 'b']);
  const { world } = group;
  removeGuards(world.redis.values());
  assert.ok(await group.settle());
  const a = world.get('a');
  a.snapshot = a.data;
  for (let write = 0; write < 5; write += 1) world.write();
  world.advance(10);
  endProcess(a, 'crashed', world.now);
  group.restart();
  group.edit({ paused: true });
  await group.pass();
  startProcess(a, world.now);
  // The full sync is faster than the next probe.
  world.advance(1);
  world.advance(3_000);
  group.edit({ paused: false });
  await seconds(group, 3);
  assert.equal(group.status.currentPrimary, 'a');
  assert.equal(group.status.lastTransition?.lostBytes, 50);
});

/** The primary restarts without five writes that no controller saw. Only its replica has them, and stays down. */
async function loseWritesUnseen(group: SimGroup, roles: { primary: string; replica: string }): Promise<void> {
  const { world } = group;
  const primary = world.get(roles.primary);
  primary.snapshot = primary.data;
  for (let write = 0; write < 5; write += 1) world.write();
  world.advance(10);
  endProcess(world.get(roles.replica), 'stopped', world.now);
  endProcess(primary, 'crashed', world.now);
  group.restart();
  startProcess(primary, world.now);
  await seconds(group, 5, 1);
}

test('what a primary lost by a restart while its replica was down is told when that is back with it (seed 3171)', async () => {
  const group = await settledGroup(['a', 'b']);
  const { world } = group;
  const b = world.get('b');
  await loseWritesUnseen(group, { primary: 'a', replica: 'b' });
  assert.equal(group.status.lastTransition?.lostBytes, undefined);
  startProcess(b, world.now);
  await seconds(group, 5);
  const { lastTransition: last, history } = group.status;
  assert.deepEqual([last?.cause, last?.to, last?.lostBytes], ['PrimaryRestartedStale', 'a', 50]);
  assert.equal(history?.filter(({ lostBytes = 0 }) => lostBytes > 0).length, 1);
});

test('also after a failover, whose own loss has been counted (seed 80028)', async () => {
  const group = await settledGroup(['a', 'b']);
  const { world } = group;
  const a = world.get('a');
  endProcess(a, 'crashed', world.now);
  await seconds(group, 5);
  startProcess(a, world.now);
  await seconds(group, 10);
  assert.deepEqual([group.status.currentPrimary, a.of, group.status.transition], ['b', 'b', undefined]);
  await loseWritesUnseen(group, { primary: 'b', replica: 'a' });
  startProcess(a, world.now);
  await seconds(group, 5);
  const { lastTransition: last } = group.status;
  assert.deepEqual([last?.cause, last?.to, last?.lostBytes], ['PrimaryRestartedStale', 'b', 50]);
});

test('what a primary lost while nobody looked is told when its replica is back, also after another restart (seed 30006)', async () => {
  const group = await settledGroup(['a', 'b']);
  const { world } = group;
  const [a, b] = [world.get('a'), world.get('b')];
  await loseWritesUnseen(group, { primary: 'a', replica: 'b' });
  endProcess(a, 'stopped', world.now);
  startProcess(a, world.now);
  await seconds(group, 5, 1);
  startProcess(b, world.now);
  await seconds(group, 5);
  const { lastTransition: last } = group.status;
  assert.deepEqual([last?.cause, last?.to, last?.lostBytes], ['PrimaryRestartedStale', 'a', 50]);
});

test('what a new primary took before it died and the old one led again is told when it is back as its replica', async () => {
  const group = await settledGroup(['a', 'b']);
  const { world, meddling } = group;
  const [a, b] = [world.get('a'), world.get('b')];
  world.write();
  world.advance(10);
  endProcess(a, 'crashed', world.now);
  a.snapshot = a.data;
  // b is promoted, accepts writes while the programs start, and dies before its new role is in its config file.
  meddling.between = (command, node) => {
    if (command !== 'persist' || node !== 'b' || b.role !== 'primary') return;
    for (let write = 0; write < 5; write += 1) world.write();
    endProcess(b, 'stopped', world.now);
    meddling.between = () => undefined;
  };
  for (let pass = 0; pass < 100 && b.process === 'running'; pass += 1) {
    await group.pass();
    world.advance(100);
  }
  group.restart();
  if (a.process !== 'running') startProcess(a, world.now);
  await seconds(group, 35);
  assert.equal(group.status.currentPrimary, 'a');
  startWithPreviousId(b, world.now);
  await seconds(group, 5);
  assert.equal(b.of, 'a');
  const { lastTransition: last } = group.status;
  assert.deepEqual([last?.cause, last?.to, last?.lostBytes], ['PrimaryRestartedStale', 'a', 50]);
});

test('nothing is lost when the primary comes back empty from a power cut, and its replica has everything in its append-only file', async () => {
  const group = new SimGroup(['a', 'b']);
  const { world } = group;
  const [a, b] = [world.get('a'), world.get('b')];
  for (const node of [a, b]) node.appendOnly = true;
  assert.ok(await group.settle());
  for (let write = 0; write < 50; write += 1) world.write();
  world.advance(10);
  // The site loses its power, and the controller with it: a comes back empty, b with all that it had.
  for (const node of [a, b]) endProcess(node, 'crashed', world.now);
  a.snapshot = emptyData('a-empty');
  group.restart();
  for (const node of [a, b]) startProcess(node, world.now);
  await seconds(group, 5);
  const { lastTransition: last } = group.status;
  assert.deepEqual([last?.cause, last?.to, last?.lostBytes], ['PrimaryRestartedStale', 'b', 0]);
  assert.deepEqual([world.writesIn(a.data).length, world.writesIn(b.data).length], [50, 50]);
});

test('what a node took that was promoted, and died before the old primary led again, is told when it is back (seed 120328)', () => {
  const lossWith = (offset: number) => {
    const open = groupOf({
      status: openSwitchover({ kind: 'Failover', cause: 'PrimaryProcessDead' }),
      nodes: {
        ct100: {
          redis: primaryView({
            replicationId: 'id-2',
            previousReplicationId: 'id-1',
            previousEndOffset: 5_001,
          }),
        },
        ct101: { redis: replicaOf('ct100', { replicationId: 'own', offset, link: 'down' }) },
      },
      progress: { promotedAs: 'own' },
      ledger: [{ replicationId: 'own', node: 'ct101', parent: { replicationId: 'id-1', offset: 5_000 } }],
    });
    const { transition, ...status } = open.status;
    return lossByRestart({ ...open, status }, nodeOf(open, 'ct100'), transition)?.lostBytes;
  };
  assert.deepEqual([lossWith(5_000), lossWith(5_560)], [undefined, 560]);
});

test('a primary that comes back with less in the middle of a switchover away from it is a loss that the switchover itself does not report (seed 190190)', () => {
  const lossDuring = (kind: 'Switchover' | 'Failover') => {
    const seen = { replicationId: 'id-1', offset: 9_000, keys: 10, time: ago(9) };
    const redis = primaryView({
      replicationId: 'id-2',
      previousReplicationId: 'id-1',
      previousEndOffset: 5_001,
    });
    const status = {
      ...openSwitchover({ kind }),
      currentPrimary: 'ct100',
      primaryReplicationId: 'id-1',
      primaryLastSeen: seen,
    };
    const group = groupOf({ status, nodes: { ct100: { redis } } });
    return lossByRestart(group, nodeOf(group, 'ct100'))?.lostBytes;
  };
  assert.equal(lossDuring('Switchover'), 4_000);
  // A failover counts it itself.
  assert.equal(lossDuring('Failover'), undefined);
});

test('what a primary came back without is told when it leads again, though it wrote and restarted since (seed 330421)', () => {
  const emptiedAfter = { replicationId: 'id-1', offset: 9_000, keys: 10, aofBytes: 9_500, time: ago(900) };
  const lossOf = (primaryReplicationId: string) => {
    const emptied = { redis: primaryView({ replicationId: 'id-2', offset: 0, keys: 0, aofBytes: 0 }) };
    const { ledger = [] } = groupOf({ nodes: { ct100: { ...emptied, restartedFrom: emptiedAfter } } }).memory;
    const group = groupOf({
      status: { primaryReplicationId, primaryLastSeen: emptiedAfter },
      ledger,
      nodes: {
        ct100: {
          redis: primaryView({ replicationId: 'id-3', keys: 40, aofBytes: 9_900 }),
          restartedFrom: { replicationId: 'id-2', offset: 9_900, keys: 40, aofBytes: 9_900, time: ago(1) },
        },
      },
    });
    return lossByRestart(group, nodeOf(group, 'ct100'))?.lostBytes;
  };
  // Once its current replication ID is on record, the loss has been reported.
  assert.deepEqual([lossOf('id-1'), lossOf('id-3')], [9_500, undefined]);
});

test('a primary that comes back empty while its replica is off has lost what was on record, though it has more keys by now (seed 330685)', () => {
  const lossOf = (syncedOffset?: number) => {
    const seen = { replicationId: 'id-1', offset: 200, keys: 200, time: ago(900) };
    const group = groupOf({
      status: { primaryLastSeen: syncedOffset === undefined ? seen : { ...seen, syncedOffset } },
      nodes: {
        ct100: { redis: primaryView({ replicationId: 'id-2', offset: 1_080, keys: 1_080 }) },
        ct101: { redis: { state: 'silent' }, recorded: { inSync: undefined } },
      },
    });
    const probed = withMemory(group, noteProbe(group));
    return lossByRestart(probed, nodeOf(probed, 'ct100'))?.lostBytes;
  };
  assert.deepEqual([lossOf(200), lossOf()], [200, undefined]);
});

test('keys that expired while a primary was restarted cleanly are no loss', async () => {
  const group = await settledGroup(['a', 'b']);
  await seconds(group, 60, 10);
  const { world } = group;
  const a = world.get('a');
  endProcess(a, 'stopped', world.now);
  // The same history up to the same offset, with fewer keys.
  a.expiredKeys = world.acknowledged.size * 0.8;
  startProcess(a, world.now);
  await seconds(group, 3);
  assert.deepEqual([group.status.currentPrimary, group.status.lastTransition], ['a', undefined]);
});

test('a primary that came back empty after its failover had begun has lost its data, also where the group was paused by then (seed 350385)', async () => {
  const group = await settledGroup(['a', 'b']);
  const { world, meddling } = group;
  const a = world.get('a');
  await seconds(group, 20, 10);
  endProcess(a, 'crashed', world.now);
  a.snapshot = emptyData('a-empty');
  world.advance(1_000);
  meddling.unknowns.push({ node: 'b', applied: false });
  await group.pass();
  assert.equal(group.status.transition?.cause, 'PrimaryProcessDead');
  group.restart();
  group.edit({ paused: true });
  startProcess(a, world.now);
  removeGuards(world.redis.values());
  // Its replica copies that before the next probe.
  world.advance(1);
  world.advance(3_000);
  await seconds(group, 3);
  group.edit({ paused: false });
  await seconds(group, 3);
  const { lastTransition: last, currentPrimary } = group.status;
  assert.equal(currentPrimary, 'a');
  assert.deepEqual([last?.cause, last?.to, last?.lostBytes], ['PrimaryRestartedStale', 'a', 2_000]);
});

test('what a primary came back without is told by what its replica held, where the record has no sight of it (seed 350620)', async () => {
  const group = await settledGroup(['a', 'b']);
  const { world, meddling } = group;
  const a = world.get('a');
  // Nothing was worth a record since then.
  const recorded = group.status;
  assert.equal(recorded.primaryLastSeen?.offset, 0);
  for (let write = 0; write < 20; write += 1) world.write();
  world.advance(1_000);
  endProcess(a, 'crashed', world.now);
  a.snapshot = emptyData('a-empty');
  startProcess(a, world.now);
  group.restart();
  meddling.unknowns.push({ node: 'b', applied: false });
  await group.pass();
  assert.equal(group.status.transition?.cause, 'PrimaryRestartedStale');
  assert.equal(group.status.transition.lastSeen?.offset, 200);
});

test('another node that leads after a power cut lacks all that no replica of the old primary had (seeds 350998 and 351058)', () => {
  const lossOf = (syncedOffset?: number) => {
    const past = { previousReplicationId: 'id-0', previousEndOffset: 5_001 };
    const seen = { replicationId: 'id-1', offset: 8_000, keys: 8_000, ...past, time: ago(60) };
    const group = groupOf({
      status: {
        primaryReplicationId: 'id-1',
        primaryLastSeen: syncedOffset === undefined ? seen : { ...seen, syncedOffset },
      },
      // It started from its append-only file, which names no history.
      nodes: { ct101: { redis: primaryView({ replicationId: 'id-2', offset: 0, keys: 5_000 }) } },
    });
    return lossFound(group, nodeOf(group, 'ct101')).lostBytes;
  };
  assert.deepEqual([lossOf(), lossOf(7_000)], [3_000, 1_000]);
});

test('after a restart from an append-only file, the loss is what the file lacks, whatever the offset says', () => {
  const lossWith = (aofBytes: number) => {
    const seenBefore = { replicationId: 'id-1', offset: 5_000, keys: 10, aofBytes: 900, time: ago(1) };
    // It restarted as a replica, and was promoted again.
    const history = { replicationId: 'id-3', offset: 1, previousReplicationId: 'id-2', previousEndOffset: 2 };
    const redis = primaryView({ ...history, keys: 10, aofBytes });
    const group = groupOf({ nodes: { ct100: { redis, restartedFrom: seenBefore } } });
    return lossFound(group, nodeOf(group, 'ct100')).lostBytes;
  };
  assert.deepEqual([lossWith(900), lossWith(600)], [undefined, 300]);
});
