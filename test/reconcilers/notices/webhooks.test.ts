import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SinkSpec } from '../../../crd/spec/notify-spec.ts';
import type { ReportedFinding } from '../../../crd/status/finding-status.ts';
import type { Notice } from '../../../crd/status/notice-status.ts';
import type { Status } from '../../../crd/status.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { withNotices } from '../../../reconcilers/notices/with-notices.ts';
import { isolate } from '../../support/world/events.ts';
import { simSpec } from '../../support/world/sim-group.ts';
import { runLoop, settledGroup } from '../../support/world/sim-steps.ts';

const urlFrom = { env: 'URL' };
const hook: SinkSpec = { name: 'hook', webhook: { urlFrom } };
const chat: SinkSpec = { name: 'chat', slack: { urlFrom } };
const pager: SinkSpec = { name: 'pager', alertmanager: { urlFrom } };

/** Nobody delivers them, so they stay in the outbox. */
const sentTo = ({ notices }: Status, name: string): Notice[] =>
  (notices?.outbox ?? []).filter(({ to }) => to.includes(name));

const outline = (sent: readonly Notice[]): string[] =>
  sent.map(({ kind, state, subject }) => `${kind} ${state} ${subject.replace(/-\d.*/, '')}`);

/** The primary is cut off with a write that the standby lacks, and returns. */
async function afterLossyFailover(notify: SinkSpec[]): Promise<Status> {
  const group = await settledGroup(['a', 'b'], 15);
  group.edit({ notify });
  await runLoop(group, 5);
  isolate(group.world, 'a', true);
  group.world.write();
  await runLoop(group, 100);
  group.restart();
  isolate(group.world, 'a', false);
  await runLoop(group, 100);
  return group.status;
}

test('a webhook gets each event of an incident, the lost writes included, and its summary', async () => {
  const sent = sentTo(await afterLossyFailover([hook]), 'hook');
  assert.deepEqual(outline(sent), [
    'PrimaryChanged news epoch',
    'PrimaryChanged news outage',
    'ProtectionLost firing protection',
    'ProgramTrouble news stopped-a',
    'PrimaryChanged news epoch',
    'PrimaryChanged news epoch',
    'ProtectionLost resolved protection',
    'PrimaryChanged news outage',
    'ActionNeeded firing DataPreserved/a',
  ]);
  assert.equal(sent[4]?.title, 'The failover to b lost writes');
  assert.equal(sent[7]?.title, 'Protected again, but writes were lost');
});

test('a webhook and a sink for people get the same together as alone', async () => {
  const together = await afterLossyFailover([hook, chat]);
  const shown = (status: Status, name = '') =>
    sentTo(status, name).map(({ id: _id, to: _to, ...notice }) => notice);
  for (const sink of [hook, chat])
    assert.deepEqual(shown(together, sink.name), shown(await afterLossyFailover([sink]), sink.name));
});

test('a webhook gets the summary once, whatever another webhook filters out', async () => {
  const filtered: SinkSpec = { ...hook, name: 'filtered', on: ['ProtectionLost'] };
  const status = await afterLossyFailover([hook, filtered]);
  const summaries = (name: string) =>
    outline(sentTo(status, name).filter(({ text }) => text.startsWith('The incident began')));
  assert.deepEqual(summaries('hook'), ['PrimaryChanged news outage']);
  assert.deepEqual(summaries('filtered'), ['ProtectionLost news outage']);
});

const start = Date.parse('2026-12-24T12:00:00Z');

/** Status after each list of findings has stood for its seconds. */
function after(status: Status, ...stages: readonly [number, ReportedFinding[]][]): Status {
  const spec = { ...simSpec(['a', 'b']), notify: [hook, chat, pager] };
  let now = start;
  for (const [seconds, findings] of stages)
    for (const end = now + seconds * 1000; now < end; now += 1000)
      status = withNotices({ spec, status, now, wall: agreedWall }, { ...status, findings });
  return status;
}

const standbyDown: ReportedFinding = {
  reason: 'CandidateUnreachable',
  subject: 'b',
  severity: 'warning',
  condition: 'FailoverReady',
  message: 'b is down.',
};
const primaryDead: ReportedFinding = {
  reason: 'PrimaryProcessDead',
  subject: 'b',
  severity: 'critical',
  condition: 'PrimaryAvailable',
  message: 'b is dead.',
};

test('an incident holds back no problem and no recovery from a webhook', () => {
  const status = after({}, [40, [primaryDead]], [70, [standbyDown]]);
  assert.deepEqual(outline(sentTo(status, 'chat')), ['ActionNeeded firing primary']);
  assert.deepEqual(outline(sentTo(status, 'hook')), [
    'ActionNeeded firing primary',
    'ActionNeeded resolved primary',
    'ProtectionLost firing protection',
  ]);
});

test('a summary that ends two alerts reaches a chat once, and resolves both where alerts stay open', () => {
  const programDown: ReportedFinding = {
    reason: 'UnitsNotRunning',
    subject: 'a',
    severity: 'critical',
    condition: 'UnitsPlaced',
    message: 'bot is not running.',
  };
  const status = after({}, [300, [standbyDown, programDown]], [100, []]);
  const resolved = (name: string) => sentTo(status, name).filter(({ state }) => state === 'resolved');
  assert.equal(sentTo(status, 'chat').filter(({ state }) => state === 'firing').length, 2);
  assert.deepEqual(
    resolved('chat').map(({ text }) => text.startsWith('The incident began')),
    [true],
  );
  assert.deepEqual(
    resolved('pager').map(({ text }) => text.startsWith('The incident began')),
    [true, false],
  );
});

test('a finding that people get under its cause is also an event of its own for a webhook', () => {
  const peerMissing: ReportedFinding = {
    reason: 'PeerControllerMissing',
    subject: 'b',
    severity: 'critical',
    message: 'No second controller runs.',
  };
  const status = after({}, [70, [standbyDown, peerMissing]]);
  assert.deepEqual(outline(sentTo(status, 'chat')), ['ProtectionLost firing protection']);
  assert.deepEqual(outline(sentTo(status, 'hook')), [
    'ProtectionLost firing protection',
    'ActionNeeded firing PeerControllerMissing/b',
  ]);
});

test('what 0.3.0 stored for a webhook and for people stays queued, fires no second time, and resolves', () => {
  const since = new Date(start - 60_000).toISOString();
  const as = { kind: 'ProtectionLost', severity: 'warning', title: 'Old', text: 'Old.' } as const;
  const notified = ['hook', 'chat'];
  const [subject, reason] = ['protection', 'CandidateUnreachable'];
  const sinks = notified.map((name) => ({ name, kind: as.kind, sent: 1 }));
  const notices: Status['notices'] = {
    last: 1,
    outbox: [{ ...as, id: 1, state: 'firing', subject, time: since, to: notified }],
    troubles: [
      {
        subject,
        reason,
        since,
        reasonSince: since,
        toldReason: `${reason}/b`,
        told: notified,
        as,
        ofIncident: true,
      },
    ],
    incident: { since, lastTime: since, happened: [], outages: [], sinks },
  };
  const status = after({ notices }, [100, [standbyDown]], [40, []]);
  const pair = ['ProtectionLost firing protection', 'ProtectionLost resolved protection'];
  assert.deepEqual(outline(sentTo(status, 'chat')), pair);
  assert.deepEqual(outline(sentTo(status, 'hook')), [...pair, 'ProtectionLost news outage']);
});
