import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SinkSpec } from '../../../crd/spec/notify-spec.ts';
import type { ReportedFinding } from '../../../crd/status/finding-status.ts';
import type { Notice } from '../../../crd/status/notice-status.ts';
import type { Status } from '../../../crd/status.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { withNotices } from '../../../reconcilers/notices/with-notices.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import { simSpec } from '../../support/world/sim-group.ts';

const start = Date.parse('2026-12-24T12:00:00Z');
const slack = { urlFrom: { env: 'URL' } };

function finding(severity: ReportedFinding['severity'], key: string, condition?: string): ReportedFinding {
  const [reason = '', ...subject] = key.split('/');
  const about = { reason, severity, subject: subject.join('/'), message: `${key}.` };
  return condition === undefined ? about : { ...about, condition };
}

/** Returns a function that keeps some findings up for a time, and returns what is sent meanwhile. */
function timeline(status: Status = {}, notify: SinkSpec[] = [{ slack }]) {
  const spec = { ...simSpec(['a', 'b']), notify };
  let now = start;
  return (seconds: number, findings: ReportedFinding[], more: Status = {}): Notice[] => {
    const last = status.notices?.last ?? 0;
    for (const end = now + seconds * 1000; now < end; now += 1000)
      status = withNotices({ spec, status, now, wall: agreedWall }, { ...status, ...more, findings });
    return (status.notices?.outbox ?? []).filter(({ id }) => id > last);
  };
}

const summary = (sent: readonly Notice[]): string[] =>
  sent.map(({ state, subject }) => `${state} ${subject}`);

const standbyDown = finding('warning', 'CandidateUnreachable/b', 'FailoverReady');
const risk = finding('warning', 'LoginWrong/b', 'FailoverReady');
const primaryDead = finding('critical', 'PrimaryProcessDead/a', 'PrimaryAvailable');
const crashLoop = finding('critical', 'UnitsNotRunning/a', 'UnitsPlaced');
const hung = finding('critical', 'ProgramHung/bot', 'ProgramsAlive');
const maxClients = finding('warning', 'MaxClientsNear/b');

const replacements: readonly (readonly [ReportedFinding, ReportedFinding])[] = [
  [maxClients, standbyDown],
  [maxClients, finding('info', 'NodeDrained/b', 'FailoverReady')],
  [maxClients, finding('warning', 'NoPersistence/b')],
  [maxClients, primaryDead],
  [finding('warning', 'NoPersistence/group'), standbyDown],
  [finding('warning', 'CheckFailed/b/bot', 'FailoverReady'), standbyDown],
  [primaryDead, finding('critical', 'OutOfMemory/a')],
  [crashLoop, hung],
  [hung, finding('warning', 'HeartbeatUnreadable/bot', 'ProgramsAlive')],
  [
    finding('warning', 'DrillOverdue/group', 'DrillsPass'),
    finding('warning', 'DrillFailed/group', 'DrillsPass'),
  ],
  [standbyDown, finding('critical', 'Unconnected/group', 'Ready')],
];

for (const [first, second] of replacements)
  test(`${first.reason} is not resolved while ${second.reason} replaces it, and then gives no length`, () => {
    const run = timeline();
    const [{ subject } = assert.fail('nothing fired')] = run(100, [first]);
    assert.ok(!summary(run(200, [second])).includes(`resolved ${subject}`));
    const end = run(70, []).find((notice) => notice.subject === subject && notice.state === 'resolved');
    assert.doesNotMatch(end?.text ?? assert.fail('not resolved'), /lasted|5 min/);
  });

test('an older warning about the same node delays no recovery, but the recovery mentions it', () => {
  const run = timeline();
  const older = finding('warning', 'NoPersistence/b');
  run(100, [older]);
  run(100, [older, maxClients]);
  const sent = run(40, [older]);
  assert.deepEqual(summary(sent), ['resolved MaxClientsNear/b']);
  assert.match(sent[0]?.text ?? '', /Other problems remain.*understudy status$/);
});

test('a latent fault of the same node delays no recovery, although it is critical', () => {
  const run = timeline();
  const latent = finding('critical', 'ScriptsBypassFence/b');
  run(100, [latent]);
  run(100, [latent, maxClients]);
  assert.deepEqual(summary(run(40, [latent])), ['resolved MaxClientsNear/b']);
});

test('the primary recovers after a failover, though the old one stays down for minutes', () => {
  const run = timeline();
  run(40, [primaryDead]);
  assert.deepEqual(run(170, [{ ...standbyDown, subject: 'a' }]), []);
  const sent = run(20, [{ ...standbyDown, subject: 'a' }]);
  assert.deepEqual(summary(sent), ['resolved primary', 'firing protection']);
});

test('an incident dates from before the brief recoveries that delayed its alert', () => {
  const run = timeline();
  for (let round = 0; round < 3; round += 1) {
    run(10, []);
    run(20, [crashLoop]);
  }
  assert.match(run(40, [])[0]?.text ?? '', /began no later than 2026-12-24 12:00:10Z/);
});

const oneCause: Readonly<Record<string, ReportedFinding[]>> = {
  primary: [primaryDead, crashLoop, standbyDown],
  units: [crashLoop, finding('critical', 'UnitsNotRunning/a/bot', 'UnitsPlaced'), hung],
  protection: [standbyDown, risk, finding('warning', 'ResyncHeldBack/b', 'ReplicaInSync')],
};

for (const [subject, findings] of Object.entries(oneCause))
  test(`${findings[0]?.reason} and its consequences are one notification`, () => {
    const sent = timeline()(200, findings);
    assert.deepEqual(summary(sent), [`firing ${subject}`]);
    for (const { message } of findings) assert.ok(sent[0]?.text.includes(message), message);
  });

test('a title claims an outage only for findings that prove one', () => {
  const titleOf = (one: ReportedFinding) => timeline()(70, [one])[0]?.title;
  assert.equal(titleOf(standbyDown), 'No failover is possible');
  assert.equal(titleOf(primaryDead), 'No primary takes writes');
  const isolated = { ...primaryDead, reason: 'PrimaryIsolated' };
  assert.notEqual(
    timeline()(70, [{ ...primaryDead, reason: 'PrimaryHung' }, isolated])[0]?.title,
    titleOf(primaryDead),
  );
  assert.notEqual(titleOf(risk), titleOf(standbyDown));
  for (const reason of [
    'PrimaryDiskFailing',
    'PrimaryUnauthorised',
    'OtherFailoverAgent',
    'SplitBrainUndecided',
  ])
    assert.notEqual(titleOf({ ...primaryDead, reason }), titleOf(primaryDead), reason);
});

test('the title and the text of an alert agree on whether writes are down', () => {
  for (const reason of Object.values(Reason).filter((one) => /^(Primary|NoPrimary)/.test(one))) {
    const [{ title = '', text = '' } = {}] = timeline()(70, [{ ...primaryDead, reason }]);
    assert.equal(title === 'No primary takes writes', text.startsWith('Writes are down.'), reason);
  }
  const [alert] = timeline()(70, [{ ...primaryDead, reason: Reason.PrimaryHostDown }]);
  assert.equal(alert?.title, 'Writes may be down');
});

test('a further finding updates the trouble at every sink, and replaces its alert', () => {
  const run = timeline({}, [
    { name: 'day', afterSeconds: 5, slack },
    { name: 'night', afterSeconds: 20, slack },
  ]);
  const [day, night] = run(30, [risk]);
  assert.deepEqual(day?.alert, night?.alert);
  const [update, ...more] = run(60, [risk, finding('warning', 'NoRoomForCopy/a', 'FailoverReady')]);
  assert.deepEqual([update?.to, update?.replaces?.alert, more], [['day', 'night'], day?.alert, []]);
  assert.notDeepEqual(update?.alert, day?.alert);
  assert.deepEqual(run(40, [])[0]?.alert, update?.alert);
});

test('troubles that a release stored are not sent again, and resolve', () => {
  const since = new Date(start - 60_000).toISOString();
  const as = { kind: 'ProtectionLost', severity: 'warning', title: 'Old', text: 'Old.' } as const;
  const stored = (subject: string, reason: string) => ({
    subject,
    reason,
    since,
    reasonSince: since,
    toldReason: reason,
    told: ['slack'],
    as,
  });
  const alerts = [
    stored('protection', 'CandidateUnreachable'),
    stored('MaxClientsNear/b', 'MaxClientsNear warning'),
    stored('NoRoomForCopy/a', 'NoRoomForCopy warning'),
  ];
  const run = timeline({ notices: { last: 3, troubles: alerts } });
  assert.deepEqual(
    run(100, [standbyDown, maxClients]).map(({ subject }) => subject),
    ['NoRoomForCopy/a'],
  );
  assert.deepEqual(summary(run(40, [])), ['resolved protection', 'resolved MaxClientsNear/b']);
});

test('a restore notifies nobody while it proceeds, but does when it is stuck or has failed', () => {
  const run = timeline();
  const restoring = finding('info', 'RestoreInProgress/a', 'PrimaryAvailable');
  const consequences = [hung, standbyDown, finding('critical', 'SplitBrain/b')];
  assert.deepEqual(run(600, [...consequences, restoring]), []);
  const stuck = run(100, [{ ...restoring, severity: 'critical' }, ...consequences]);
  assert.deepEqual(summary(stuck), ['firing primary']);
  const ended = (kind: 'Cancelled' | 'Failed'): Status => ({
    restores: { last: { request: kind, completionTime: '', failure: { kind, message: 'Why.' } } },
  });
  assert.deepEqual(run(5, [], ended('Cancelled')), []);
  assert.deepEqual(summary(run(5, [], ended('Failed'))), ['news restore']);
});

test('a new finding is notified though the cause of its trouble keeps changing', () => {
  const run = timeline();
  run(70, [standbyDown]);
  const sent = ['CandidateSyncing', 'CandidateLinkDown', 'CandidateSyncing', 'CandidateLinkDown'].flatMap(
    (reason) => run(20, [{ ...standbyDown, reason }, risk]),
  );
  assert.deepEqual(summary(sent), ['firing protection']);
});

test('a passing state on the way back from an outage is not notified', () => {
  const run = timeline();
  run(70, [standbyDown]);
  run(300, [primaryDead, standbyDown]);
  assert.deepEqual(run(20, [{ ...standbyDown, reason: 'CandidateSyncing' }]), []);
});

const outage = { cause: 'PrimaryProcessDead', startTime: new Date(start + 100_000).toISOString() };

test('no recovery says that nothing is to do while programs are down or another alert is open', () => {
  const down = timeline();
  down(100, [maxClients]);
  assert.match(down(40, [], { outage })[0]?.text ?? '', /^Resolved: [^.]*\.$/);
  const run = timeline();
  run(100, [maxClients, crashLoop]);
  run(20, [crashLoop]);
  const [first, last] = run(60, []);
  assert.doesNotMatch(first?.text ?? assert.fail('nothing was resolved'), /need not/);
  assert.match(last?.text ?? '', /need not do anything/);
});

test('the alert about programs counts from the start of their outage, after a failover or a switchover', () => {
  const time = new Date(start).toISOString();
  const sentAfter = (kind: 'Failover' | 'Switchover', cause: string): string[] => {
    const lastTransition = { kind, cause, to: 'b', epoch: 2, startTime: time, completionTime: time };
    const loading = { cause, startTime: time, unitsStartTime: time };
    const run = timeline({ currentPrimary: 'b', lastTransition, outage: loading });
    run(30, []);
    return summary(run(5, [{ ...crashLoop, reason: 'ProgramsDown' }]));
  };
  assert.deepEqual(sentAfter('Failover', 'PrimaryProcessDead'), ['firing units']);
  assert.deepEqual(sentAfter('Switchover', 'Requested'), ['firing units']);
});
