import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RecordedEvent } from '../../../crd/status/event-status.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { mainEvents } from '../../../reconcilers/report/timeline/routine.ts';
import {
  type GroupEvent,
  timelineLimits,
  withEvents,
} from '../../../reconcilers/report/timeline/timeline.ts';

const event = (reason: string, message = reason, severity: GroupEvent['severity'] = 'info'): GroupEvent => ({
  kind: 'observed',
  severity,
  reason,
  message,
});

const recorded = (events: readonly GroupEvent[]): RecordedEvent[] =>
  events.reduce<RecordedEvent[]>(
    (timeline, one, second) => withEvents(timeline, [one], second * 1000, agreedWall),
    [],
  );

test('a flapping finding keeps its first occurrence, and one more entry counts the rest', () => {
  const flaps = Array.from({ length: 200 }, (_, at) => [
    event('ReplicaLagging', `${at} bytes`, 'warning'),
    event('FindingEnded'),
  ]);
  const timeline = recorded(flaps.flat());
  assert.deepEqual(
    timeline.map(({ id, message, count }) => [id, message, count]),
    [
      [1, '0 bytes', undefined],
      [2, 'FindingEnded', undefined],
      [399, '199 bytes', 199],
      [400, 'FindingEnded', 199],
    ],
  );
  assert.equal(timeline[2]?.firstTime, '1970-01-01T00:00:02.000Z');
});

const shown = (events: readonly GroupEvent[]): string[] =>
  mainEvents(recorded(events)).map(({ reason }) => reason);
const [lost, linkDown] = ['CandidateUnreachable', 'CandidateLinkDown'].map((reason) =>
  event(reason, reason, 'warning'),
) as [GroupEvent, GroupEvent];
const [ended, ready] = [event('FindingEnded'), event('Converged')];

test('a state of the standby is shown as a cause, but not as a stage of its recovery', () => {
  assert.deepEqual(shown([lost, linkDown, ended, ready, linkDown]), [
    'CandidateUnreachable',
    'Converged',
    'CandidateLinkDown',
  ]);
});

test('a fault is shown although the group has not been ready since another, long before', () => {
  assert.deepEqual(shown([lost, { ...event('UnitsNotRunning'), at: 600_000 }]), [
    'CandidateUnreachable',
    'UnitsNotRunning',
  ]);
});

test('the end of a warning is shown, since no recovery follows it', () => {
  assert.deepEqual(shown([event('ClockSkew', '', 'warning'), ended, ended]), ['ClockSkew', 'FindingEnded']);
});

const endOf = (...reasons: string[]): GroupEvent => ({
  ...event('FindingEnded', reasons.join()),
  ended: reasons,
});

test('each of two warnings has its end shown, and the stages between them have none', () => {
  const warnings = ['BackupFailed', 'ClockSkew'].map((reason) => event(reason, reason, 'warning'));
  const ends = [endOf('ClockSkew'), endOf('CandidateSyncing'), endOf('BackupFailed')];
  const messages = mainEvents(recorded([...warnings, ...ends])).map(({ message }) => message);
  assert.deepEqual(messages.slice(2), ['ClockSkew', 'BackupFailed']);
});

test('the end of a critical finding is shown only if the group became ready in spite of it', () => {
  const [fault, end] = [event('CertificateExpiring', '', 'critical'), endOf('CertificateExpiring')];
  assert.deepEqual(shown([fault, end, ready]), ['CertificateExpiring', 'Converged']);
  assert.deepEqual(shown([fault, ready, end]), ['CertificateExpiring', 'Converged', 'FindingEnded']);
});

test('a hidden stage has no end shown, even if the end of its earlier occurrence was trimmed', () => {
  const [stage, fault] = [event('UnitsNotRunning', '', 'critical'), event('PrimaryHostDown', '', 'critical')];
  assert.deepEqual(shown([stage, ready, fault, stage, endOf('UnitsNotRunning'), ready]), [
    'UnitsNotRunning',
    'Converged',
    'PrimaryHostDown',
    'Converged',
  ]);
});

test('different faults keep their recoveries, and a flapping one shares an entry', () => {
  const faults = ['A', 'B', 'C'].flatMap((reason) => [event(reason, reason, 'critical'), ready]);
  assert.equal(
    shown([...faults, lost, ready]).join(' '),
    'A Converged B Converged C Converged CandidateUnreachable Converged',
  );
  assert.equal(recorded(Array.from({ length: 50 }, () => [lost, ready]).flat()).length, 4);
});

test('routine steps are dropped before older causes, but the newest ones stay', () => {
  const many = (reason: string) => Array.from({ length: 90 }, (_, at) => event(reason, String(at)));
  assert.equal(recorded([lost, ...many('ActionDone')])[0]?.reason, lost.reason);
  const timeline = recorded([...many('SpecChanged'), ...many('ActionDone')]);
  assert.equal(timeline.filter(({ reason }) => reason === 'ActionDone').length, 30);
});

test('each failover keeps its own steps', () => {
  const failover = [event('FailoverStarted'), event('ActionDone'), event('FailoverCompleted')];
  assert.equal(recorded([failover, failover, failover].flat()).length, 9);
});

for (const [name, reason, text] of [
  ['short events', 'ActionDone', 'x'],
  ['long messages', 'ActionDone', '界'.repeat(5_000)],
  ['rollbacks', 'ChangeRolledBack', 'x'.repeat(500)],
] as const)
  test(`a flood of ${name} stays within the limits and does not push a failover out`, () => {
    const flood = Array.from({ length: 150 }, (_, at) => event(reason, `${at} ${text}`));
    const timeline = recorded([event('FailoverCompleted'), ...flood]);
    assert.ok(timeline.length <= timelineLimits.events);
    assert.ok(Buffer.byteLength(JSON.stringify(timeline)) <= timelineLimits.bytes);
    assert.deepEqual([timeline[0]?.reason, timeline.at(-1)?.id], ['FailoverCompleted', 151]);
  });

test('events are recorded in the order in which they happened', () => {
  const timeline = withEvents(
    [],
    [event('C'), { ...event('A'), at: 1 }, { ...event('B'), at: 1 }],
    5,
    agreedWall,
  );
  assert.deepEqual(
    timeline.map(({ reason }) => reason),
    ['A', 'B', 'C'],
  );
});

test('a message has nothing that PostgreSQL rejects, even where it is cut', () => {
  const [{ message = '' } = {}] = recorded([event('X', `\0a${'😀'.repeat(600)}b`)]);
  const [{ message: shifted = '' } = {}] = recorded([event('X', '😀'.repeat(600))]);
  for (const text of [message, shifted])
    assert.ok(text.isWellFormed() && !text.includes('\0') && text.endsWith('…'));
});
