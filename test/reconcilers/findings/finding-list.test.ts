import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import type { ReportedFinding } from '../../../crd/status/finding-status.ts';
import type { FailedAttempt } from '../../../crd/status.ts';
import { examine } from '../../../reconcilers/doctor/examine.ts';
import { printed } from '../../../reconcilers/facts/advice.ts';
import { closedToWrites } from '../../../reconcilers/facts/closed-to-writes.ts';
import { withMemory } from '../../../reconcilers/facts/derive.ts';
import type { GroupFacts } from '../../../reconcilers/facts/group-facts.ts';
import type { PrimaryView } from '../../../reconcilers/facts/observation.ts';
import { noteProbe } from '../../../reconcilers/note-probe.ts';
import { decidePrimary } from '../../../reconcilers/primary/decide-primary.ts';
import { conditionsOf } from '../../../reconcilers/report/conditions.ts';
import { plainUnit } from '../../support/node/plain-unit.ts';
import { units } from '../../support/world/sim-group.ts';
import {
  ago,
  crashed,
  type GroupOptions,
  groupOf,
  machine,
  now,
  primaryView,
  replicaOf,
  unreachableFor,
} from '../group-of.ts';

function judged(facts: GroupFacts) {
  const group = withMemory(facts, noteProbe(facts));
  return conditionsOf(group, decidePrimary(group), { actions: [] });
}

const listed = (group: GroupFacts): string[] =>
  judged(group).findings.map(
    (one) => `${one.acknowledged ? 'acknowledged' : one.severity} ${one.reason} ${one.subject}`,
  );

const primary = (view: Partial<PrimaryView>): GroupOptions => ({
  nodes: { ct100: { redis: primaryView(view) } },
});
const full = (policy: string) => ({
  usedMemoryBytes: 1_001,
  maxMemoryBytes: 1_000,
  keys: 9,
  persistentKeys: 9,
  config: { 'maxmemory-policy': policy },
});
const clients = (count: number) => primary({ clients: count, config: { maxclients: '100' } });
const valid = (from: number, to: number) =>
  primary({ certificate: { from: now + from * 86_400_000, to: now + to * 86_400_000 } });
const atBoot = {
  ct101: {
    host: machine('stopped', {
      units: units.map((name) => ({ ...plainUnit(name, 'stopped'), enabledAtBoot: true })),
    }),
  },
};
const rolledBack = (seconds: number, more: Partial<FailedAttempt> = {}): GroupOptions => {
  const time = ago(seconds);
  const cause = { reason: 'UnitsNotRunning', message: 'It did not stay up.' };
  return { status: { failedAttempt: { to: 'ct101', count: 1, time, retryTime: time, ...cause, ...more } } };
};
const unfit = 'warning UnitsNotRunning ct101';
const oom = 'critical OutOfMemory ct100';
const wasNear = { findings: judged(groupOf(clients(95))).findings };

const cases: readonly (readonly [string, GroupOptions, ...string[]])[] = [
  ['a healthy group', {}],
  ['a full primary that may not evict', primary(full('noeviction')), oom],
  ['a full primary without volatile keys', primary(full('volatile-lru')), oom],
  ['a full cache', primary(full('allkeys-lru'))],
  ['replication buffers above maxmemory', primary({ ...full('noeviction'), uncountedMemoryBytes: 50 })],
  [
    'writes refused just below maxmemory',
    {
      nodes: {
        ct100: {
          redis: primaryView({ ...full('noeviction'), usedMemoryBytes: 990, oomErrors: 3 }),
          memory: { previousView: primaryView({ oomErrors: 1 }) },
        },
      },
    },
    oom,
  ],
  [
    'a date as a schedule',
    {
      spec: { drill: { schedule: '2027-01-05 06:00', timeZone: 'UTC', kind: 'switchover', maxSeconds: 60 } },
    },
    'warning SettingIgnored spec.drill.schedule',
  ],
  ['85 of 100 clients', clients(85)],
  ['90 of 100 clients', clients(90), 'warning MaxClientsNear ct100'],
  ['85 of 100 clients after 95', { ...clients(85), status: wasNear }, 'warning MaxClientsNear ct100'],
  ['79 of 100 clients after 95', { ...clients(79), status: wasNear }],
  ['a certificate with 15 days left', valid(-350, 15)],
  ['a certificate with 13 days left', valid(-350, 13), 'warning CertificateExpiring ct100'],
  ['an expired certificate', valid(-350, -1), 'critical CertificateExpiring ct100'],
  ['a one-day certificate at half time', valid(-0.5, 0.5)],
  [
    'neither snapshots nor an AOF',
    primary({ config: { save: '', appendonly: 'no' } }),
    'warning NoPersistence ct100',
  ],
  ['only an AOF', primary({ config: { save: '', appendonly: 'yes' } })],
  [
    'a snapshot of a standby',
    { status: { preserved: [{ node: 'ct101', path: '/a.rdb', bytes: 1, epoch: 3 }] } },
    'warning DataPreserved ct101',
  ],
  ['an unreachable standby', { nodes: { ct101: unreachableFor(60) } }, 'warning CandidateUnreachable ct101'],
  [
    'a second primary',
    { nodes: { ct101: { redis: primaryView({ replicationId: 'other' }) } } },
    'critical SplitBrain ct101',
    'warning CandidateNotReplica ct101',
  ],
  [
    'a second primary that is closed to writes',
    { nodes: { ct101: { redis: primaryView({ replicationId: 'other', config: closedToWrites }) } } },
    'warning CandidateNotReplica ct101',
    'warning SplitBrain ct101',
  ],
  [
    'a second primary whose watchdog refuses writes',
    { nodes: { ct101: { redis: primaryView({ replicationId: 'other', writeBlock: 'replicas' }) } } },
    'warning CandidateNotReplica ct101',
    'warning SplitBrain ct101',
  ],
  ['a program that was killed in its trial', rolledBack(5, { unitResult: 'signal' })],
  ['a program that was killed in two trials', rolledBack(5, { unitResult: 'signal', count: 2 }), unfit],
  ['a program that failed in its trial long ago', rolledBack(9_000, { unitResult: 'exit-code' }), unfit],
  ['a program that just ended in its trial for an unknown cause', rolledBack(5), unfit],
  ['a program that ended in its trial long ago for an unknown cause', rolledBack(9_000)],
  ['a drained standby', { overrides: { drains: [{ node: 'ct101' }] } }, 'info NodeDrained ct101'],
  [
    'one of two acknowledged subjects',
    {
      nodes: atBoot,
      spec: {
        acknowledge: [
          { reason: 'UnitEnabledAtBoot', subject: 'ct101/bot-a.service' },
          { reason: 'UnitEnabledAtBoot', subject: 'ct10' },
        ],
      },
    },
    'warning UnitEnabledAtBoot ct101/bot-b.service',
    'acknowledged UnitEnabledAtBoot ct101/bot-a.service',
  ],
  [
    'an acknowledged critical finding',
    { ...primary(full('noeviction')), spec: { acknowledge: [{ reason: 'OutOfMemory' }] } },
    oom,
  ],
];

for (const [what, options, ...expected] of cases)
  test(`${what} is listed as: ${expected.join(', ') || 'nothing'}`, () => {
    assert.deepEqual(listed(groupOf(options)), expected);
  });

test('a controller on the standby hides neither crashing programs nor failed checks', () => {
  const loop = { ends: 0, crashes: 3, upSince: now };
  const failed = { state: 'failed', endedAt: now } as const;
  const group = groupOf({
    spec: { units: units.map((name) => ({ name, standby: 'Warm', check: 'check.service' })) },
    status: { internal: { provenGates: [...units] } },
    nodes: {
      ct101: {
        host: machine('running', {
          units: units.map((name) => ({ ...plainUnit(name, 'running'), gate: 'closed' })),
        }),
        memory: {
          unitRuns: { 'bot-a.service': loop, 'bot-b.service': loop },
          rehearsal: { checks: { 'check.service': failed }, files: {} },
        },
      },
    },
  });
  const nodes = group.nodes.map((node) => ({ ...node, hasController: node.name === 'ct101' }));
  assert.deepEqual(listed({ ...group, nodes }), [
    'warning ControllerBesideStandby ct100',
    ...units.map((unit) => `warning CheckFailed ct101/${unit}`),
    ...units.map((unit) => `warning UnitsNotRunning ct101/${unit}`),
  ]);
});

test('a critical finding about writes is the reason of Ready, and an expired certificate is not', () => {
  const ready = (options: GroupOptions) => judged(groupOf(options)).conditions[0]?.reason;
  assert.deepEqual(
    [ready(primary(full('noeviction'))), ready(valid(-350, -1))],
    ['OutOfMemory', 'Converged'],
  );
});

test('two ineffective actions that stop the same programs are one finding', () => {
  const group = groupOf({});
  const stop = {
    node: 'ct101',
    purpose: 'stop bot-a.service',
    epoch: 3,
    count: 11,
    doneAt: now,
    neededAt: now,
  };
  const repetitions = (['stopUnits', 'shutOut'] as const).map((kind) => ({ ...stop, kind, id: kind }));
  assert.deepEqual(listed({ ...group, memory: { ...group.memory, repetitions } }), [
    'warning ActionIneffective ct101/stopUnits',
  ]);
});

test('FailoverReady names an open finding before an acknowledged one', () => {
  const group = groupOf({
    nodes: atBoot,
    failover: { mode: 'Manual' },
    spec: { acknowledge: [{ reason: 'FailoverIsManual' }] },
  });
  assert.equal(
    judged(group).conditions.find(({ type }) => type === 'FailoverReady')?.reason,
    'UnitEnabledAtBoot',
  );
});

for (const options of [
  ['--namespace', 'prod', '--group', 'bots'],
  ['--file', "/it's a $(file).yaml"],
])
  test(`a shell reads a printed remedy as its argument list, with ${options[0]}`, () => {
    const group = groupOf({ spec: { paused: true } });
    const [finding] = judged({ ...group, commandOptions: options }).findings;
    const remedy = { on: 'the controller', args: ['understudy', 'resume', ...options] };
    assert.deepEqual(finding?.remedies, [remedy]);
    assert.ok(finding?.message.endsWith(printed(remedy)));
    const read = execFileSync('sh', ['-c', `printf '%s\\n' ${printed(remedy)}`], { encoding: 'utf8' });
    assert.deepEqual(read.trimEnd().split('\n'), remedy.args);
  });

function doctor(options: GroupOptions, recorded?: readonly ReportedFinding[]): string[] {
  const facts = groupOf(options);
  const group = { ...facts, status: { ...facts.status, findings: judged(facts).findings } };
  const nodes = group.nodes.map((node) => ({
    facts: { ...node, host: { state: 'none' } as const },
    machine: undefined,
    settings: { 'replica-priority': String(node.data?.priority) },
    logs: {},
  }));
  const examined = {
    group,
    nodes,
    refusedLogins: [],
    openSecrets: [],
  };
  return examine(examined, recorded ?? group.status.findings).ailments.map(
    ({ subject, on }) => `${subject} on ${on}`,
  );
}

test('doctor names a fault once, with the place of its remedy', () => {
  assert.deepEqual(doctor({ overrides: { drains: [{ node: 'ct101' }] } }), ['drained on the controller']);
  assert.deepEqual(doctor({ nodes: { ct101: { redis: replicaOf('ct100', { priority: 0 }) } } }), [
    'replica-priority on ct101',
  ]);
  const host = machine('stopped', { redisUnit: plainUnit('redis-server.service', 'stopped') });
  assert.deepEqual(doctor({ nodes: { ct101: { ...crashed, host } } }), ['CandidateUnreachable on ct101']);
});

test('doctor shows the findings of the controller, whatever its own probe finds', () => {
  const recorded = [...wasNear.findings, ...judged(groupOf({ nodes: atBoot })).findings];
  assert.deepEqual(doctor({}, recorded), [
    'UnitEnabledAtBoot on ct101',
    'UnitEnabledAtBoot on ct101',
    'MaxClientsNear on ct100',
  ]);
});

test('a unit that the primary cannot load is never called placed, and the remedy fits its cause', () => {
  const remedies = { masked: /systemctl unmask/, 'bad-setting': /systemctl status/, success: /Install it/ };
  for (const [result, remedy] of Object.entries(remedies)) {
    const host = machine('running', {
      units: units.map((name) => ({ ...plainUnit(name, 'unknownUnit'), result })),
    });
    const placed = judged(groupOf({ nodes: { ct100: { host } } })).conditions.find(
      ({ type }) => type === 'UnitsPlaced',
    );
    assert.equal(placed?.status, 'False');
    assert.match(placed.message, remedy);
  }
});

test('advice to switch over to a node ends once that node is primary', () => {
  const findings = ['ct100', 'ct101'].map(
    (node): ReportedFinding => ({
      reason: 'ManualChangeUndone',
      severity: 'warning',
      subject: `${node}/bot-a.service`,
      message: 'It was started on the standby.',
      remedies: [{ on: 'the controller', args: ['understudy', 'switchover', node] }],
      until: ago(-60),
    }),
  );
  const afterChange = (time: string) => {
    const change = { kind: 'Switchover', to: 'ct100', epoch: 3, cause: 'Requested' } as const;
    const lastTransition = { ...change, startTime: time, completionTime: time };
    return listed(groupOf({ status: { findings, lastTransition } }));
  };
  assert.deepEqual(afterChange(ago(100)), ['warning ManualChangeUndone ct101/bot-a.service']);
  assert.equal(afterChange(ago(900)).length, 2, 'what was undone on a primary stays');
});
