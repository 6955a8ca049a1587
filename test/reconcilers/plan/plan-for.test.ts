import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import { planFor } from '../../../reconcilers/plan/plan-for.ts';
import { decidePrimary } from '../../../reconcilers/primary/decide-primary.ts';
import { ago, crashed, type GroupOptions, groupOf, machine, primaryView, replicaOf } from '../group-of.ts';
import { actionLabel } from './action-label.ts';

const twice = { ct101: { host: machine('running') } };
const sentinel = { ct101: { ...twice.ct101, redis: replicaOf('ct100', { otherAgent: true }) } };
const refusesAlone = {
  ct100: { redis: primaryView({ config: { 'min-replicas-to-write': fenceValues.fenced } }) },
};
const nobody = {
  ct100: {
    ...crashed,
    memory: { lastSeen: { replicationId: 'id-1', offset: 5_000, aofBytes: 100, time: ago(1) } },
  },
  ct101: { ...twice.ct101, redis: replicaOf('ct100', { link: 'down', linkDownSeconds: 1, priority: 0 }) },
};
/** ct101 was closed as a second primary, and a person made it a replica. ct100 is cut off from the controller. */
const closed = {
  ct100: { redis: { state: 'silent' as const }, host: { state: 'silent' as const } },
  ct101: {
    redis: replicaOf('ct100', { config: { 'min-replicas-to-write': fenceValues.closedByController } }),
  },
};
const paused = { paused: true };

/** Where the programs run on both nodes, that is the least that is put right. */
const cases: readonly (readonly [string, GroupOptions, readonly string[]])[] = [
  ['ct100 is well', { nodes: twice }, ['stopUnits ct101']],
  ['a Sentinel changes things, too', { nodes: sentinel }, []],
  ['the group is paused', { nodes: twice, spec: paused }, []],
  ['the group is paused, and ct101 is asked for', { spec: { ...paused, primary: 'ct101' } }, []],
  [
    'the group is paused, and ct100 would refuse writes without ct101',
    { nodes: refusesAlone, spec: paused },
    ['applyConfig ct100'],
  ],
  [
    'ct101 is asked for',
    { spec: { primary: 'ct101' } },
    ['stopUnits ct100', 'handOver', 'startUnits ct101', 'persistRole ct100', 'persistRole ct101'],
  ],
  [
    'ct100 is out of sight, and ct101 would refuse all writes if somebody promoted it',
    { nodes: closed },
    ['applyConfig ct101'],
  ],
  ['ct100 has crashed, and nobody can take over', { nodes: nobody }, ['stopUnits ct101', 'startRedis ct100']],
];

for (const [what, options, expected] of cases)
  test(`${expected.join(', ') || 'nothing'} is planned when ${what}`, () => {
    const group = groupOf(options);
    assert.deepEqual(planFor(group, decidePrimary(group)).actions.map(actionLabel), expected);
  });

test('a paused group opens a closed primary too, but only the lift of a write fence may precede the record', () => {
  const planned = (replicas: string) => {
    const redis = primaryView({ config: { 'min-replicas-to-write': replicas } });
    const group = groupOf({ spec: paused, nodes: { ct100: { redis } } });
    const { actions, lift } = planFor(group, decidePrimary(group));
    return { actions: actions.map(actionLabel), isLift: lift !== undefined };
  };
  assert.deepEqual(planned(fenceValues.fenced), { actions: ['applyConfig ct100'], isLift: true });
  assert.deepEqual(planned(fenceValues.closedByWatchdog), { actions: ['applyConfig ct100'], isLift: false });
});

const waiting = (state: 'running' | 'stopped') => machine(state, { leaving: 'waits' });
/** The primary accepts writes without a replica. */
const alone = primaryView({ config: { 'min-replicas-to-write': fenceValues.off } });

const down = { redis: { state: 'refused' }, host: machine('stopped') } as const;

const downFor = (seconds: number) => ({
  ...down,
  memory: { sync: { state: 'behind', since: Date.parse(ago(seconds)) } as const },
});

const stops: readonly (readonly [string, GroupOptions, readonly string[]])[] = [
  [
    'the primary waits for the switchover that this begins',
    { nodes: { ct100: { host: waiting('running') } } },
    ['stopUnits ct100', 'handOver', 'startUnits ct101', 'persistRole ct100', 'persistRole ct101'],
  ],
  [
    'it goes once it is a replica',
    {
      nodes: {
        ct100: { redis: replicaOf('ct101'), host: waiting('stopped') },
        ct101: { redis: alone, host: machine('running') },
      },
      status: { currentPrimary: 'ct101', lastRequestedPrimary: 'ct100' },
    },
    ['allowStop ct100'],
  ],
  [
    'a standby goes once the primary takes writes without it',
    {
      nodes: {
        ct100: { redis: primaryView({ config: { 'min-replicas-to-write': fenceValues.fenced } }) },
        ct101: { host: waiting('stopped') },
      },
    },
    ['applyConfig ct100', 'allowStop ct101'],
  ],
  [
    'the primary waits for a standby that may be restarting',
    { nodes: { ct100: { host: waiting('running') }, ct101: downFor(20) } },
    [],
  ],
  [
    'it does not wait for one that has been away for longer than a reboot takes',
    { nodes: { ct100: { host: waiting('running') }, ct101: downFor(70) } },
    ['allowStop ct100'],
  ],
  [
    'nor for an absent one while the shutdown keeps the programs down',
    { nodes: { ct100: { host: waiting('stopped') }, ct101: downFor(20) } },
    ['allowStop ct100'],
  ],
  [
    'nor for a drained one',
    {
      nodes: { ct100: { redis: alone, host: waiting('running') } },
      overrides: { drains: [{ node: 'ct101' }] },
    },
    ['allowStop ct100'],
  ],
  [
    'two nodes that shut down together do not wait for each other',
    { nodes: { ct100: { redis: alone, host: waiting('stopped') }, ct101: { host: waiting('stopped') } } },
    ['allowStop ct100', 'allowStop ct101'],
  ],
  [
    'a paused group holds nothing back',
    { nodes: { ct100: { redis: alone, host: waiting('running') } }, spec: { paused: true } },
    ['allowStop ct100'],
  ],
  [
    'one that stops already is not told again',
    { nodes: { ct100: { redis: alone }, ct101: { host: machine('stopped', { leaving: 'goes' }) } } },
    [],
  ],
];

for (const [name, options, expected] of stops)
  test(name, () => {
    const group = groupOf(options);
    const { actions } = planFor(group, decidePrimary(group));
    const labels = actions.map(actionLabel);
    assert.deepEqual(labels, expected);
  });
