import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Condition, Status } from '../../../crd/status.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { eventsOf } from '../../../reconcilers/report/events.ts';
import { eventText } from '../../../reconcilers/report/timeline/timeline.ts';
import { unconnectedStatus } from '../../../reconcilers/report/unconnected.ts';
import { endProcess } from '../../support/node/server.ts';
import { SimGroup } from '../../support/world/sim-group.ts';

/** Runs the loop in its own rhythm and returns the events of each status write. */
async function story(group: SimGroup, milliseconds: number): Promise<string[]> {
  const lines: string[] = [];
  const until = group.world.now + milliseconds;
  while (group.world.now < until) {
    const before = group.status;
    const result = await group.pass();
    for (const { severity, reason } of eventsOf(before, group.status, { wall: agreedWall }))
      lines.push(`${severity} ${reason}`);
    group.world.advance(result === 'idle' || result === 'failed' ? 50 : 1);
  }
  return lines;
}

const record = {
  kind: 'Failover' as const,
  from: 'a',
  to: 'b',
  epoch: 2,
  cause: 'PrimaryHostDown',
  startTime: '2026-11-23T03:00:00.000Z',
  completionTime: '2026-11-23T03:00:01.000Z',
};

function condition(
  type: Condition['type'],
  status: Condition['status'],
  reason: string,
  message = reason,
): Condition {
  return { type, status, reason, message, observedGeneration: 1, lastTransitionTime: '2026-11-23T03:00:00Z' };
}

test('a loss that is recorded together with the end of a change is told as well (seed 100104)', () => {
  const time = '2026-11-23T03:01:00.000Z';
  const loss = {
    kind: 'Adoption' as const,
    to: 'b',
    epoch: 2,
    cause: 'PrimaryRestartedStale',
    startTime: time,
    completionTime: time,
    lostBytes: 700,
  };
  const stop = { ...loss, cause: 'StoppedByWatch' };
  const { lostBytes: _, ...older } = { ...loss, epoch: 1, cause: 'Requested', kind: 'Switchover' as const };
  for (const known of [[], [older]]) {
    const before: Status = known.length === 0 ? {} : { lastTransition: older, history: known };
    const after = { lastTransition: record, history: [record, stop, loss, ...known] };
    const reported = eventsOf(before, after, { wall: agreedWall }).map(({ reason }) => reason);
    assert.deepEqual(reported, ['PrimaryRestartedStale', 'FailoverCompleted', 'StoppedByWatch']);
  }
});

test('a failover and the way back tell one story, each fact once', async () => {
  const group = new SimGroup(['a', 'b']);
  await story(group, 5_000);
  endProcess(group.world.get('a'), 'crashed', group.world.now);
  assert.deepEqual(await story(group, 2_000), [
    'critical PrimaryProcessDead',
    'warning FailoverStarted',
    'warning FailoverCompleted',
    'warning CandidateUnreachable',
    'info FailedOver',
    'info CoolingDown',
    'warning NoReplica',
    'info FindingEnded',
    'info Placed',
    'warning RepairStarted',
    'critical SplitBrain',
    'warning CandidateNotReplica',
    'info FindingEnded',
    'warning CandidateSyncing',
    'info FindingEnded',
  ]);
  assert.deepEqual(await story(group, 5_000), [
    'info FindingEnded',
    'info Converged',
    'info InSync',
    'info WouldSucceed',
  ]);
  group.annotations = { 'understudy.dev/failback': String(group.status.epoch) };
  assert.deepEqual(await story(group, 3_000), [
    'info FailbackStarted',
    'info FindingEnded',
    'info FailbackCompleted',
    'info FindingEnded',
    'info Converged',
  ]);
  assert.deepEqual(await story(group, 20_000), []);
});

test('a change that is reverted says why, and that it waits for a person', async () => {
  const group = new SimGroup(['a', 'b']);
  await group.settle();
  group.world.refuseStarts.add('b');
  group.edit({ primary: 'b' });
  const lines: string[] = [];
  for (let pass = 0; pass < 20; pass += 1) {
    const before = group.status;
    await group.pass();
    for (const { reason, message } of eventsOf(before, group.status, { wall: agreedWall }))
      lines.push(`${reason} ${message}`);
    group.world.advance(50);
  }
  const put = lines.filter((line) => line.startsWith('ChangeRolledBack'));
  assert.equal(put.length, 1);
  assert.match(
    put[0] ?? '',
    /^ChangeRolledBack The switchover to b was rolled back\. a becomes primary again\. The controller does not try again by itself\. The reason: .*no such program\.$/,
  );
});

test('what was lost is told with how sure it is, and a failover without loss is no warning', () => {
  const lossy = { ...record, detectSeconds: 5, promoteSeconds: 0.02, lostBytes: 70, lostBytesExact: false };
  assert.deepEqual(eventsOf({}, { lastTransition: lossy }, { wall: agreedWall }), [
    {
      kind: 'done',
      severity: 'warning',
      reason: 'FailoverCompleted',
      message:
        'Failover a → b, because a was unreachable. Completed in epoch 2. Up to about 70 bytes of writes may be lost (estimate).',
    },
  ]);
  const lossless = { ...record, lostBytes: 0, lostBytesExact: true };
  assert.deepEqual(eventsOf({}, { lastTransition: lossless }, { wall: agreedWall })[0]?.severity, 'info');
});

test('a recount is told once, and the copy with it', () => {
  const known = { ...record, lostBytes: 70, lostBytesExact: false };
  const counted = {
    ...record,
    lostBytes: 42,
    lostBytesExact: true,
    preserved: 'a:/copy',
    preservedBytes: 900,
  };
  const preserved = [
    { node: 'a', path: '/copy', bytes: 900, epoch: 2 },
    { node: 'c', path: '/other', bytes: 5, epoch: 2 },
  ];
  const after = { lastTransition: counted, preserved };
  assert.deepEqual(eventsOf({ lastTransition: known }, after, { wall: agreedWall }), [
    {
      kind: 'observed',
      severity: 'warning',
      reason: 'LossRecounted',
      message:
        'The lost writes of the failover from a to b in epoch 2 were counted again: 42 bytes of writes lost, a snapshot of the old primary is kept as a:/copy (900 B).',
    },
    {
      kind: 'done',
      severity: 'info',
      reason: 'DataPreserved',
      message: 'The data of c was copied to c:/other (5 bytes).',
    },
  ]);
  assert.deepEqual(eventsOf(after, after, { wall: agreedWall }), []);
});

test("a snapshot on the controller's machine is not said to be on its node", () => {
  const preserved = [{ node: 'c', path: '/other', bytes: 5, epoch: 2, onController: true as const }];
  assert.deepEqual(
    eventsOf({}, { preserved }, { wall: agreedWall }).map(({ message }) => message),
    ["The data of c was copied to /other on the controller's machine (5 bytes)."],
  );
});

test('a proof of fencing, a promotion by hand and a cancelled change are reported', () => {
  const fence = { node: 'a', proof: 'PoweredOff', epoch: 2, time: record.startTime } as const;
  const adoption = { ...record, kind: 'Adoption' as const };
  const { completionTime: _completed, ...begun } = record;
  const transition = { ...begun, kind: 'Switchover', epoch: 3, fromEpoch: 2, step: 'HandOver' } as const;
  const reasons = (before: Status, after: Status) =>
    eventsOf(before, after, { wall: agreedWall }).map(({ severity, reason }) => `${severity} ${reason}`);
  assert.deepEqual(reasons({}, { fences: [fence] }), ['info NodeFenced']);
  assert.deepEqual(reasons({ fences: [fence] }, { fences: [{ ...fence, time: record.completionTime }] }), []);
  assert.deepEqual(reasons({}, { lastTransition: adoption }), ['info AdoptionCompleted']);
  assert.deepEqual(reasons({}, { transition }), ['info SwitchoverStarted']);
  assert.deepEqual(reasons({ transition }, { transition: { ...transition, step: 'StartUnits' } }), []);
  assert.deepEqual(reasons({ transition }, {}), ['info ChangeCancelled']);
  assert.match(
    eventsOf({ transition }, { transition: { ...transition, epoch: 4 } }, { wall: agreedWall })[0]?.message ??
      '',
    / continues in epoch 4/,
  );
});

test('pausing is told once and is no warning', async () => {
  const group = new SimGroup(['a', 'b']);
  await group.settle();
  group.edit({ paused: true });
  assert.deepEqual(await story(group, 3_000), ['info SpecChanged', 'info Paused']);
});

test('a document that is refused is told again when it has another mistake, and once for all conditions', () => {
  const ready = {
    conditions: [condition('Ready', 'True', 'Converged'), condition('UnitsPlaced', 'True', 'Placed')],
  };
  const refused = (message: string): Status =>
    unconnectedStatus(ready, { reason: 'SpecInvalid', message }, { generation: 1, now: 0, wall: agreedWall });
  const messages = (before: Status, after: Status) =>
    eventsOf(before, after, { wall: agreedWall }).map(({ message }) => message);
  assert.deepEqual(messages(ready, refused('primary is no node')), ['primary is no node']);
  assert.deepEqual(messages(refused('primary is no node'), refused('primary is no node')), []);
  assert.deepEqual(messages(refused('primary is no node'), refused('one name twice')), ['one name twice']);
});

test('a finding that another one replaces is no recovery, and none ends without a probe', () => {
  const conditions = [condition('UnitsPlaced', 'True', 'Placed')];
  const found = (reason: string): Status => ({
    conditions,
    findings: [{ reason, subject: 'b', severity: 'warning', message: reason }],
  });
  assert.deepEqual(
    eventsOf(found('CandidateLinkDown'), found('CandidateUnreachable'), { wall: agreedWall }).map(eventText),
    [
      'CandidateUnreachable (b): CandidateUnreachable',
      'FindingEnded (b): Ended: CandidateLinkDown. Still open: CandidateUnreachable.',
    ],
  );
  const before = found('CandidateLinkDown');
  const blind = unconnectedStatus(
    before,
    { reason: 'Unconnected', message: '' },
    { generation: 1, now: 0, wall: agreedWall },
  );
  assert.deepEqual(
    eventsOf(before, blind, { wall: agreedWall }).map(({ reason }) => reason),
    ['Unconnected'],
  );
});

test('the end of a restore is reported once, with its outcome', () => {
  const last = { request: 'r', backup: 'b1', completionTime: record.completionTime };
  const failed: Status = {
    restores: { last: { ...last, failure: { kind: 'Failed', message: 'No room.' } } },
  };
  assert.partialDeepStrictEqual(eventsOf({}, failed, { wall: agreedWall }), [
    { severity: 'warning', message: 'Restore failed: No room.' },
  ]);
  assert.partialDeepStrictEqual(eventsOf({}, { restores: { last } }, { wall: agreedWall }), [
    { severity: 'info', message: 'Restore completed: b1 is loaded.' },
  ]);
  assert.deepEqual(eventsOf(failed, failed, { wall: agreedWall }), []);
});

test('a rollback names the returning primary and the time of the retry', () => {
  const [time, retryTime] = ['2026-11-23T03:00:00.000Z', '2026-11-23T03:00:05.000Z'];
  const failedAttempt = { to: 'b', back: 'a', count: 1, reason: 'Any', message: 'No.', time, retryTime };
  const [event] = eventsOf({}, { failedAttempt }, { wall: agreedWall });
  assert.match(event?.message ?? '', /a becomes primary again\. .* tries again at 2026-11-23T03:00:05Z\./);
});

test('a group that is ready beside a warning is not called healthy', () => {
  const conditions = [condition('Ready', 'True', 'Converged', 'Healthy')];
  const warning = { reason: 'SwitchoverFailed', severity: 'warning', subject: 'group', message: '' } as const;
  assert.equal(eventsOf({}, { conditions }, { wall: agreedWall }).at(-1)?.message, 'The group is ready.');
  assert.equal(
    eventsOf({}, { conditions, findings: [warning] }, { wall: agreedWall }).at(-1)?.message,
    'The group is ready. Still open: SwitchoverFailed.',
  );
});

test('the end of a drill is one event, although its record is completed later', () => {
  const { from, startTime, completionTime } = record;
  const last = { kind: 'switchover', outcome: 'Passed', from, startTime, completionTime, steps: [] } as const;
  const ended = (message: string): Status => ({ drills: { last: { ...last, steps: [], message } } });
  assert.equal(eventsOf({}, ended('It took 17 s.'), { wall: agreedWall }).length, 1);
  assert.deepEqual(
    eventsOf(ended('It took 17 s.'), ended('It took 17 s. Nothing was lost.'), { wall: agreedWall }),
    [],
  );
});

test('a crash of Redis 8 in a switchover names the bug of VADD, and no other failover does', () => {
  const { completionTime: _end, ...begun } = { ...record, fromEpoch: 0, step: 'Promote' as const };
  const isNamed = (version: string, isPlanned: boolean, cause = 'PrimaryProcessDead'): boolean => {
    const nodes = [{ name: 'a', server: { runId: 'run', version, modules: ['vectorset'] } }];
    const before = { nodes, ...(isPlanned && { transition: { ...begun, kind: 'Switchover', epoch: 1 } }) };
    const events = eventsOf(before as Status, { transition: { ...begun, cause } }, { wall: agreedWall });
    return events.some(({ message }) => message.includes('VADD'));
  };
  assert.equal(isNamed('Redis 8.8.0', true), true);
  assert.equal(isNamed('Redis 8.8.0', false), false);
  assert.equal(isNamed('Redis 8.8.0', true, 'PrimaryHostDown'), false);
  assert.equal(isNamed('Valkey 9.1.0', true), false);
});
