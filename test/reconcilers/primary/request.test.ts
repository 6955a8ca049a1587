import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FailedAttempt } from '../../../crd/status.ts';
import { requestedPrimary, requestOf } from '../../../reconcilers/primary/request.ts';
import type { GroupOptions } from '../group-of.ts';
import { ago, groupOf, now, openSwitchover } from '../group-of.ts';

const spec = { primary: 'ct101' };
/** ct101 was asked for before, and a failover made ct100 primary. */
const failedOver = { lastRequestedPrimary: 'ct101' };
const automatic = { ...spec, failback: { policy: 'Automatic', stableSeconds: 30 } } as const;
const inSyncFor = (seconds: number) => ({
  ct101: { memory: { sync: { state: 'inSync', since: now - seconds * 1000 } as const } },
});
const attempt = (change: Partial<FailedAttempt>) => ({
  failedAttempt: {
    to: 'ct101',
    count: 1,
    reason: '',
    message: '',
    time: ago(9),
    retryTime: ago(4),
    ...change,
  },
});

/** ct100 is primary. */
const cases: readonly (readonly [string, GroupOptions, string | undefined])[] = [
  ['spec.primary is ct100', {}, undefined],
  ['spec.primary was changed to ct101', { spec }, 'Switchover to ct101 (Requested)'],
  ['spec.primary was ct101 before the failover', { spec, status: failedOver }, undefined],
  [
    'a person asks for the failback in this epoch',
    { spec, status: failedOver, overrides: { failbackEpoch: 3 } },
    'Failback to ct101 (FailbackRequested)',
  ],
  [
    'a person asked for a failback in an earlier epoch',
    { spec, status: failedOver, overrides: { failbackEpoch: 2 } },
    undefined,
  ],
  [
    'that failback was tried and rolled back, which began epoch 4',
    {
      spec,
      status: { ...failedOver, epoch: 4, ...attempt({ fromEpoch: 3 }) },
      overrides: { failbackEpoch: 3 },
    },
    'Failback to ct101 (FailbackRequested)',
  ],
  [
    'that failback is under way, in epoch 4',
    {
      spec,
      status: { ...failedOver, ...openSwitchover({ kind: 'Failback' }) },
      overrides: { failbackEpoch: 3 },
    },
    'Failback to ct101 (FailbackRequested)',
  ],
  [
    'the failback policy is Automatic, and ct101 has been in sync for 30 s',
    { spec: automatic, status: failedOver, nodes: inSyncFor(30) },
    'Failback to ct101 (FailbackPolicy)',
  ],
  [
    'the failback policy is Automatic, and ct101 has been in sync for 29 s',
    { spec: automatic, status: failedOver, nodes: inSyncFor(29) },
    undefined,
  ],
  [
    'the failback policy is Automatic, and ct101 is not in sync',
    { spec: automatic, status: failedOver },
    undefined,
  ],
  [
    'the last automatic failback failed for a reason that only a person can fix',
    { spec: automatic, status: { ...failedOver, ...attempt({ retryTime: ago(9) }) }, nodes: inSyncFor(30) },
    undefined,
  ],
  [
    'the programs did not stay up on ct100 after a switchover from ct101',
    { status: attempt({ to: 'ct100', back: 'ct101' }) },
    'Switchover to ct101 (PutBack)',
  ],
];

for (const [what, options, expected] of cases)
  test(`${expected ?? 'no change'} is asked for when ${what}`, () => {
    const found = requestOf(groupOf(options), 'ct100');
    assert.equal(found && `${found.kind} to ${found.to} (${found.cause})`, expected);
  });

test('in place of a dead primary, only what a person asks for counts, never the failback policy', () => {
  const asked = (options: GroupOptions) => requestedPrimary(groupOf(options), 'ct100');
  assert.equal(asked({ spec }), 'ct101');
  assert.equal(asked({ spec, status: failedOver, overrides: { failbackEpoch: 3 } }), 'ct101');
  assert.equal(asked({ spec: automatic, status: failedOver, nodes: inSyncFor(30) }), undefined);
  assert.equal(asked({ status: { lastRequestedPrimary: 'ct101' } }), undefined);
});
