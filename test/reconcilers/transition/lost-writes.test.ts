import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LastSeen, Transition, TransitionRecord } from '../../../crd/status.ts';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import type { PrimaryView } from '../../../reconcilers/facts/observation.ts';
import type { Reason } from '../../../reconcilers/reasons.ts';
import { unreplicatedSeconds } from '../../../reconcilers/transition/loss-bound.ts';
import { countedLosses, recountLosses } from '../../../reconcilers/transition/lost-writes.ts';
import { lossByRestart } from '../../../reconcilers/transition/restart-loss.ts';
import { plainUnit } from '../../support/node/plain-unit.ts';
import type { GroupOptions } from '../group-of.ts';
import {
  ago,
  crashed,
  groupOf,
  machine,
  openSwitchover,
  primaryView,
  replicaOf,
  unreachableFor,
} from '../group-of.ts';

const endedAgo = (seconds: number) => ({
  ...crashed,
  host: machine('stopped', {
    redisUnit: { ...plainUnit('redis-server.service', 'failed'), endedSeconds: seconds },
  }),
});
const linkDown = { redis: replicaOf('ct100', { link: 'down', linkDownSeconds: 10 }) };
const quietLink = { redis: replicaOf('ct100', { lastIoSeconds: 4 }) };

/** A failover from ct100 to ct101 is about to begin. Without a probe of ct100, a second of lag is added. */
const unheard: readonly (readonly [string, Reason, GroupOptions['nodes'], number | undefined])[] = [
  [
    'ct100 was stopped cleanly while ct101 heard it',
    'PrimaryStopped',
    { ct100: endedAgo(9), ct101: linkDown },
    0,
  ],
  [
    'ct100 was killed a second after ct101 had lost its link',
    'PrimaryProcessDead',
    { ct100: endedAgo(9), ct101: linkDown },
    2,
  ],
  [
    'ct100 is silent, and ct101 last heard it 4 s ago',
    'PrimaryHostDown',
    { ct100: unreachableFor(5), ct101: quietLink },
    5,
  ],
  [
    'nobody knows when ct101 last heard ct100',
    'PrimaryHostDown',
    { ct100: unreachableFor(5), ct101: { redis: replicaOf('ct102', { replicationId: 'id-9' }) } },
    undefined,
  ],
  ['ct100 answers, so it can be asked itself', 'PrimaryRestartedStale', {}, undefined],
];

for (const [what, cause, nodes = {}, seconds] of unheard)
  test(`the record says ${seconds === undefined ? 'nothing' : `${seconds} s`} of unreplicated writes when ${what}`, () => {
    const change = { kind: 'Failover', from: 'ct100', to: 'ct101', cause, how: 'promote' } as const;
    assert.equal(unreplicatedSeconds(groupOf({ nodes }), change, undefined), seconds);
    assert.equal(
      unreplicatedSeconds(groupOf({ nodes }), { ...change, kind: 'Switchover' }, undefined),
      undefined,
    );
  });

/** ct101 got ct100's history up to 5000, and has written its own since. */
const promoted = {
  redis: primaryView({
    replicationId: 'id-2',
    offset: 8_000,
    previousReplicationId: 'id-1',
    previousEndOffset: 5_001,
  }),
};
const seenAt = (offset: number, change: Partial<LastSeen> = {}): LastSeen => ({
  replicationId: 'id-1',
  offset,
  time: ago(2),
  ...change,
});
const failover = (change: Partial<Transition>) =>
  openSwitchover({ kind: 'Failover', cause: 'PrimaryProcessDead', ...change });

/** The losses of a change to ct101 that is over: bytes, and whether that is exact. */
const counts: readonly (readonly [string, Partial<Transition>, number | undefined, boolean | undefined])[] = [
  ['it was a switchover', { kind: 'Switchover', cause: 'Requested' }, 0, true],
  [
    'ct101 restarted right after a switchover, without the last 500 bytes that it got',
    { kind: 'Switchover', cause: 'Requested', lastSeen: seenAt(5_500) },
    500,
    false,
  ],
  [
    'ct100 had 1000 bytes more before it came back with older data, which ct101 copied before its promotion (seed 350620)',
    { cause: 'PrimaryRestartedStale', lastSeen: { ...seenAt(6_000), replicationId: 'id-0' } },
    1_000,
    false,
  ],
  ['ct100 was last seen with just what ct101 got', { lastSeen: seenAt(5_000) }, 0, false],
  ['ct100 was last seen with 500 bytes more', { lastSeen: seenAt(5_500) }, 500, false],
  [
    'it wrote 100 bytes a second, too, and 4 s are in doubt',
    { lastSeen: seenAt(5_500, { bytesPerSecond: 100 }), unreplicatedSeconds: 4 },
    500,
    false,
  ],
  [
    'ct100 came back meanwhile and was counted exactly',
    { lastSeen: seenAt(5_500), lostBytes: 700, lostBytesExact: true },
    700,
    true,
  ],
  [
    'ct100 came back meanwhile, and the estimate then was greater',
    { lastSeen: seenAt(5_500), lostBytes: 700 },
    700,
    false,
  ],
  [
    'nothing relates their histories',
    { lastSeen: seenAt(5_500, { replicationId: 'id-9' }) },
    undefined,
    undefined,
  ],
  ['nobody here ever saw ct100: any figure would be made up', {}, undefined, undefined],
];

for (const [what, change, bytes, isExact] of counts)
  test(`${bytes ?? 'an unknown number of'} bytes are recorded as lost when ${what}`, () => {
    const { transition } = failover(change);
    assert.ok(transition !== undefined);
    const nodes = { ct100: unreachableFor(5), ct101: promoted };
    const ledger = [
      { replicationId: 'id-1', node: 'ct100', parent: { replicationId: 'id-0', offset: 5_000 } },
    ];
    const found = countedLosses(groupOf({ nodes, ledger, status: { epoch: 4, transition } }), transition);
    assert.deepEqual([found.lostBytes, found.lostBytesExact], [bytes, isExact]);
  });

const record: TransitionRecord = {
  kind: 'Failover',
  from: 'ct100',
  to: 'ct101',
  epoch: 4,
  cause: 'PrimaryProcessDead',
  startTime: ago(60),
  completionTime: ago(50),
  lastSeen: seenAt(5_500),
  lostBytes: 500,
  lostBytesExact: false,
};
const isOver = (change: Partial<TransitionRecord> = {}) => ({
  epoch: 4,
  currentPrimary: 'ct101',
  lastTransition: { ...record, ...change },
  history: [{ ...record, ...change }],
});
const back = (change: Partial<PrimaryView>) => ({ redis: primaryView(change) });

/** After a failover that counted 500 lost bytes, ct100 is probed again. */
const recounts: readonly (readonly [string, GroupOptions, number, boolean])[] = [
  ['ct100 is still away', { nodes: { ct100: crashed } }, 500, false],
  [
    'the same process of ct100 is back, with 900 bytes more than ct101 got',
    { nodes: { ct100: back({ offset: 5_900 }) } },
    900,
    true,
  ],
  [
    '900 had been estimated, and the same process of ct100 is back with 500',
    { nodes: { ct100: back({ offset: 5_500 }) }, status: isOver({ lostBytes: 900 }) },
    500,
    true,
  ],
  [
    'ct100 follows ct101 already, and shows only its data',
    { nodes: { ct100: { redis: replicaOf('ct101', { replicationId: 'id-2' }) } } },
    500,
    false,
  ],
  [
    'ct100 has rejoined, and crashed later',
    { nodes: { ct100: { ...back({ offset: 5_900 }), recorded: { inSync: false } } } },
    500,
    false,
  ],
  [
    'another change of primary has begun an epoch since',
    { nodes: { ct100: back({ offset: 5_900 }) }, status: { ...isOver(), epoch: 5 } },
    500,
    false,
  ],
  [
    'it was a switchover',
    { nodes: { ct100: back({ offset: 5_900 }) }, status: isOver({ kind: 'Switchover' }) },
    500,
    false,
  ],
];

for (const [what, options, bytes, isExact] of recounts)
  test(`the record says ${bytes} lost bytes${isExact ? ' exactly' : ''} when ${what}`, () => {
    const group = groupOf({ status: isOver(), ...options, nodes: { ct101: promoted, ...options.nodes } });
    const { lastTransition, history } = recountLosses(group);
    assert.deepEqual([lastTransition?.lostBytes, lastTransition?.lostBytesExact], [bytes, isExact]);
    assert.deepEqual(history?.[0], lastTransition);
  });

test('an old primary that is back before the failover is over is counted at once', () => {
  const nodes = { ct100: back({ offset: 5_900 }), ct101: promoted };
  const { transition } = recountLosses(groupOf({ nodes, status: failover({ lastSeen: seenAt(5_500) }) }));
  assert.deepEqual([transition?.lostBytes, transition?.lostBytesExact], [900, true]);
});

test('the record names the copy that was made of the lost data', () => {
  const copy = { path: '/copies/4', bytes: 99, epoch: 4, replicationId: 'id-1', offset: 5_900 };
  const ct100 = {
    redis: primaryView({ offset: 5_900 }),
    host: machine('stopped', { copies: [copy] }),
    memory: { closed: { runId: 'run', ids: ['id-1'], offset: 5_900, at: 0 } },
  };
  const { lastTransition } = recountLosses(groupOf({ status: isOver(), nodes: { ct100, ct101: promoted } }));
  assert.deepEqual([lastTransition?.preserved, lastTransition?.preservedBytes], ['ct100:/copies/4', 99]);
});

test('a snapshot that the old primary leaves after it has rejoined does not belong to the failover', () => {
  const copy = { path: '/copies/later', bytes: 99, epoch: 4, replicationId: 'id-9', offset: 1 };
  const ct100 = {
    redis: replicaOf('ct101', { replicationId: 'id-9', offset: 1, link: 'down' }),
    host: machine('stopped', { copies: [copy] }),
    recorded: { inSync: false },
  };
  const status = isOver({ preserved: 'ct100:/copies/4' });
  const { lastTransition } = recountLosses(groupOf({ status, nodes: { ct100, ct101: promoted } }));
  assert.equal(lastTransition?.preserved, 'ct100:/copies/4');
});

test('an old primary that no probe saw, and that restarts as a replica, has its loss counted once (seed 57)', () => {
  const onDisk = { replicationId: 'id-3', offset: 5_600 };
  const parent = { replicationId: 'id-1', offset: 5_000 };
  const ledger = [{ replicationId: 'id-3', node: 'ct101', parent, lastOnReplica: seenAt(5_600, onDisk) }];
  const nodes = { ct100: { redis: replicaOf('ct101', { ...onDisk, link: 'down' }) }, ct101: promoted };
  const lastSeen = seenAt(5_000);
  const open = { ...failover({ lastSeen }), currentPrimary: 'ct101' };
  for (const status of [open, { ...isOver({ lastSeen, lostBytes: 0 }), primaryReplicationId: 'id-2' }]) {
    const group = groupOf({ nodes, ledger, status });
    const { lastTransition, transition } = recountLosses(group);
    assert.equal((transition ?? lastTransition)?.lostBytes, 600);
    assert.equal(lossByRestart(group, nodeOf(group, 'ct101')), undefined);
  }
});
