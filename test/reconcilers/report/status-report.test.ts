import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FailedAttempt, NodeStatus, Status } from '../../../crd/status.ts';
import type { Effect } from '../../../reconcilers/action.ts';
import { decidePrimary } from '../../../reconcilers/primary/decide-primary.ts';
import { nodeStatuses, reportStatus } from '../../../reconcilers/report/status-report.ts';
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

function reported(options: GroupOptions, actions: readonly Effect[] = []): Status {
  const group = groupOf(options);
  return reportStatus(group, { verdict: decidePrimary(group), plan: { actions }, asked: {} });
}

/** The lag moves with every write; status must not. */
const lags: readonly (readonly [number, number])[] = [
  [0, 0],
  [1_000_000, 0],
  [1_000_001, 1_000_000],
  [9_999_999, 1_000_000],
  [10_000_000, 10_000_000],
];

for (const [bytes, shown] of lags)
  test(`a lag of ${bytes} bytes is reported as ${shown}`, () =>
    assert.equal(reported({ nodes: { ct101: { recorded: { lagBytes: bytes } } } }).replicaLagBytes, shown));

const attempt: FailedAttempt = {
  to: 'ct101',
  count: 1,
  reason: 'x',
  message: 'x',
  time: ago(9),
  retryTime: ago(4),
};
const spec = { primary: 'ct101' };

/** ct100 is primary unless the record says otherwise. */
const attempts: readonly (readonly [string, GroupOptions, Partial<FailedAttempt> | undefined])[] = [
  ['ct101 is still asked for', { spec, status: { failedAttempt: attempt } }, attempt],
  ['ct101 is not asked for any more', { status: { failedAttempt: attempt } }, undefined],
  [
    'ct101 has become primary after all',
    { spec, status: { failedAttempt: attempt, currentPrimary: 'ct101' } },
    undefined,
  ],
  [
    'ct101 is primary still, and has to hand back to ct100',
    { spec, status: { failedAttempt: { ...attempt, back: 'ct100' }, currentPrimary: 'ct101' } },
    { ...attempt, back: 'ct100' },
  ],
  [
    'ct101 has handed back to ct100',
    { spec, status: { failedAttempt: { ...attempt, back: 'ct100' } } },
    attempt,
  ],
];

for (const [what, options, expected] of attempts)
  test(`a failed attempt is ${expected === undefined ? 'forgotten' : 'reported'} when ${what}`, () =>
    assert.deepEqual(reported(options).failedAttempt, expected));

test('a field that only a later version knows stays in the record', () => {
  const status = { epoch: 3, rehearsal: { at: ago(9) } };
  assert.partialDeepStrictEqual(reported({ status }), status);
});

test('work that is over leaves no empty list behind', () => {
  const lists = { demoting: ['ct101'], stoppedRedis: ['ct101'], fences: [], preserved: [] };
  const done = { ct101: { host: machine('stopped'), memory: { demotedFor: 'ct100' } } };
  const status = reported({ status: lists, nodes: done });
  assert.deepEqual(
    Object.keys(lists).filter((field) => field in status),
    [],
  );
});

const [first = ''] = units;

/** What status says of a node of a group whose primary is ct100. */
const statusOf = (name: string, options: GroupOptions): NodeStatus | undefined =>
  nodeStatuses(groupOf(options), 'ct100').find((node) => node.name === name);

const linkDown = { redis: replicaOf('ct100', { link: 'down' }) };
const cameBackEmpty = { redis: primaryView({ replicationId: 'id-2', offset: 0, keys: 0 }) };
const wasLagging = { inSync: false, lagBytes: 2_000_000 };

/** Whether ct101 is on record as in sync, and how far behind. A wrong yes promotes a stale node; a wrong no keeps the group down. */
const syncs: readonly (readonly [string, GroupOptions['nodes'], boolean | undefined, number | undefined])[] =
  [
    ['it holds all that ct100 has', {}, true, 0],
    [
      'it is 300 bytes behind, which is tolerated',
      { ct101: { redis: replicaOf('ct100', { offset: 4_700 }) } },
      true,
      300,
    ],
    ['its link is down', { ct101: linkDown }, false, 0],
    [
      'it was never in sync, and still copies the data',
      {
        ct101: { redis: replicaOf('ct100', { link: 'syncing' }), recorded: { inSync: undefined } as object },
      },
      undefined,
      0,
    ],
    ['ct100 is dead, and it was in sync', { ct100: crashed, ct101: linkDown }, true, undefined],
    [
      'ct100 is dead, and it was far behind',
      { ct100: crashed, ct101: { ...linkDown, recorded: wasLagging } },
      false,
      2_000_000,
    ],
    ['ct100 came back without the data that it still holds', { ct100: cameBackEmpty }, true, undefined],
    ['it does not answer', { ct101: unreachableFor(5) }, false, undefined],
  ];

for (const [what, nodes = {}, inSync, lagBytes] of syncs)
  test(`ct101 is recorded as ${inSync === undefined ? 'never judged' : inSync ? 'in sync' : 'not in sync'} when ${what}`, () => {
    const found = statusOf('ct101', { nodes });
    assert.deepEqual([found?.inSync, found?.lagBytes], [inSync, lagBytes]);
  });

const sent = (leaseSent: number) => ({ ct101: { memory: { leaseSent } } });
const lease60 = { ct101: { recorded: { lease: { state: 'armed', seconds: 60 } as const } } };

/** How long (s) the lease of ct101 lasts by the record: once it is unreachable, programs elsewhere wait for that. */
const leases: readonly (readonly [string, GroupOptions, number | undefined])[] = [
  ['leaseSeconds is 15', { nodes: sent(15) }, 15],
  ['leaseSeconds has come down from 60, and its watch has not been told', { nodes: lease60 }, 60],
  [
    'leaseSeconds has come down from 60, and its watch has been told',
    { nodes: { ct101: { ...lease60.ct101, ...sent(15).ct101 } } },
    15,
  ],
  ['it is silent: as last seen', { nodes: { ct101: { ...unreachableFor(5), ...lease60.ct101 } } }, 60],
  [
    'no watch runs there',
    { nodes: { ct101: { host: machine('stopped', { lease: { state: 'absent' } }) } } },
    15,
  ],
];

for (const [what, options, seconds] of leases)
  test(`the lease of ct101 is recorded with ${seconds} s when ${what}`, () =>
    assert.equal(statusOf('ct101', options)?.lease?.seconds, seconds));

const unitsOf = (options: GroupOptions) => statusOf('ct101', options)?.units?.map(({ state }) => state);

test('a program in a crash loop is recorded as such, not as it happens to be at this look', () => {
  const unitRuns = { [first]: { ends: 3, crashes: 3, upSince: now } };
  const nodes = { ct101: { host: machine('running'), memory: { unitRuns } } };
  assert.deepEqual(unitsOf({ nodes }), ['crashLooping', 'running']);
});

test('a program that nobody may stop there stays on record when the host falls silent, and the others do not', () => {
  const running = units.map((name) => ({ ...plainUnit(name, 'running'), notSetUp: name === first }));
  const seen = statusOf('ct101', { nodes: { ct101: { host: machine('running', { units: running }) } } });
  assert.deepEqual(
    seen?.units?.map(({ state }) => state),
    ['unmanaged', 'running'],
  );
  assert.deepEqual(unitsOf({ nodes: { ct101: { ...unreachableFor(5), recorded: { units: seen.units } } } }), [
    'unmanaged',
  ]);
});

test('a node whose Redis does not answer has no role, and the reason', () => {
  const { role, reachable, reason } = statusOf('ct100', { nodes: { ct100: crashed } }) ?? {};
  assert.deepEqual([role, reachable, reason], ['unknown', false, 'refused']);
});

const stop: Effect = { kind: 'fence', node: 'ct101', method: 'stopRedis' };
const demote: Effect = { kind: 'repoint', node: 'ct101', to: 'ct100', wasPrimary: true };

/** What a controller that starts after a crash has to finish: it must be on record before it is begun, and until it is done. */
const pendingWork: readonly (readonly [
  string,
  'stoppedRedis' | 'demoting',
  GroupOptions,
  readonly Effect[],
  boolean,
])[] = [
  ['this plan stops it', 'stoppedRedis', {}, [stop], true],
  [
    'this plan has its whole machine switched off',
    'stoppedRedis',
    {},
    [{ ...stop, method: 'outOfBand' }],
    false,
  ],
  [
    'an earlier plan stopped it, and it does not answer',
    'stoppedRedis',
    { status: { stoppedRedis: ['ct101'] }, nodes: { ct101: crashed } },
    [],
    true,
  ],
  [
    'an earlier plan stopped it, and it answers again',
    'stoppedRedis',
    { status: { stoppedRedis: ['ct101'] } },
    [],
    false,
  ],
  ['this plan demotes it', 'demoting', {}, [demote], true],
  ['this plan moves it, and it was no primary', 'demoting', {}, [{ ...demote, wasPrimary: false }], false],
  ['another process had begun to demote it', 'demoting', { status: { demoting: ['ct101'] } }, [], true],
  [
    'this process has demoted it',
    'demoting',
    { status: { demoting: ['ct101'] }, nodes: { ct101: { memory: { demotedFor: 'ct100' } } } },
    [],
    false,
  ],
  [
    'it is primary again',
    'demoting',
    { status: { demoting: ['ct101'], currentPrimary: 'ct101' } },
    [],
    false,
  ],
];

for (const [what, list, options, planned, expected] of pendingWork)
  test(`ct101 is ${expected ? '' : 'not '}on record under ${list} when ${what}`, () => {
    assert.deepEqual(reported(options, planned)[list], expected ? ['ct101'] : undefined);
  });
