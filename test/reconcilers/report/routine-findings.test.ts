import assert from 'node:assert/strict';
import { test } from 'node:test';
import { drainAnnotation } from '../../../crd/annotations.ts';
import type { Outage } from '../../../crd/status/outage-status.ts';
import type { Status } from '../../../crd/status.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { planFor } from '../../../reconcilers/plan/plan-for.ts';
import { decidePrimary } from '../../../reconcilers/primary/decide-primary.ts';
import { conditionsOf } from '../../../reconcilers/report/conditions.ts';
import { eventsOf } from '../../../reconcilers/report/events.ts';
import { type SimGroup, units } from '../../support/world/sim-group.ts';
import { runLoop, settledGroup } from '../../support/world/sim-steps.ts';
import { ago, type GroupOptions, groupOf, machine, primaryView, replicaOf } from '../group-of.ts';

function findingsOf(options: GroupOptions) {
  const group = groupOf(options);
  const verdict = decidePrimary(group);
  return conditionsOf(group, verdict, planFor(group, verdict)).findings;
}

const severityOf = (reason: string, options: GroupOptions): string | undefined =>
  findingsOf(options).find((one) => one.reason === reason)?.severity;

const failing = (type: string, seconds: number): Status => ({
  conditions: [
    {
      type,
      status: 'False',
      reason: 'Any',
      message: '',
      observedGeneration: 1,
      lastTransitionTime: ago(seconds),
    },
  ],
});

const isNew = { inSync: undefined };
const empty = { keys: 0, replicationId: 'id-2', offset: 0 };

test('a second primary is no split brain only if it is empty, new, and just being joined', () => {
  const redis = primaryView(empty);
  const cases: GroupOptions[] = [
    { nodes: { ct101: { redis, recorded: isNew } } },
    { nodes: { ct101: { redis: { ...redis, keys: 1 }, recorded: isNew } } },
    { nodes: { ct101: { redis } } },
    { nodes: { ct101: { redis, recorded: isNew } }, status: failing('ReplicaInSync', 30) },
  ];
  const severities = cases.map((options) => severityOf('SplitBrain', options));
  assert.deepEqual(severities, [undefined, 'critical', 'critical', 'critical']);
});

test('the old primary is no split brain while it refuses all writes and is being made a replica', () => {
  const times = { startTime: ago(60), completionTime: ago(60) };
  const status: Status = {
    lastTransition: {
      kind: 'Failover',
      from: 'ct101',
      to: 'ct100',
      epoch: 1,
      cause: 'PrimaryHostDown',
      ...times,
    },
  };
  const fencedWith = (value: string) => {
    const config = { 'min-replicas-to-write': value };
    return { ct101: { redis: primaryView({ replicationId: 'id-2', runId: 'run-2', replicas: [], config }) } };
  };
  const cases: GroupOptions[] = [
    { status, nodes: fencedWith('1000') },
    { status, nodes: fencedWith('1001') },
    { status, nodes: fencedWith('1') },
    { status, nodes: fencedWith('0') },
    { status, nodes: fencedWith('1000'), spec: { paused: true } },
    { nodes: fencedWith('1000') },
  ];
  assert.deepEqual(
    cases.map((options) => severityOf('SplitBrain', options)),
    [undefined, undefined, 'warning', 'critical', 'warning', 'warning'],
  );
});

test('a link that is down is a warning, except in the first seconds of a new standby', () => {
  const redis = replicaOf('ct100', { ...empty, link: 'down' });
  const cases: GroupOptions[] = [
    { nodes: { ct101: { redis, recorded: isNew } }, status: failing('ReplicaInSync', 29) },
    { nodes: { ct101: { redis, recorded: isNew } }, status: failing('ReplicaInSync', 30) },
    { nodes: { ct101: { redis } } },
  ];
  const severities = cases.map((options) => severityOf('CandidateLinkDown', options));
  assert.deepEqual(severities, ['info', 'warning', 'warning']);
});

test('a wrong replication login becomes a warning, with an event, if its repair does not work', () => {
  const nodes = { ct100: { redis: primaryView({ replicationLogin: 'wrong' }) } };
  const first = { findings: findingsOf({ nodes }) };
  const later = { findings: findingsOf({ nodes, status: { ...first, ...failing('FailoverReady', 30) } }) };
  const severities = (before: Status, after: Status) =>
    eventsOf(before, after, { wall: agreedWall })
      .filter(({ reason }) => reason === 'LoginWrong')
      .map(({ severity }) => severity);
  assert.deepEqual([severities({}, first), severities(first, later)], [['info'], ['warning']]);
});

/** Runs the loop, and returns each severity and reason that status has under `condition` meanwhile. */
async function reportedUnder(condition: string, group: SimGroup, seconds: number): Promise<string[]> {
  const seen = new Set<string>();
  const afterPass = (): void => {
    for (const one of group.status.findings ?? [])
      if (one.condition === condition) seen.add(`${one.severity} ${one.reason}`);
  };
  await runLoop(group, seconds, { afterPass });
  return [...seen];
}

test('a primary that is back from a reboot before its sshd raises nothing critical about its programs', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  const { world } = group;
  world.cut('@host', 'a', true);
  world.power('a', false);
  world.power('a', true);
  assert.deepEqual(await reportedUnder('UnitsPlaced', group, 3), ['info CandidateHostSilent']);
  world.cut('@host', 'a', false);
  assert.deepEqual(await reportedUnder('UnitsPlaced', group, 5), ['info UnitsNotRunning']);
});

test('a silent host of the primary is critical after 10 s', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  group.world.cut('@host', 'a', true);
  assert.equal((await reportedUnder('UnitsPlaced', group, 12)).at(-1), 'critical CandidateHostSilent');
});

test('a program that has crashed, or whose start is refused, is critical at once', async () => {
  const [program = ''] = units;
  const crashed = await settledGroup(['a', 'b'], 15);
  crashed.world.crashUnit('a', program);
  assert.equal((await reportedUnder('UnitsPlaced', crashed, 1))[0], 'critical UnitsNotRunning');
  const refused = await settledGroup(['a', 'b'], 15);
  refused.world.refuseStarts.add('a');
  refused.world.stopUnit('a', program);
  assert.equal((await reportedUnder('UnitsPlaced', refused, 2)).at(-1), 'critical UnitsNotRunning');
});

test('programs that a switchover has stopped are no fault, even if their stop timed out or took long', () => {
  const stopped = (state: 'stopped' | 'failed', seconds: number, crashes = 0) => {
    const unitRuns = Object.fromEntries(units.map((name) => [name, { ends: 1, crashes, upSince: 0 }]));
    const options = {
      spec: { primary: 'ct101' },
      nodes: { ct100: { host: machine(state), memory: { unitRuns } } },
    };
    const status = { findings: findingsOf(options), ...failing('UnitsPlaced', seconds) };
    return severityOf('UnitsNotRunning', { ...options, status });
  };
  assert.deepEqual([stopped('failed', 1), stopped('stopped', 20)], ['info', 'info']);
  assert.equal(stopped('failed', 1, 1), 'info', 'an exit counts as a crash until the stop is confirmed');
});

test('a released program is no fault, even if the stop for its hold has left the unit failed', () => {
  assert.equal(severityOf('UnitsNotRunning', { nodes: { ct100: { host: machine('failed') } } }), 'info');
});

test('a switchover that keeps the programs down for 30 s is critical, and so is one after their crash', () => {
  const criticalAfter = (seconds: number, cause: string) =>
    findingsOf({
      spec: { primary: 'ct101' },
      nodes: { ct100: { host: machine('failed') } },
      status: { outage: { startTime: ago(seconds), cause } as Outage },
    })
      .filter(({ severity }) => severity === 'critical')
      .map(({ reason }) => reason);
  assert.deepEqual(
    [
      criticalAfter(29, 'PrimaryRequested'),
      criticalAfter(30, 'PrimaryRequested'),
      criticalAfter(1, 'UnitsNotRunning'),
    ],
    [[], ['ProgramsDown'], ['ProgramsDown']],
  );
});

test('an undrain raises no warning while the next probe is about to start the watchdog', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  group.annotations = { [drainAnnotation]: 'b' };
  await runLoop(group, 60);
  group.annotations = {};
  assert.deepEqual(await reportedUnder('FailoverReady', group, 5), ['info FencingMissing']);
});

test('a watchdog that does not start is a warning after 10 s', () => {
  const lease = { state: 'absent', seconds: 0 } as const;
  const nodes = { ct100: { recorded: { lease }, host: machine('running', { lease }) } };
  const first = { findings: findingsOf({ nodes }) };
  const after = (seconds: number) =>
    severityOf('FencingMissing', { nodes, status: { ...first, ...failing('FailoverReady', seconds) } });
  assert.deepEqual([after(9), after(10)], ['info', 'warning']);
});

test('a third node that is still joining puts no failover at risk, unless the programs would wait for it', () => {
  const redis = replicaOf('ct100', { ...empty, link: 'down', replicationLogin: 'wrong' });
  const atRisk = (nodes: NonNullable<GroupOptions['nodes']>) => {
    const findings = findingsOf({ nodes });
    assert.ok(findings.some(({ reason }) => reason === 'LoginWrong'));
    return findings.some(({ condition }) => condition === 'FailoverReady');
  };
  const joining = { redis, recorded: isNew };
  assert.equal(atRisk({ ct102: joining }), false);
  assert.equal(atRisk({ ct102: { redis } }), true);
  assert.equal(atRisk({ ct101: joining }), true);
  const hasSynced = replicaOf('ct100', { link: 'down', replicationLogin: 'wrong' });
  assert.equal(atRisk({ ct102: { ...joining, redis: hasSynced } }), true);
  assert.equal(atRisk({ ct102: { ...joining, redis: { ...redis, otherAgent: true } } }), true);
  assert.equal(atRisk({ ct102: { ...joining, host: { state: 'unusable', detail: 'Unknown key.' } } }), true);
});

test('an unusable host of a standby says why a failover is at risk', () => {
  const nodes = { ct102: { host: { state: 'unusable', detail: 'Unknown key.' }, recorded: isNew } } as const;
  const finding = findingsOf({ nodes }).find(({ reason }) => reason === 'HostUnusable');
  assert.equal(finding?.why, 'After a failover the programs would wait for it.');
});
