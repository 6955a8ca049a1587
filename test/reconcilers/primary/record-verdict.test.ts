import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Status } from '../../../crd/status.ts';
import { decidePrimary } from '../../../reconcilers/primary/decide-primary.ts';
import { recordVerdict } from '../../../reconcilers/primary/record-verdict.ts';
import type { GroupOptions } from '../group-of.ts';
import { ago, crashed, groupOf, machine, openSwitchover, primaryView, replicaOf } from '../group-of.ts';

function recorded(options: GroupOptions): Status {
  const group = groupOf(options);
  return recordVerdict(group, decidePrimary(group), group.status.nodes ?? []).status;
}

const spec = { primary: 'ct101' };
const handedOver = {
  ct100: { redis: replicaOf('ct101'), host: machine('stopped') },
  ct101: { redis: primaryView(), host: machine('running') },
};
const seenEpoch = (epoch: number) => ({ ct101: { host: machine('stopped', { epoch }) } });

/** The record after one probe: the primary, the epoch, the request that counts as met, and the open change. */
const cases: readonly (readonly [string, GroupOptions, readonly unknown[]])[] = [
  ['nothing has changed', {}, ['ct100', 3, 'ct100', undefined]],
  ['ct101 is asked for: that is met only when it is primary', { spec }, ['ct100', 3, 'ct100', undefined]],
  [
    'ct101 has become primary by a switchover',
    { spec, nodes: handedOver, status: openSwitchover(), progress: {} },
    ['ct101', 4, 'ct101', 'ct101'],
  ],
  [
    'nobody asks for the open switchover any more',
    { status: openSwitchover(), progress: {} },
    ['ct100', 4, 'ct100', undefined],
  ],
  [
    'nobody asks for the open switchover any more, and another process may carry it out: that is shut out',
    { status: openSwitchover() },
    ['ct100', 5, 'ct100', undefined],
  ],
  [
    'the record is older than what a host has seen: under it nothing could be done',
    { nodes: seenEpoch(7) },
    ['ct100', 8, 'ct100', undefined],
  ],
  [
    'the group is paused, and the record is older than what a host has seen',
    { nodes: seenEpoch(7), spec: { paused: true } },
    ['ct100', 3, 'ct100', undefined],
  ],
  [
    'ct100 has crashed: the change gets an epoch of its own',
    { nodes: { ...seenEpoch(7), ct100: crashed } },
    ['ct100', 8, 'ct100', undefined],
  ],
];

for (const [what, options, expected] of cases)
  test(`primary, epoch, request and open change on record are ${expected.map((one) => one ?? 'none').join(', ')} when ${what}`, () => {
    const { currentPrimary, epoch, lastRequestedPrimary, transition } = recorded(options);
    assert.deepEqual([currentPrimary, epoch, lastRequestedPrimary, transition?.to], expected);
  });

test('a switchover that has become impossible is recorded as a failed attempt', () => {
  const nodes = { ct101: { redis: replicaOf('ct100', { link: 'down' }) } };
  const { failedAttempt } = recorded({ spec, nodes, status: openSwitchover(), progress: {} });
  assert.deepEqual([failedAttempt?.to, failedAttempt?.reason], ['ct101', 'CandidateLinkDown']);
});

test('the loss of a primary that came back empty is recorded when the failover from it becomes a switchover (seed 310223)', () => {
  const { lastTransition: last } = recorded({
    spec,
    nodes: {
      ct100: { redis: primaryView({ replicationId: 'id-2', offset: 100, keys: 1 }) },
      ct101: { redis: replicaOf('ct100', { replicationId: 'id-2', offset: 100, keys: 1 }) },
    },
    status: {
      ...openSwitchover({ kind: 'Failover', cause: 'PrimaryProcessDead' }),
      primaryLastSeen: { replicationId: 'id-1', offset: 9_000, keys: 10, time: ago(60) },
    },
    progress: {},
  });
  assert.deepEqual([last?.cause, last?.to, last?.lostBytes], ['PrimaryRestartedStale', 'ct100', 9_000]);
});
