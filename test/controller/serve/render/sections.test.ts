import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LagHistory } from '../../../../controller/serve/page/lag-history.ts';
import { pageView } from '../../../../controller/serve/page/page-view.ts';
import { plainPaint } from '../../../../controller/serve/render/paint.ts';
import { changeSections } from '../../../../controller/serve/render/sections.ts';
import { recordText, statusText } from '../../../../controller/serve/render/status-text.ts';
import type { Status, TransitionRecord } from '../../../../crd/status.ts';
import { plainUnit } from '../../../support/node/plain-unit.ts';
import {
  ago,
  groupView,
  machine,
  now,
  primary,
  replicaOf,
  settledStatus,
} from '../../commands/cli/view-fixture.ts';

const linesOf = (title: string, status: Status) =>
  changeSections(status, { now }).find((section) => section.title === title)?.lines ?? [];

const change = (cause: string, seconds: number): TransitionRecord => {
  const time = ago(seconds);
  return {
    kind: 'Switchover',
    from: 'ct100',
    to: 'ct101',
    epoch: 2,
    cause,
    startTime: time,
    completionTime: time,
  };
};

test('a failed rollout is shown until the primary moves for another reason than its rollback', () => {
  const times = { startTime: ago(200), completionTime: ago(100) };
  const last = {
    request: 'r',
    steps: [],
    step: 'Switchover' as const,
    node: 'ct101',
    message: 'No.',
    ...times,
  };
  const rollouts = { last: { ...last, outcome: 'Failed' as const } };
  const shown = (record: TransitionRecord) => linesOf('Rollout', { rollouts, history: [record] }).length;
  assert.deepEqual(
    [change('Requested', 300), change('PutBack', 99), change('Requested', 50)].map(shown),
    [1, 1, 0],
  );
});

test('repairs are listed for a day', () => {
  const repair = (node: string, seconds: number) => ({
    kind: 'crashedRedis',
    node,
    since: ago(seconds),
    time: ago(seconds),
    attempts: 2,
  });
  const lines = linesOf('Recent repairs', { repairs: [repair('ct100', 60), repair('ct101', 90_000)] });
  assert.equal(lines.length, 1);
  assert.match(String(lines[0]), /crashed Redis on ct100 is started again \(2 attempts\)/);
});

test('a snapshot that a finding names is not listed again', () => {
  const preserved = ['new', 'old'].map((name) => ({
    node: 'ct100',
    path: `/${name}.rdb`,
    bytes: 1,
    epoch: 2,
  }));
  const remedies = [{ on: 'the controller', args: ['understudy', 'dismiss', 'ct100/new'] }];
  const findings = [
    { reason: 'DataPreserved', severity: 'info', subject: 'ct100', message: '', remedies } as const,
  ];
  assert.deepEqual(linesOf('Preserved snapshots', { preserved, findings }), [
    'ct100/old (1 B), from epoch 2',
  ]);
});

test('the web UI has the newest event first, the last backup, and the steps of a change on one axis', () => {
  const outage = {
    cause: 'Requested',
    startTime: ago(60),
    unitsStartTime: ago(58),
    heartbeatTime: ago(50),
    endTime: ago(50),
  };
  const events = [1, 2].map((id) => ({
    id,
    time: ago(9 - id),
    kind: 'done' as const,
    severity: 'info' as const,
    reason: 'Any',
    message: `Event ${id}.`,
  }));
  const lastTransition = { ...change('Requested', 60), promoteSeconds: 1.1, unitsSeconds: 0.549, outage };
  const status = { ...settledStatus, events, lastTransition, backups: { lastGoodTime: ago(120) } };
  const view = pageView(groupView({ status }), 'group', new LagHistory());
  assert.deepEqual(
    view.events.map(({ words }) => words[0]?.text),
    ['Event 2.', 'Event 1.'],
  );
  const backup = view.sections.find(({ title }) => title === 'Last good backup on record');
  assert.match(JSON.stringify(backup), /are not counted.*understudy backups/);
  assert.deepEqual(
    view.change?.steps.map(({ name, share }) => `${name} ${share.toFixed(2)}`),
    ['promoted 0.11', 'programs started 0.20', 'first heartbeat 1.00'],
  );
});

test('without a controller, a stop by the watchdog that is not on record comes before an earlier one', () => {
  const earlier = { ...change('StoppedByWatch', 3_600), to: 'ct100' };
  const host = { ...machine('stopped'), stoppedByWatchdogSeconds: 20 };
  const view = groupView({
    status: { ...settledStatus, history: [earlier] },
    nodes: [{ name: 'ct100', redis: primary, host }],
    controllerRunning: false,
  });
  const stops = (verbose: boolean) =>
    statusText(view, { columns: 200, paint: plainPaint }, { verbose }).match(
      /(?<=ct100 stopped its programs at )\S+/g,
    );
  assert.deepEqual(stops(true), [ago(20), ago(3_600)]);
  assert.deepEqual(stops(false), [ago(20)]);
});

test('a time in the future is not shown as an age', () => {
  const shown = (seconds: number) =>
    JSON.stringify(changeSections({ lastTransition: change('Requested', seconds) }, { now }));
  assert.match(shown(30), /epoch 2, 30 s ago/);
  assert.match(shown(-30), /epoch 2, in the future/);
});

test('status shows the last drill only if it has failed, also without a schedule', () => {
  const shows = (outcome: 'Passed' | 'Failed') => {
    const times = { steps: [], startTime: ago(60), completionTime: ago(50) };
    const last = {
      request: 'r',
      kind: 'switchover',
      from: 'ct100',
      outcome,
      message: 'The verdict.',
      ...times,
    } as const;
    const view = groupView({ status: { ...settledStatus, drills: { last } } });
    return statusText(view, { columns: 200, paint: plainPaint }).includes('The verdict.');
  };
  assert.deepEqual([shows('Passed'), shows('Failed')], [false, true]);
});

test('without a controller, status claims no failover, and calls no outage over while the primary is down', () => {
  const outage = {
    cause: 'PrimaryHung',
    startTime: ago(90),
    detectionTime: ago(90),
    writesStopTime: ago(90),
    writesResumeTime: ago(80),
    endTime: ago(80),
  };
  const view = groupView({
    status: {
      ...settledStatus,
      outage,
      primaryLastSeen: { replicationId: 'id-1', offset: 52_000, time: ago(1) },
    },
    nodes: [
      {
        name: 'ct100',
        redis: { state: 'refused' },
        host: Object.assign(machine('stopped'), { redisUnit: plainUnit('redis-server.service', 'failed') }),
      },
      {
        name: 'ct101',
        redis: { ...replicaOf('10.92.3.27'), link: 'down', linkDownSeconds: 0 },
        host: machine('stopped'),
      },
    ],
    controllerRunning: false,
  });
  assert.equal(view.decision.verdict.change?.kind, 'Failover');
  assert.doesNotMatch(statusText(view, { columns: 200, paint: plainPaint }), /taking over|outage is over/);
});

test('a timeline whose start the controller has not seen says that each time is a lower bound', () => {
  const outage = { cause: 'PrimaryHostDown', startTime: ago(12), detectionTime: ago(11), atLeast: true };
  const lastTransition = { ...change('PrimaryHostDown', 10), kind: 'Failover' as const, outage };
  assert.equal(
    linesOf('Last change', { lastTransition }).at(-1),
    'detected after at least 1.0 s, failover started after at least 2.0 s',
  );
});

test('the record alone shows an open change in its section, and not as a finding too', () => {
  const { kind, from, to, epoch, cause, startTime } = change('Requested', 1);
  const transition = { kind, from, to, epoch, cause, startTime, fromEpoch: 1, step: 'HandOver' as const };
  const findings = [
    { reason: 'NoPersistence', severity: 'warning', message: 'No persistence.', since: ago(1) },
    { reason: 'SwitchoverInProgress', severity: 'info', message: 'The primary moves.', since: ago(1) },
  ] as const;
  const status = {
    ...settledStatus,
    transition,
    findings: findings.map((one) => ({ ...one, subject: 'ct100' })),
  };
  const record = { ...groupView().document, controllerRunning: true, status };
  const text = recordText(record, now, { columns: 80, paint: plainPaint });
  assert.match(text, /^In progress$/m);
  assert.doesNotMatch(text, /info: SwitchoverInProgress/);
});
