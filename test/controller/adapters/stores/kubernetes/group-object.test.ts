import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  isCheckTimeUpdate,
  toStored,
  withCheckTime,
} from '../../../../../controller/adapters/stores/kubernetes/group-object.ts';
import type { Status } from '../../../../../crd/status.ts';
import { agreedWall } from '../../../../../reconcilers/facts/time/wall-clock.ts';
import { Reason } from '../../../../../reconcilers/reasons.ts';
import { unconnectedStatus } from '../../../../../reconcilers/report/unconnected.ts';

const created = { metadata: { name: 'pair' }, status: { observedGeneration: 0 } };

const failing = (before: Status, reason: Reason, now = 0): Status =>
  unconnectedStatus(before, { reason, message: 'It cannot work.' }, { generation: 2, now, wall: agreedWall });

const stalledIn = (status: Status) =>
  (toStored(status, undefined) as Status).conditions?.find(({ type }) => String(type) === 'Stalled');

test('an invalid spec is Stalled at once for its generation, also in a first installation', () => {
  assert.partialDeepStrictEqual(stalledIn(failing({}, Reason.SpecInvalid)), {
    status: 'True',
    reason: Reason.SpecInvalid,
    observedGeneration: 2,
  });
});

test('a missing Secret stalls a running group after its deadline, and a first installation never', () => {
  const afterMs = (before: Status, ms: number) =>
    stalledIn(failing(failing(before, Reason.Unconnected), Reason.Unconnected, ms))?.reason;
  assert.equal(afterMs({ currentPrimary: 'a' }, 30_000), undefined);
  assert.equal(afterMs({ currentPrimary: 'a' }, 61_000), Reason.Unconnected);
  assert.equal(afterMs({}, 3_600_000), undefined);
});

test('the column STATUS drops a past event at the next check, which triggers no pass', () => {
  const until = '2026-01-01T01:00:00Z';
  const status = {
    conditions: [{ type: 'Ready', status: 'True' }],
    findings: [
      { reason: Reason.ProgramsOverlapped, severity: 'warning', subject: 'a', message: 'Twice.', until },
    ],
  } as Status;
  const before = withCheckTime({ ...created, status }, status, Date.parse(until) - 1);
  const after = withCheckTime(before, status, Date.parse(until));
  assert.partialDeepStrictEqual(
    [before.status, after.status],
    [{ headline: 'ProgramsOverlapped(a)' }, { headline: 'Healthy' }],
  );
  assert.ok(isCheckTimeUpdate(before, after));
});

test('a check keeps the stored headline while no finding can expire', () => {
  const checked = withCheckTime({ ...created, status: { headline: 'Paused' } }, {}, 0);
  assert.partialDeepStrictEqual(checked.status, { headline: 'Paused' });
});

test('a switchover that only waits is not stalled, and one that is refused or overdue is', () => {
  const stalledBy = (reason: Reason, state?: 'Waiting' | 'Stuck') => {
    const rest = { reason, message: '', observedGeneration: 2, lastTransitionTime: '' };
    const conditions: Status['conditions'] = [
      { ...rest, type: 'PrimaryAvailable', status: 'True' },
      { ...rest, type: 'PrimaryAsRequested', status: 'False' },
    ];
    return stalledIn({ conditions, settling: state && { state, awaited: [] } })?.reason;
  };
  for (const reason of [Reason.WaitingForPrograms, Reason.WaitingForSnapshot, Reason.WaitingForCatchUp])
    assert.equal(stalledBy(reason, 'Stuck'), undefined);
  for (const reason of [Reason.CandidateSyncing, Reason.CandidateLinkDown, Reason.CandidateUnreachable])
    assert.deepEqual([stalledBy(reason, 'Waiting'), stalledBy(reason, 'Stuck')], [undefined, reason]);
  for (const reason of [Reason.FilesDiffer, Reason.SwitchoverFailed]) assert.equal(stalledBy(reason), reason);
});
