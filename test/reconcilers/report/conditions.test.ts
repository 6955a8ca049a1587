import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Status, Transition } from '../../../crd/status.ts';
import type { Plan } from '../../../reconcilers/plan/plan.ts';
import { decidePrimary } from '../../../reconcilers/primary/decide-primary.ts';
import type { ConditionType, Finding } from '../../../reconcilers/reasons.ts';
import { conditionsOf } from '../../../reconcilers/report/conditions.ts';
import type { GroupOptions } from '../group-of.ts';
import {
  ago,
  crashed,
  groupOf,
  machine,
  openSwitchover,
  primaryView,
  replicaOf,
  unreachableFor,
} from '../group-of.ts';

interface Pass extends GroupOptions {
  readonly plan?: Partial<Plan>;
  /** Why a newer document is not in force. */
  readonly problem?: Finding;
}

function conditions({ plan, problem, ...options }: Pass): ReturnType<typeof conditionsOf> {
  const group = { ...groupOf(options), problem };
  return conditionsOf(group, decidePrimary(group), { actions: [], ...plan });
}

const spec = { primary: 'ct101' };
const blocked = {
  reason: 'PreserveImpossible',
  message: 'ct101 has data that ct100 does not have.',
} as const;
const unitsBlocked = { reason: 'WaitingForLease', message: 'Units are waiting.' } as const;
const linkDown = { redis: replicaOf('ct100', { link: 'down' }) };
const failedForGood = {
  lastRequestedPrimary: 'ct101',
  failedAttempt: {
    to: 'ct101',
    count: 1,
    reason: 'NotAuthorised',
    message: 'x',
    time: ago(9),
    retryTime: ago(9),
  },
};
const onTrial: Status = { ...openSwitchover(), currentPrimary: 'ct101', lastRequestedPrimary: 'ct101' };
const handedOver = {
  ct100: { redis: replicaOf('ct101'), host: machine('stopped') },
  ct101: { redis: primaryView(), host: machine('running') },
};
const invalid = { reason: 'SpecInvalid', message: 'spec.primary: ct109 is no node.' } as const;
const oldCrd = { reason: 'CrdTooOld', message: 'Apply deploy/crd.yaml.' } as const;

const cases: readonly (readonly [ConditionType, string, Pass, string])[] = [
  ['PrimaryAvailable', 'ct100 answers', {}, 'True PrimaryAlive'],
  [
    'PrimaryAvailable',
    'ct100 cannot write to its disk',
    { nodes: { ct100: { redis: primaryView({ diskFailing: true }) } } },
    'False PrimaryDiskFailing',
  ],
  [
    'PrimaryAvailable',
    'ct100 crashed, and ct101 has lost it',
    { nodes: { ct100: crashed, ct101: linkDown } },
    'False PrimaryProcessDead',
  ],
  [
    'PrimaryAvailable',
    'only the controller cannot reach ct100',
    { nodes: { ct100: unreachableFor(9) } },
    'Unknown PrimaryIsolatedFromController',
  ],
  ['PrimaryAsRequested', 'ct100 is asked for', {}, 'True AsRequested'],
  ['PrimaryAsRequested', 'ct101 is asked for, and can take over', { spec }, 'False SwitchoverInProgress'],
  [
    'PrimaryAsRequested',
    'ct101 is asked for, and the group is paused',
    { spec: { ...spec, paused: true } },
    'False Paused',
  ],
  [
    'PrimaryAsRequested',
    'ct101 is asked for, and the plan has to wait',
    { spec, plan: { blocked } },
    'False PreserveImpossible',
  ],
  [
    'PrimaryAsRequested',
    'ct101 is asked for, and has lost its link',
    { spec, nodes: { ct101: linkDown } },
    'False CandidateLinkDown',
  ],
  [
    'PrimaryAsRequested',
    'the switchover failed for a reason that only a person can fix',
    { spec, status: failedForGood },
    'False SwitchoverFailed',
  ],
  [
    'PrimaryAsRequested',
    'a failover made ct100 primary instead of ct101',
    { spec, status: { lastRequestedPrimary: 'ct101' } },
    'False FailedOver',
  ],
  ['ReplicaInSync', 'ct101 is in sync', {}, 'True InSync'],
  ['ReplicaInSync', 'ct101 is not, and is the only one', { nodes: { ct101: linkDown } }, 'False NoReplica'],
  [
    'ReplicaInSync',
    'ct101 is not, and ct102 is',
    { nodes: { ct101: linkDown, ct102: {} } },
    'False CandidateLinkDown',
  ],
  [
    'ReplicaInSync',
    'ct101 is unreachable, and ct102 is in sync',
    { nodes: { ct101: unreachableFor(60), ct102: {} } },
    'False CandidateUnreachable',
  ],
  [
    'Ready',
    'ct101 is unreachable, and ct102 is in sync',
    { nodes: { ct101: unreachableFor(60), ct102: {} } },
    'False CandidateUnreachable',
  ],
  ['ReplicaInSync', 'ct100 does not answer', { nodes: { ct100: crashed } }, 'Unknown PrimaryNotAnswering'],
  ['UnitsPlaced', 'they run beside ct100', {}, 'True Placed'],
  ['UnitsPlaced', 'the group has none', { spec: { units: [] } }, 'True NoUnits'],
  ['UnitsPlaced', 'ct100 is dead', { nodes: { ct100: crashed } }, 'Unknown UnitsWaitForPrimary'],
  [
    'UnitsPlaced',
    'the plan says what they wait for',
    { nodes: { ct100: { host: machine('stopped') } }, plan: { unitsBlocked } },
    'False WaitingForLease',
  ],
  [
    'UnitsPlaced',
    'they do not run, and nothing is in the way',
    { nodes: { ct100: { host: machine('stopped') } } },
    'False UnitsNotRunning',
  ],
  ['FailoverReady', 'ct101 could take over', {}, 'True WouldSucceed'],
  ['FailoverReady', 'ct101 has lost its link', { nodes: { ct101: linkDown } }, 'False CandidateLinkDown'],
  ['Paused', 'the group is paused', { spec: { paused: true } }, 'True Paused'],
  ['Paused', 'it is not', {}, 'False NotPaused'],
  ['Ready', 'all is well', {}, 'True Converged'],
  ['Ready', 'the newest document is not valid', { problem: invalid }, 'False SpecInvalid'],
  ['Ready', 'the CRD is too old', { problem: oldCrd }, 'False CrdTooOld'],
  [
    'Ready',
    'the CRD is too old, and ct101 is not in sync, which is more urgent',
    { problem: oldCrd, nodes: { ct101: linkDown } },
    'False NoReplica',
  ],
  [
    'Ready',
    'ct100 is dead, and the plan says what a failover waits for',
    { nodes: { ct100: crashed }, plan: { blocked } },
    'False PreserveImpossible',
  ],
  ['Ready', 'a switchover is due', { spec }, 'False SwitchoverInProgress'],
  [
    'Ready',
    'a switchover is due, and the group is paused',
    { spec: { ...spec, paused: true } },
    'False Paused',
  ],
  [
    'Ready',
    'the programs are on trial on ct101',
    { spec, status: onTrial, nodes: handedOver },
    'False SwitchoverInProgress',
  ],
  ['Ready', 'the group is paused, and nothing is due', { spec: { paused: true } }, 'True Converged'],
];

for (const [type, what, pass, expected] of cases)
  test(`${type} is ${expected} when ${what}`, () => {
    const found = conditions(pass).conditions.find((condition) => condition.type === type);
    assert.equal(`${found?.status} ${found?.reason}`, expected);
  });

test('a condition keeps its time until its status flips, whatever its reason', () => {
  const before = conditions({ nodes: { ct101: linkDown } }).conditions.map((condition) => ({
    ...condition,
    lastTransitionTime: ago(60),
  }));
  const since = (nodes: GroupOptions['nodes'] = {}) =>
    conditions({ nodes, status: { conditions: before } }).conditions.find(
      ({ type }) => type === 'ReplicaInSync',
    )?.lastTransitionTime;
  assert.equal(since({ ct101: linkDown, ct102: {} }), ago(60));
  assert.equal(since(), ago(0));
});

test('a condition that asks whose data may be given up says so, whatever its words are', () => {
  const ask = (asksForData: boolean) =>
    conditions({ plan: { blocked: { ...blocked, asksForData } } }).asksForData;
  assert.deepEqual([ask(true), ask(false)], [true, false]);
});

test('a failback that would be refused is not offered before what a person has to fix', () => {
  const status = { lastRequestedPrimary: 'ct101' };
  const message = (nodes: GroupOptions['nodes'] = {}) =>
    conditions({ spec, status, nodes }).conditions.find(({ type }) => type === 'PrimaryAsRequested')?.message;
  assert.match(message() ?? '', /To make ct101 primary again, run: \S+ failback/);
  const full = { ct101: { redis: replicaOf('ct100', { diskFailing: true }) } };
  assert.match(
    message(full) ?? '',
    /not be primary again yet\.\nThe last snapshot on ct101 failed\..*\nOnce it can, run: \S+ failback/,
  );
});

test('a primary that is not the requested one is explained by the open change, not by the one before', () => {
  const route = { from: 'ct101', to: 'ct100', epoch: 3, startTime: ago(90), completionTime: ago(80) };
  const fact = (last: Pick<Transition, 'kind' | 'cause'>, open: Partial<Transition>) => {
    const status = {
      ...openSwitchover(open),
      currentPrimary: 'ct101',
      lastTransition: { ...route, ...last },
    };
    const { findings } = conditions({ status, nodes: handedOver });
    return findings.find(({ condition }) => condition === 'PrimaryAsRequested')?.fact;
  };
  const [restore, failover] = [
    { kind: 'Adoption', cause: 'Restored' },
    { kind: 'Failover', cause: 'PrimaryProcessDead' },
  ] as const;
  assert.equal(fact(restore, { cause: 'NodeDrained' }), 'ct101 is primary instead of ct100.');
  assert.equal(fact(failover, { cause: 'NodeStopping' }), 'ct101 is primary instead of ct100.');
  assert.equal(fact(restore, failover), 'ct101 is primary after a failover.');
});
