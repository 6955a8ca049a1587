import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Status, TransitionRecord } from '../../../crd/status.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { changeNotices } from '../../../reconcilers/notices/with-notices.ts';
import { analysisTable } from '../../../reconcilers/primary/analysis.ts';
import { describeChange } from '../../../reconcilers/report/change-lines.ts';
import { switchoverCauses } from '../../../reconcilers/transition/switchover-causes.ts';
import { simSpec } from '../../support/world/sim-group.ts';
import { groupOf } from '../group-of.ts';

const target = { wall: agreedWall, spec: groupOf().spec };
const titles = (before: Status, after: Status): string[] =>
  changeNotices(before, after, target).map(({ title }) => title);

test('a program that hung is told when it is restarted, each time', () => {
  const hung = { name: 'bot.service', node: 'ct100', since: '2026-11-22T11:59:00Z', restarts: 0 };
  const once = { hungUnits: [{ ...hung, restarts: 1 }] };
  assert.deepEqual(titles({ hungUnits: [hung] }, once), ['bot.service hung on ct100 and is restarted']);
  assert.deepEqual(titles(once, once), []);
  assert.equal(titles(once, { hungUnits: [{ ...hung, restarts: 2 }] }).length, 1);
});

test('a loss is told for certain only when it was counted', () => {
  const failover: TransitionRecord = {
    kind: 'Failover',
    cause: 'PrimaryProcessDead',
    from: 'ct100',
    to: 'ct101',
    epoch: 4,
    startTime: '2026-11-22T11:59:00Z',
    completionTime: '2026-11-22T11:59:01Z',
    lostBytes: 900,
    lostBytesExact: false,
  };
  const before = { lastTransition: failover };
  const after = (change: Partial<TransitionRecord>) => ({ lastTransition: { ...failover, ...change } });
  assert.deepEqual(titles(before, after({ lostBytes: 700 })), []);
  assert.deepEqual(titles(before, after({ preserved: 'ct100:/var/lib/redis/copy' })), [
    'A snapshot of ct100 is kept',
  ]);
  assert.deepEqual(titles(before, after({ lostBytesExact: true })), ['The failover to ct101 lost writes']);
  assert.deepEqual(titles(before, after({ lostBytes: 0, lostBytesExact: true })), [
    'The failover to ct101 lost no writes',
  ]);
  const counted = after({ lostBytesExact: true });
  assert.deepEqual(titles(counted, after({ lostBytes: 914, lostBytesExact: true })), []);
  assert.deepEqual(titles(after({ lostBytes: 0, lostBytesExact: true }), counted), [
    'The failover to ct101 lost writes',
  ]);
});

const moved = (kind: TransitionRecord['kind'], cause: string): Status => {
  const time = '2026-11-22T11:59:00Z';
  return {
    lastTransition: {
      kind,
      cause,
      from: 'ct100',
      to: 'ct101',
      epoch: 4,
      startTime: time,
      completionTime: time,
    },
  };
};

test('only a change that somebody asked for is called requested, and no cause is shown by its name', () => {
  const failures = analysisTable.filter(({ verdict }) => verdict === 'dead').map(({ reason }) => reason);
  const unasked = Object.keys(switchoverCauses).filter((cause) => !cause.endsWith('Requested'));
  for (const cause of [...unasked, ...failures, 'Restored', 'PromotedByHand']) {
    const [title = ''] = titles({}, moved('Switchover', cause));
    assert.match(title, /^ct101 is primary now, because /);
    assert.doesNotMatch(title, new RegExp(`requested|${cause}`));
  }
  assert.deepEqual(titles({}, moved('Failback', 'FailbackRequested')), [
    'ct101 is primary now, as requested',
  ]);
});

test('a restore is only a warning when it fails', () => {
  const severities = (after: Status) => changeNotices({}, after, target).map(({ severity }) => severity);
  const ended = (kind: 'Failed' | 'Cancelled'): Status => ({
    restores: {
      last: { request: 'r', completionTime: '2026-11-22T11:59:00Z', failure: { kind, message: 'No.' } },
    },
  });
  assert.deepEqual(severities(moved('Adoption', 'Restored')), ['info']);
  assert.deepEqual(severities(ended('Cancelled')), []);
  assert.deepEqual(severities(ended('Failed')), ['warning']);
});

test('a program that exits or hangs on a local host is pointed to its log file', () => {
  const [program, time] = [{ name: 'bot.service', node: 'ct100' }, '2026-11-22T11:59:00Z'];
  const after = {
    hungUnits: [{ ...program, since: time, restarts: 1 }],
    unitExits: [{ ...program, time, result: 'exit-code' }],
  };
  const texts = changeNotices({}, after, { spec: simSpec(['ct100', 'ct101']), wall: agreedWall }).map(
    ({ text }) => text,
  );
  assert.equal(texts.length, 2);
  for (const text of texts) assert.match(text, /tail \/ct100\/.understudy\/logs\/bot.service.log$/);
});

test('a restore and a stop by the watchdog are stored as adoptions, but not called so', () => {
  const summary = (cause: string, from?: string): string => {
    const time = '2026-11-22T11:59:00Z';
    const times = { startTime: time, completionTime: time };
    return describeChange({ kind: 'Adoption', cause, from, to: 'b', epoch: 2, ...times }).summary;
  };
  assert.equal(summary('Restored'), 'Restore of a backup on b');
  assert.equal(summary('Restored', 'a'), 'Restore of a backup on b, which replaced a as primary');
  assert.equal(summary('StoppedByWatch'), 'The watchdog of b stopped its programs');
});
