/** A command probes for itself, without the controller's memory, and may catch a move or a shutdown half-way. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Outage } from '../../../crd/status/outage-status.ts';
import type { Status, Transition } from '../../../crd/status.ts';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import { runAfter, type UnitRun } from '../../../reconcilers/facts/programs/unit-run.ts';
import { headlineOf } from '../../../reconcilers/notices/headline.ts';
import { planFor } from '../../../reconcilers/plan/plan-for.ts';
import { decidePrimary } from '../../../reconcilers/primary/decide-primary.ts';
import { downtimeFigure } from '../../../reconcilers/report/change-lines.ts';
import { conditionsOf } from '../../../reconcilers/report/conditions.ts';
import { whyNotAlive } from '../../../reconcilers/report/hung-units.ts';
import { plainUnit } from '../../support/node/plain-unit.ts';
import { units } from '../../support/world/sim-group.ts';
import { ago, type GroupOptions, groupOf, machine, now, primaryView } from '../group-of.ts';

function reportOf(options: GroupOptions) {
  const group = groupOf(options);
  const verdict = decidePrimary(group);
  return { ...group.status, ...conditionsOf(group, verdict, planFor(group, verdict)) };
}

const findingOf = (reason: string, options: GroupOptions) =>
  reportOf(options).findings.find((one) => one.reason === reason);
const criticalIn = (options: GroupOptions): string[] =>
  reportOf(options).findings.flatMap(({ severity, reason }) => (severity === 'critical' ? reason : []));

const switchover = (from: string, to: string): Transition => ({
  kind: 'Switchover',
  cause: 'Requested',
  from,
  to,
  epoch: 3,
  fromEpoch: 2,
  step: 'StartUnits',
  startTime: ago(1),
});
const moving = { spec: { primary: 'ct101' }, status: { transition: switchover('ct100', 'ct101') } };
const condition = (type: string, status: 'True' | 'False', seconds: number): Status => ({
  conditions: [
    { type, status, reason: 'Any', message: '', observedGeneration: 1, lastTransitionTime: ago(seconds) },
  ],
});

test('programs that have reached the target between two probes are not called misplaced', () => {
  const nodes = { ct100: { host: machine('stopped') }, ct101: { host: machine('running') } };
  assert.deepEqual(criticalIn({ ...moving, nodes }), []);
});

test('programs that run on both ends of a move are misplaced', () => {
  assert.deepEqual(criticalIn({ ...moving, nodes: { ct101: { host: machine('running') } } }), [
    'UnitsMisplaced',
  ]);
});

test('programs that a shutdown has stopped are critical only if the move away takes 30 s', () => {
  const nodes = { ct100: { host: machine('stopped', { leaving: 'waits' }) } };
  assert.deepEqual(criticalIn({ nodes }), []);
  assert.match(findingOf('UnitsNotRunning', { nodes })?.message ?? '', /shutting down/);
  const after = (seconds: number) =>
    criticalIn({ nodes, status: { outage: { startTime: ago(seconds), cause: 'NodeStopping' } as Outage } });
  assert.deepEqual([after(29), after(30)], [[], ['ProgramsDown']]);
});

test('the programs of a standby that shuts down are not called loading', () => {
  const spec = { units: groupOf().spec.units.map((unit) => ({ ...unit, standby: 'Warm' as const })) };
  const stopped = {
    units: units.map((name) => ({ ...plainUnit(name, 'stopped'), gate: 'closed' as const })),
  };
  const waitsOn = (more: object) =>
    findingOf('WaitingForPrograms', {
      spec,
      status: { internal: { provenGates: [...units] } },
      nodes: { ct101: { host: machine('stopped', { ...stopped, ...more }) } },
    });
  assert.ok(waitsOn({}));
  assert.equal(waitsOn({ leaving: 'goes' }), undefined);
});

test('the end of a trial is named only by whoever has seen the programs before', () => {
  const status = { transition: switchover('ct101', 'ct100') };
  const textFor = (probes: readonly number[]) => {
    const runOf = (name: string) =>
      probes.reduce<UnitRun | undefined>(
        (run, at) => runAfter(run, plainUnit(name, 'running'), at),
        undefined,
      ) as UnitRun;
    const unitRuns = Object.fromEntries(units.map((name) => [name, runOf(name)]));
    return (
      findingOf('SwitchoverInProgress', { status, nodes: { ct100: { memory: { unitRuns } } } })?.message ?? ''
    );
  };
  assert.match(textFor([now - 5_000, now]), /watches them until \d{4}/);
  assert.match(textFor([now]), /still watches them\./);
});

test('a rollout that has moved the primary is not said to call for a handover', () => {
  const message = 'b is primary during a rollout.';
  const finding = { reason: 'RolloutInProgress', severity: 'info', condition: 'PrimaryAsRequested' } as const;
  const findings = [{ ...finding, subject: 'group', message }];
  assert.ok(headlineOf({ currentPrimary: 'b', findings })?.message.startsWith(message));
});

test('a heartbeat in Redis is not called unreadable for the time that Redis was down', () => {
  const heartbeat = { redis: { key: 'beat' }, staleAfterSeconds: 10, startupSeconds: 120 };
  const reasonAfter = (seconds: number) => {
    const base = groupOf({ status: condition('PrimaryAvailable', 'True', seconds) });
    const [first = ''] = units;
    const known = { source: '', readAt: now - 2_000, goodAt: now - 60_000, movedAt: now - 60_000 };
    const spec = { ...base.spec, units: base.spec.units.map((unit) => ({ ...unit, heartbeat })) };
    const group = { ...base, spec, memory: { ...base.memory, heartbeats: { [first]: known } } };
    return whyNotAlive(group, nodeOf(group, 'ct100')).map(({ reason }) => reason);
  };
  assert.ok(!reasonAfter(2).includes('HeartbeatUnreadable'));
  assert.ok(reasonAfter(6).includes('HeartbeatUnreadable'));
});

test('an old primary whose Redis answers before its host is a warning, with a way to give up, only after 10 s', () => {
  const [early, late] = [1, 10].map((seconds) => {
    const redis = primaryView({ replicationId: 'id-2', runId: 'run-2', replicas: [] });
    const memory = { hostMissingSince: now - seconds * 1000 };
    return findingOf('PreserveImpossible', {
      nodes: { ct101: { redis, host: { state: 'silent' }, memory } },
    });
  });
  assert.deepEqual([early?.severity, early?.remedies, late?.severity], ['info', undefined, 'warning']);
  assert.match(late?.message ?? '', /accept-data-of/);
});

test('no failback is advised to a node where a warm program keeps ending', () => {
  const [first = ''] = units;
  const spec = {
    primary: 'ct101',
    units: groupOf().spec.units.map((unit) => ({ ...unit, standby: 'Warm' as const })),
  };
  const host = machine('running', {
    units: units.map((name) => ({ ...plainUnit(name, 'running'), gate: 'waiting' })),
  });
  const adviceAfter = (crashes: number) => {
    const memory = { unitRuns: { [first]: { ends: crashes, crashes, upSince: now } } };
    const status = { lastRequestedPrimary: 'ct101' };
    return findingOf('FailedOver', { spec, status, nodes: { ct101: { host, memory } } })?.message ?? '';
  };
  assert.match(adviceAfter(0), /run: understudy failback/);
  assert.match(adviceAfter(3), /First fix why the programs cannot run on ct101\.$/);
});

test('the downtime of a primary that may only have been cut off is an upper bound', () => {
  const figures = ['PrimaryHostDown', 'PrimaryProcessDead'].map((cause) => downtimeFigure({ cause }, 10));
  assert.deepEqual(figures, ['up to 10 s', '10 s']);
});

test('a second primary whose write fence has closed is not critical, even before a write was tried there', () => {
  const severityWith = (config: Record<string, string>) => {
    const redis = primaryView({ replicationId: 'id-2', runId: 'run-2', replicas: [], config });
    return findingOf('SplitBrain', { nodes: { ct101: { redis } } })?.severity;
  };
  assert.deepEqual(
    [severityWith({ 'min-replicas-to-write': '1' }), severityWith({})],
    ['warning', 'critical'],
  );
});

/** The report while the first program runs on ct100, where it has failed for a minute. Its last run lasted `lastedMs`. */
function afterFailures(run: Pick<UnitRun, 'crashes' | 'lastedMs'>, upMs: number) {
  const [first = ''] = units;
  const upSince = now - upMs;
  const memory = {
    unitRuns: { [first]: { ...run, ends: run.crashes, seen: 'running' as const, upSince } },
    unitFailures: { [first]: { since: upSince - 60_000, at: upSince } },
  };
  const report = reportOf({ nodes: { ct100: { memory } } });
  return { ...report, headline: headlineOf(report)?.message ?? '' };
}

test('a program that has outlived its failed runs is said to run again, with no all-clear', () => {
  const { headline, findings, conditions } = afterFailures({ crashes: 5, lastedMs: 2_000 }, 6_000);
  assert.match(headline, /failed on ct100, but has run since \d{4}/);
  assert.doesNotMatch(JSON.stringify(findings), /keeps ending|cannot run/);
  assert.equal(conditions.find(({ type }) => type === 'Ready')?.status, 'False');
});

test('a program keeps ending for as long as its run is like the failed ones', () => {
  assert.match(afterFailures({ crashes: 5, lastedMs: 0 }, 3_000).headline, /keeps ending/);
  assert.match(afterFailures({ crashes: 5, lastedMs: 8_000 }, 12_000).headline, /keeps ending/);
});

test('the headline names a failed program before it has crashed three times on a new primary', () => {
  assert.match(afterFailures({ crashes: 0 }, 1_000).headline, /failed on ct100, but has run since/);
  assert.match(afterFailures({ crashes: 1, lastedMs: 2_000 }, 1_000).headline, /cannot run on ct100/);
});
