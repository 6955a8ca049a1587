import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import type { Plan } from '../../../reconcilers/plan/plan.ts';
import { steadyStatePlan } from '../../../reconcilers/plan/steady-state.ts';
import { plainUnit } from '../../support/node/plain-unit.ts';
import type { GroupOptions } from '../group-of.ts';
import {
  cutOff,
  groupOf,
  machine,
  now,
  openSwitchover,
  primaryView,
  replicaOf,
  unreachableFor,
  withFences,
} from '../group-of.ts';
import { actionLabel } from './action-label.ts';

const around = (options: GroupOptions, primary = 'ct100'): Plan => {
  const group = groupOf(options);
  return steadyStatePlan(group, nodeOf(group, primary));
};

const redisStopped = {
  redis: { state: 'refused' },
  host: machine('stopped', { redisUnit: plainUnit('redis-server.service', 'stopped') }),
} as const;
const held = {
  step: 'paused',
  runId: 'run',
  replicationId: 'id-1',
  offset: 5_000,
  at: now,
  pausedUntil: now + 1,
  failures: 0,
} as const;
const idle = { host: machine('stopped') };

/** The steps around a primary that is well, in their order. */
const cases: readonly (readonly [string, GroupOptions, readonly string[]])[] = [
  ['all is as it should be', {}, []],
  [
    'the programs run beside ct101',
    { nodes: { ct100: idle, ct101: { host: machine('running') } } },
    ['stopUnits ct101', 'startUnits ct100'],
  ],
  [
    'the programs wait, and ct101 follows another server',
    { nodes: { ct100: idle, ct101: { redis: replicaOf('ct102', { link: 'down' }) } } },
    ['startUnits ct100', 'repoint ct101'],
  ],
  [
    'the programs wait, and ct101 gets the primary’s stream by an unknown address',
    { nodes: { ct100: idle, ct101: { redis: replicaOf('ct102') } } },
    ['startUnits ct100', 'readdress ct101'],
  ],
  [
    'a fence of ours stopped ct101’s Redis',
    { nodes: { ct101: redisStopped }, status: { stoppedRedis: ['ct101'] } },
    ['startRedis ct101'],
  ],
  [
    'a fence of ours stopped ct101’s Redis, and ct102 would copy what it comes back with (seed 120196)',
    {
      nodes: { ct101: redisStopped, ct102: { redis: replicaOf('ct101', { link: 'down' }) } },
      status: { stoppedRedis: ['ct101'] },
    },
    ['repoint ct102'],
  ],
  ['a person stopped ct101’s Redis', { nodes: { ct101: redisStopped } }, []],
  [
    'ct100’s writers are still held from a copy of its data',
    { nodes: { ct100: { memory: { preserving: held } } } },
    ['promote ct100'],
  ],
  [
    'the programs wait for a silent node, which a fence can tell to be off',
    { nodes: { ct100: idle, ct101: unreachableFor(5) }, spec: withFences },
    ['askWhetherOff ct101'],
  ],
  ['ct101 is silent, and the programs run', { nodes: { ct101: unreachableFor(5) }, spec: withFences }, []],
  [
    'ct101’s settings are not known to be in its config file',
    { status: { configNotSaved: ['ct101'] } },
    ['persistRole ct101'],
  ],
];

for (const [what, options, expected] of cases)
  test(`${expected.join(', ') || 'nothing'} is planned when ${what}`, () =>
    assert.deepEqual(around(options).actions.map(actionLabel), expected));

test('after a switchover by a process that died, the old primary is released before the programs start, and roles are written after that', () => {
  const nodes = { ct100: { redis: replicaOf('ct101'), ...idle }, ct101: { redis: primaryView(), ...idle } };
  const { actions } = around({ nodes, status: openSwitchover() }, 'ct101');
  assert.deepEqual(actions.map(actionLabel), ['repoint ct100', 'startUnits ct101', 'persistRole ct101']);
});

test('programs that wait for a silent node hold nothing else up, and the plan says why and when to look again', () => {
  const nodes = { ct100: idle, ct101: cutOff(5), ct102: { redis: replicaOf('ct101') } };
  const plan = around({ nodes });
  assert.deepEqual(plan.actions.map(actionLabel), ['repoint ct102']);
  assert.equal(plan.unitsBlocked?.reason, 'WaitingForLease');
  assert.equal(plan.blocked, undefined);
  assert.equal(plan.retryInMs, 15_000);
});

test('data that cannot be copied aside blocks the plan, since only a person can decide then', () => {
  const second = { redis: primaryView({ replicationId: 'id-9' }), host: { state: 'silent' } as const };
  const plan = around({ nodes: { ct101: second } });
  assert.equal(plan.blocked?.reason, 'PreserveImpossible');
  assert.equal(plan.blocked.asksForData, true);
});
