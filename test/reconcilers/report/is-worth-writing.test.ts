import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Status } from '../../../crd/status.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import type { PrimaryVerdict } from '../../../reconcilers/primary/decide-primary.ts';
import { isMomentary, isWorthWriting } from '../../../reconcilers/report/is-worth-writing.ts';
import {
  crashed,
  type GroupOptions,
  groupOf,
  now,
  openSwitchover,
  replicaOf,
  unreachableFor,
} from '../group-of.ts';

const node = { name: 'a', role: 'primary', reachable: true, lagBytes: 1, usedMemoryBytes: 5 } as const;
const status: Status = { epoch: 2, currentPrimary: 'a', nodes: [{ ...node }], demoting: ['b', 'c'] };

test('values that change all the time are no difference, even if they appear or disappear', () => {
  const { lagBytes: _lag, ...quiet } = node;
  const moved: Status = { ...status, nodes: [{ ...quiet, usedMemoryBytes: 6, lastIoSecondsAgo: 1 }] };
  assert.equal(isWorthWriting(status, moved, agreedWall), false);
  assert.equal(isWorthWriting(moved, status, agreedWall), false);
});

test('another order of keys, or a key without a value, is no difference', () => {
  const { epoch, ...rest } = status;
  assert.equal(
    isWorthWriting(status, { ...rest, epoch, transition: undefined } as Status, agreedWall),
    false,
  );
  assert.equal(
    isWorthWriting({ ...rest, epoch, transition: undefined } as Status, status, agreedWall),
    false,
  );
});

test('every other change is a difference, in both directions', () => {
  const { currentPrimary: _current, ...without } = status;
  const others: Status[] = [
    { ...status, epoch: 3 },
    without,
    { ...status, nodes: [] },
    { ...status, nodes: [{ ...node, reachable: false }] },
    { ...status, demoting: ['c', 'b'] },
    { ...status, demoting: ['b'] },
  ];
  for (const other of others) {
    assert.equal(isWorthWriting(status, other, agreedWall), true, JSON.stringify(other));
    assert.equal(isWorthWriting(other, status, agreedWall), true, JSON.stringify(other));
  }
});

interface Pass extends GroupOptions {
  readonly verdict?: Partial<PrimaryVerdict>;
  readonly observedGeneration?: number;
}

const analysed = (verdict: 'wait' | 'dead') =>
  ({
    settled: false,
    analysis: { verdict, reason: 'PrimaryNotAnswering', message: '', fence: 'none' },
  }) as const;
const downFor = (ms: number) => ({ ct100: { memory: { redisDownSince: now - ms } } });
const lostSync = (seconds: number) => ({ memory: { lostSyncAt: now - seconds * 1000 } });
const stalled = (seconds: number) => ({ ct101: { ...unreachableFor(seconds), ...lostSync(seconds) } });
const change = {
  kind: 'Switchover',
  from: 'ct100',
  to: 'ct101',
  cause: 'Requested',
  how: 'handOver',
} as const;

/** Whether what this probe shows is written to status at once, or only when it lasts. */
const cases: readonly (readonly [string, Pass, 'at once' | 'when it lasts'])[] = [
  ['all is well', {}, 'at once'],
  [
    'the primary has not answered for 200 ms',
    { verdict: analysed('wait'), nodes: downFor(200) },
    'when it lasts',
  ],
  ['the primary has not answered for 300 ms', { verdict: analysed('wait'), nodes: downFor(300) }, 'at once'],
  ['the primary is proved dead after 200 ms', { verdict: analysed('dead'), nodes: downFor(200) }, 'at once'],
  ['the standby has been silent for 2 s', { nodes: stalled(2) }, 'when it lasts'],
  ['the standby has been silent for 3 s', { nodes: stalled(3) }, 'at once'],
  [
    'the standby answers, and has been behind for 2 s',
    { nodes: { ct101: { redis: replicaOf('ct100', { link: 'syncing' }), ...lostSync(2) } } },
    'when it lasts',
  ],
  ['the standby’s process has ended', { nodes: { ct101: { ...crashed, ...lostSync(2) } } }, 'at once'],
  [
    'the standby was not in sync on record either',
    { nodes: { ct101: { ...stalled(2).ct101, recorded: { inSync: false } } } },
    'at once',
  ],
  ['the standby stalls, and the spec was edited', { nodes: stalled(2), observedGeneration: 0 }, 'at once'],
  ['the standby stalls, and a switchover is due', { nodes: stalled(2), verdict: { change } }, 'at once'],
  [
    'the standby stalls while a switchover is open',
    { nodes: stalled(2), status: openSwitchover() },
    'at once',
  ],
  [
    'the standby stalls, and another node is primary than before',
    { nodes: stalled(2), verdict: { current: 'ct102' } },
    'at once',
  ],
];

for (const [what, { verdict, observedGeneration = 1, ...options }, expected] of cases)
  test(`status is written ${expected} when ${what}`, () => {
    const group = groupOf(options);
    const decided = { current: 'ct100', settled: true, ...verdict };
    const found = isMomentary({ ...group.status, observedGeneration }, group, decided);
    assert.equal(found ? 'when it lasts' : 'at once', expected);
  });
