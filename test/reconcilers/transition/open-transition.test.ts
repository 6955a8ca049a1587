import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Transition } from '../../../crd/status.ts';
import type { Change } from '../../../reconcilers/transition/change.ts';
import { isUnderWay, openTransition } from '../../../reconcilers/transition/open-transition.ts';
import { endProcess } from '../../support/node/server.ts';
import { settledGroup } from '../../support/world/sim-steps.ts';
import {
  ago,
  crashed,
  type GroupOptions,
  groupOf,
  machine,
  openSwitchover,
  replicaOf,
  unreachableFor,
} from '../group-of.ts';

const switchover: Change = {
  kind: 'Switchover',
  from: 'ct100',
  to: 'ct101',
  cause: 'Requested',
  how: 'handOver',
};
const failover: Change = { ...switchover, kind: 'Failover', cause: 'PrimaryProcessDead', how: 'promote' };
const seenEpoch = { ct101: { host: machine('stopped', { epoch: 7 }) } };
const status = openSwitchover();

/** Whether a change that is due now is on record already. If not, it is recorded under a new epoch first. */
const cases: readonly (readonly [string, Change, GroupOptions, boolean])[] = [
  ['this process began it', switchover, { status, progress: {} }, true],
  ['nothing is on record', switchover, {}, false],
  ['another process began it', switchover, { status }, false],
  ['the change on record leads elsewhere', { ...switchover, to: 'ct102' }, { status, progress: {} }, false],
  ['the switchover on record has become a failover', failover, { status, progress: {} }, false],
  [
    'a node has seen a newer epoch, and would refuse it',
    switchover,
    { status, progress: {}, nodes: seenEpoch },
    false,
  ],
  [
    'a person has allowed it in this epoch',
    switchover,
    { status, progress: {}, overrides: { acceptDataOf: { node: 'ct101', epoch: 4 } } },
    false,
  ],
];

for (const [what, change, options, expected] of cases)
  test(`the change ${expected ? 'goes on under its record' : 'is recorded first'} when ${what}`, () =>
    assert.equal(isUnderWay(groupOf(options), change), expected));

const opened = (change: Change, options: GroupOptions): Transition =>
  openTransition(groupOf(options), change, 'Fence');

test('a new change gets an epoch above all that any node has seen', () => {
  const epochs = ({ epoch, fromEpoch }: Transition) => [fromEpoch, epoch];
  assert.deepEqual(epochs(opened(switchover, {})), [3, 4]);
  assert.deepEqual(epochs(opened(switchover, { nodes: seenEpoch })), [3, 8]);
});

test('a change that is taken over keeps its beginning, so that answers to it still count', () => {
  const { epoch, fromEpoch, startTime, cause } = opened(switchover, { status });
  assert.deepEqual([epoch, fromEpoch, startTime, cause], [5, 3, ago(2), 'Requested']);
});

test('a switchover that becomes a failover is a new decision, with its own cause and time', () => {
  const { kind, startTime, cause } = opened(failover, { status, nodes: { ct100: crashed } });
  assert.deepEqual([kind, startTime, cause], ['Failover', ago(0), 'PrimaryProcessDead']);
});

const lastSeen = { replicationId: 'id-1', offset: 5_000, time: ago(1) };

test('the old primary goes on record as it was last seen: losses are counted from that', () => {
  const nodes = { ct100: { ...crashed, memory: { lastSeen } } };
  assert.deepEqual(opened(failover, { nodes }).lastSeen, lastSeen);
});

test('a person who accepts unrelated data gives up all that the old primary had', () => {
  const nodes = { ct100: { ...crashed, memory: { lastSeen: { ...lastSeen, replicationId: 'id-9' } } } };
  const loss = (epoch: number) =>
    opened(failover, { nodes, overrides: { acceptDataOf: { node: 'ct101', epoch } } }).lostBytes;
  assert.deepEqual([loss(3), loss(2)], [5_000, undefined]);
});

test('a controller that never saw the old primary counts what its record has and the new one lacks (seed 170602)', () => {
  const loss = (offset: number) => {
    const options = { currentPrimary: 'ct100', primaryReplicationId: 'id-1', primaryLastSeen: lastSeen };
    const nodes = { ct100: unreachableFor(30), ct101: { redis: replicaOf('ct100', { offset }) } };
    const { lostBytes, lostBytesExact } = opened(failover, { status: { epoch: 3, ...options }, nodes });
    return [lostBytes, lostBytesExact];
  };
  assert.deepEqual(loss(4_000), [1_000, false]);
  assert.deepEqual(loss(5_000), [undefined, undefined]);
});

test('a controller that finds a change which it did not begin announces a newer epoch, and looks again before it acts', async () => {
  const group = await settledGroup(['a', 'b']);
  group.edit({ primary: 'b' });
  // The record of the switchover is written, and the controller dies.
  group.meddling.killAfter = 1;
  assert.equal(await group.pass(), 'killed');
  const { epoch = 0, transition } = group.status;
  assert.equal(transition?.to, 'b');
  await group.pass();
  const kinds = group.events.flatMap((event) => (event.kind === 'acted' ? [event.action.kind] : []));
  assert.deepEqual(kinds, ['record']);
  assert.equal(group.status.epoch, epoch + 1);
  assert.equal(group.status.transition?.epoch, epoch + 1);
  assert.ok(await group.settle());
  assert.equal(group.status.currentPrimary, 'b');
});

test('a change that is open while the epoch rises is closed', async () => {
  const group = await settledGroup(['a', 'b']);
  group.edit({ primary: 'b' });
  assert.ok(await group.settle());
  const { epoch = 0 } = group.status;
  const open = {
    kind: 'Switchover',
    from: 'a',
    to: 'b',
    epoch,
    fromEpoch: epoch - 1,
    step: 'StartUnits',
  } as const;
  group.status = {
    ...group.status,
    epoch: epoch + 1,
    transition: { ...open, cause: 'Requested', startTime: new Date(group.world.now).toISOString() },
  };
  assert.ok(await group.settle(30));
  assert.equal(group.status.transition, undefined);
});

test('a switchover that Redis refuses for the epoch of a controller that is gone is carried out under a newer one', async () => {
  const group = await settledGroup(['a', 'b']);
  const newer = (group.status.epoch ?? 0) + 5;
  for (const redis of group.world.redis.values()) redis.claimed = newer;
  group.edit({ primary: 'b' });
  assert.ok(await group.settle());
  assert.equal(group.status.currentPrimary, 'b');
  assert.ok((group.status.epoch ?? 0) > newer);
});

test('a failover that Redis refuses for the epoch of a controller that is gone goes on under a newer one', async () => {
  const group = await settledGroup(['a', 'b']);
  const { epoch = 0 } = group.status;
  group.world.get('b').claimed = epoch + 5;
  endProcess(group.world.get('a'), 'crashed', group.world.now);
  // Node a stays down, so the group does not come to rest.
  await group.settle(30);
  assert.equal(group.status.currentPrimary, 'b');
  assert.equal(group.status.epoch, epoch + 6);
});

test('the loss of a demoted primary counts from where its history ends, not from its last probe', () => {
  const redis = replicaOf('ct102', { link: 'down', offset: 9_000 });
  const lastSeen = { replicationId: redis.replicationId, offset: 7_000, time: ago(1) };
  const group = groupOf({ nodes: { ct100: { redis, memory: { lastSeen } } } });
  const opened = openTransition(group, { ...failover, cause: 'PrimaryDemoted' }, 'Promote');
  assert.equal(opened.lastSeen?.offset, 9_000);
});
