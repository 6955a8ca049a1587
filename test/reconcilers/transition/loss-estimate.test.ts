import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Transition } from '../../../crd/status.ts';
import { derive } from '../../../reconcilers/facts/derive.ts';
import { emptyMemory, type Memory, type Progress } from '../../../reconcilers/facts/memory.ts';
import type { PrimaryView } from '../../../reconcilers/facts/observation.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import { noLedger } from '../../../reconcilers/lineage/history.ts';
import type { Change } from '../../../reconcilers/transition/change.ts';
import {
  estimateLoss,
  lostBytes,
  recountLoss,
  returnedOf,
} from '../../../reconcilers/transition/loss-estimate.ts';
import { countedLosses } from '../../../reconcilers/transition/lost-writes.ts';
import { openTransition } from '../../../reconcilers/transition/open-transition.ts';
import { endProcess, startProcess } from '../../support/node/server.ts';
import { type SimGroup, simSpec } from '../../support/world/sim-group.ts';
import { settledGroup } from '../../support/world/sim-steps.ts';
import { groupOf, replicaOf } from '../group-of.ts';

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

/** The new primary has the old one's stream up to 10,000. */
const current = {
  replicationId: 'new',
  offset: 10_500,
  previousReplicationId: 'old',
  previousEndOffset: 10_001,
};

test('of a primary that died beside its replicas, a second at its pace may be lost', () => {
  assert.deepEqual(estimateLoss(noLedger, change('PrimaryProcessDead', 700, 10_000), current), {
    bytes: 1_000,
    exact: false,
  });
});

test('of a primary that was demoted by hand, what is lost shows in the history of the next one, or is assumed', () => {
  const open = change('PrimaryDemoted', 700, 10_000);
  assert.equal(estimateLoss(noLedger, open, current)?.bytes, 0);
  // Promoted by hand was a third node, which died at once (simulator, seed 710252).
  assert.equal(estimateLoss(noLedger, open, { ...current, previousReplicationId: 'third' })?.bytes, 1_000);
});

test('what it was seen to have alone comes on top of what it took unseen', () => {
  // Chaos, seed 7: cut off from its replica for 1.8 s, seen 0.75 s before it died.
  assert.equal(estimateLoss(noLedger, change('PrimaryProcessDead', 750, 11_050), current)?.bytes, 2_050);
});

test('a new primary that restarted with data from before the old one led lacks all that the old one wrote (seed 16)', () => {
  const open = change('PrimaryStopped', 3_000, 12_000);
  const lastSeen = { time: died, ...open.lastSeen, replicationId: 'last', offset: 12_000 };
  const past = { previousReplicationId: 'old', previousEndOffset: 10_001 };
  const lost = estimateLoss(noLedger, { ...open, lastSeen: { ...lastSeen, ...past } }, current);
  assert.equal(lost?.bytes, 2_000);
});

test('one that was not seen for long may have taken writes alone as long, until it refuses them', () => {
  assert.equal(estimateLoss(noLedger, change('PrimaryProcessDead', 2_500, 10_000), current)?.bytes, 2_500);
  assert.equal(estimateLoss(noLedger, change('PrimaryProcessDead', 60_000, 10_000), current)?.bytes, 4_000);
  assert.equal(estimateLoss(noLedger, change('PrimaryHung', 500, 10_000), current)?.bytes, 4_000);
});

test('one that did not refuse writes, or was not heard of for longer, may have taken them all the while', () => {
  const open = change('PrimaryHung', 60_000, 10_000);
  const { refusesAlone: _not, ...taking } = open.lastSeen ?? assert.fail('never seen');
  assert.equal(estimateLoss(noLedger, { ...open, lastSeen: taking }, current)?.bytes, 60_000);
  assert.equal(estimateLoss(noLedger, { ...open, unreplicatedSeconds: 3_600 }, current)?.bytes, 3_600_000);
  const stopped = change('PrimaryStopped', 500, 10_000);
  assert.equal(estimateLoss(noLedger, { ...stopped, unreplicatedSeconds: 0 }, current)?.bytes, 0);
  assert.equal(estimateLoss(noLedger, { ...stopped, unreplicatedSeconds: 20 }, current)?.bytes, 20_000);
});

test('a clean stop waits for the replicas, and of a primary never seen nothing is said', () => {
  assert.equal(estimateLoss(noLedger, change('PrimaryStopped', 500, 9_000), current)?.bytes, 0);
  const { lastSeen: _never, ...unseen } = change('PrimaryHung', 0, 0);
  assert.equal(estimateLoss(noLedger, unseen, current), undefined);
});

test('of a primary that had just taken over, the pace of the one before counts', async () => {
  const group = await settledGroup(['ct100', 'ct101'], 15);
  const situation = await group.situation();
  const before = { replicationId: 'before', offset: 0, at: 0, bytesPerSecond: 700 };
  const lastSeen = { replicationId: 'new', offset: 5, time: died };
  const memory: Memory = {
    ...situation.memory,
    nodes: { ct100: { pace: before }, ct101: { lastSeen } },
  };
  const lost = { kind: 'Failover', from: 'ct101', to: 'ct100', how: 'promote', cause: 'PrimaryProcessDead' };
  const opened = (of: Memory): number | undefined =>
    openTransition(derive({ ...situation, memory: of }), lost as Change, 'Promote').lastSeen?.bytesPerSecond;
  assert.equal(opened(memory), 700);
  const measured = { ...lastSeen, bytesPerSecond: 0 };
  assert.equal(opened({ ...memory, nodes: { ...memory.nodes, ct101: { lastSeen: measured } } }), 0);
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

test('of a primary that died before this process began, the pace of the change before is what its loss is estimated by', async () => {
  // Chaos, seed 24: a controller that was killed and started again found the primary dead, and counted nothing.
  const group = await writtenToAndMoved();
  const { world } = group;
  const pace = group.status.lastTransition?.lastSeen?.bytesPerSecond ?? 0;
  assert.ok(pace > 0);
  endProcess(world.get('ct101'), 'crashed', world.now);
  group.restart();
  for (let pass = 0; pass < 8; pass += 1) {
    await group.pass();
    world.advance(500);
  }
  const { lastTransition } = group.status;
  assert.equal(lastTransition?.kind, 'Failover');
  assert.ok((lastTransition.lostBytes ?? 0) >= pace, `counted ${lastTransition.lostBytes}`);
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

test('what a primary took after it came back comes on top of what it was lost with', () => {
  // Chaos, seed 103: it took writes for a second more until it was demoted.
  const last = change('PrimaryRestartedStale', 700, 10_000);
  const role = 'primary' as const;
  const life = { role, replicationId: 'next life', previousReplicationId: 'old', previousEndOffset: 9_501 };
  assert.deepEqual(recountLoss(noLedger, last, current, { ...life, offset: 9_900 }), {
    bytes: 1_400,
    exact: false,
  });
  assert.deepEqual(recountLoss(noLedger, last, current, { ...life, offset: 9_500 }), {
    bytes: 1_000,
    exact: false,
  });
  // One that came back with nothing began a history of its own: all of that is its own.
  const empty = { role, replicationId: 'fresh', offset: 300 };
  assert.deepEqual(recountLoss(noLedger, last, current, empty), { bytes: 1_300, exact: false });
  // The process that was lost, back from a hang, tells all of it itself.
  const same = { role, replicationId: 'old', offset: 10_070 };
  assert.deepEqual(recountLoss(noLedger, last, current, same), { bytes: 70, exact: true });
});

test('a machine that was rebooted in good order has lost nothing, once its Redis shows that it saved all of it', () => {
  const last = { ...change('PrimaryProcessDead', 700, 9_900), unreplicatedSeconds: 1 };
  const life = { replicationId: 'next life', previousReplicationId: 'old' };
  const whole = {
    ...life,
    previousEndOffset: current.previousEndOffset ?? 0,
    offset: current.previousEndOffset ?? 0,
  };
  for (const role of ['primary', 'replica'] as const)
    assert.equal(recountLoss(noLedger, last, current, { ...whole, role })?.replacesEstimate, true, role);
  const role = 'primary' as const;
  // Its last snapshot is older, or nobody heard it for a while before.
  assert.equal(
    recountLoss(noLedger, last, current, { ...whole, role, previousEndOffset: 9_001 })?.replacesEstimate,
    undefined,
  );
  const unheard = { ...last, unreplicatedSeconds: 9 };
  assert.equal(recountLoss(noLedger, unheard, current, { ...whole, role })?.replacesEstimate, undefined);
});

test('what a change has cost is told by what the new primary held when it was promoted, though it was restarted since', () => {
  // The model: a write was seen and lost, and the new primary's next life names a history that knows nothing of it.
  const open = { ...change('PrimaryHung', 500, 10_050), from: 'ct100', to: 'ct101' };
  const restarted = { replicationId: 'next life', offset: 10_000, previousReplicationId: 'new' };
  const observation = {
    nodes: [{ name: 'ct101', redis: { ...primaryView, ...restarted }, host: { state: 'silent' as const } }],
  };
  const progress: Progress = {
    epoch: 2,
    handedOver: false,
    persisted: [],
    decidedAt: 0,
    unknowns: 0,
    promotedWith: { replicationId: 'old', offset: 10_000 },
  };
  const situation: Situation = {
    spec: simSpec(['ct100', 'ct101']),
    generation: 1,
    overrides: {},
    status: { epoch: 2, transition: open },
    observation,
    memory: { ...emptyMemory, progress },
    now: Date.parse(died),
  };
  assert.equal(countedLosses(derive(situation), open).lostBytes, 4_050);
});

const primaryView: PrimaryView = {
  state: 'answers',
  role: 'primary',
  runId: 'run',
  replicationId: 'new',
  offset: 0,
  keys: 1,
  usedMemoryBytes: 1,
  diskFailing: false,
  config: {},
  otherAgent: false,
  priority: 100,
  replicas: [],
};

test('an old primary that came back as a replica may be another process, however its history is called (seed 486)', () => {
  // Its snapshot keeps the replication id, and a replica goes on under it.
  const last = change('PrimaryProcessDead', 0, 10_080);
  const back = { role: 'replica' as const, replicationId: 'old', offset: 9_990 };
  assert.equal(recountLoss(noLedger, last, current, back)?.exact, false);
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

test('a primary that dies while it is idle has lost nothing, unless its replica got a later write or was cut off', () => {
  const time = '2026-01-01T00:00:00.000Z';
  const lastSeen = { replicationId: 'old', offset: 900, idleFrom: 900, bytesPerSecond: 500, time };
  const lost = (cause: string, received: number) =>
    estimateLoss(
      noLedger,
      { cause, startTime: time, lastSeen, unreplicatedSeconds: 1 },
      {
        replicationId: 'new',
        offset: received,
        previousReplicationId: 'old',
        previousEndOffset: received + 1,
      },
    )?.bytes;
  assert.deepEqual([lost('PrimaryProcessDead', 900), lost('PrimaryProcessDead', 914)], [0, 0]);
  assert.deepEqual([lost('PrimaryProcessDead', 940), lost('PrimaryHostDown', 900)], [500, 2_000]);
});

test('the offset 1 of a demoted server without replication state is no lost byte', () => {
  const redis = replicaOf('ct100', { replicationId: 'restarted', offset: 1, keys: 40, link: 'down' });
  const run = { runId: redis.runId, since: 0, keys: 40, startOffset: 0, written: { offset: 1, at: 0 } };
  const [, node] = groupOf({ nodes: { ct101: { redis, memory: { run } } } }).nodes;
  assert.equal(node && returnedOf(node)?.writtenBytes, 0);
});

test('an old primary that lived on tells exactly what was lost', () => {
  const lost = lostBytes(
    noLedger,
    { replicationId: 'old', offset: 900 },
    { replicationId: 'new', offset: 1200, previousReplicationId: 'old', previousEndOffset: 1001 },
    { replicationId: 'old', offset: 1300 },
  );
  assert.deepEqual(lost, { bytes: 300, exact: true });
});

test('of an old primary that died, what it was last seen with is a lower bound', () => {
  const lost = lostBytes(
    noLedger,
    { replicationId: 'old', offset: 1010 },
    { replicationId: 'new', offset: 1000, previousReplicationId: 'old', previousEndOffset: 1001 },
  );
  assert.deepEqual(lost, { bytes: 10, exact: false });
});

test('what its append-only file grew since it was last seen is counted, and a rewritten file is not', () => {
  const current = {
    replicationId: 'new',
    offset: 1000,
    previousReplicationId: 'old',
    previousEndOffset: 1001,
  };
  const returned = { replicationId: 'again', offset: 0 };
  const count = (aofBytes: number) =>
    lostBytes(noLedger, { replicationId: 'old', offset: 990, aofBytes: 500 }, current, {
      ...returned,
      aofBytes,
    }).bytes;
  assert.equal(count(700), 190);
  assert.equal(count(400), 0);
});
