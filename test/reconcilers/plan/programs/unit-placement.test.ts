import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeOf } from '../../../../reconcilers/facts/derive.ts';
import type { UnitView } from '../../../../reconcilers/facts/observation.ts';
import {
  startUnitsOn,
  stopDuplicates,
  stopElsewhere,
  unitsFinding,
} from '../../../../reconcilers/plan/programs/unit-placement.ts';
import { steadyStatePlan } from '../../../../reconcilers/plan/steady-state.ts';
import { plainUnit } from '../../../support/node/plain-unit.ts';
import { units } from '../../../support/world/sim-group.ts';
import type { GroupOptions } from '../../group-of.ts';
import {
  ago,
  cutOff,
  groupOf,
  machine,
  now,
  primaryView,
  replicaOf,
  unreachableFor,
} from '../../group-of.ts';

const [first = '', second = ''] = units;
const unitsAs = (change: Partial<UnitView>) =>
  units.map((name) => ({ ...plainUnit(name, 'stopped'), ...change }));

/** Its programs were asked to stop so long ago, and systemd kills them after 90 s (and 5 s for the kill). */
const stoppingFor = (seconds: number) => ({
  redis: replicaOf('ct101'),
  host: machine('stopping', { units: unitsAs({ state: 'stopping', stopSeconds: 90 }) }),
  memory: {
    unitRuns: Object.fromEntries(
      units.map((name) => [name, { ends: 0, crashes: 0, upSince: 0, stoppingSince: now - seconds * 1000 }]),
    ),
  },
});

/** ct101 is primary after a failover, and its programs do not run yet; ct100 is as `options` say. */
const afterFailover = (options: GroupOptions) =>
  groupOf({
    ...options,
    status: { currentPrimary: 'ct101', ...options.status },
    nodes: { ct101: { redis: primaryView(), host: machine('stopped') }, ...options.nodes },
  });

const stopped = { redis: replicaOf('ct101'), host: machine('stopped') };
const running = { redis: replicaOf('ct101'), host: machine('running') };
const startedAgo = (seconds: number, count: number) => ({
  redis: primaryView(),
  host: machine('stopped'),
  memory: { unitStarts: { count, at: now - seconds * 1000 } },
});

/** Why the programs start on ct101 (the proof for ct100), or why they wait. */
const starts: readonly (readonly [string, GroupOptions, string])[] = [
  ['ct100 says that they are stopped there', { nodes: { ct100: stopped } }, 'Stopped'],
  ['they run on ct100, and this plan stops them there first', { nodes: { ct100: running } }, 'Stopped'],
  ['they are still stopping on ct100', { nodes: { ct100: stoppingFor(60) } }, 'waits: UnitsStopping'],
  ['they should have been killed on ct100 by now', { nodes: { ct100: stoppingFor(96) } }, 'Stopped'],
  ['ct100 has just fallen silent', { nodes: { ct100: cutOff(1) } }, 'waits: WaitingForLease'],
  [
    'ct100 has been silent for one second less than its lease needs',
    { nodes: { ct100: cutOff(19) } },
    'waits: WaitingForLease',
  ],
  ['ct100’s lease is over', { nodes: { ct100: cutOff(20) } }, 'LeaseExpired'],
  [
    'ct100 is silent, and a replica there may keep its lease going',
    { nodes: { ct100: unreachableFor(60) } },
    'waits: UnitsNotProvedStopped',
  ],
  [
    'ct100 is silent, and no watch runs there',
    { nodes: { ct100: { ...cutOff(60), recorded: { lease: { state: 'absent', seconds: 0 } } } } },
    'waits: UnitsNotProvedStopped',
  ],
  [
    'a person has confirmed that ct100 is off',
    { nodes: { ct100: unreachableFor(1) }, overrides: { confirmedFenced: { node: 'ct100', epoch: 3 } } },
    'OperatorConfirmed',
  ],
  [
    'a fence has switched ct100 off',
    {
      nodes: { ct100: unreachableFor(1) },
      status: { fences: [{ node: 'ct100', proof: 'PoweredOff', epoch: 3, time: ago(1) }] },
    },
    'PoweredOff',
  ],
  [
    'fencing is BestEffort, and ct100 has been silent for 19 s',
    { nodes: { ct100: unreachableFor(19) }, failover: { fencing: 'BestEffort' } },
    'waits: UnitsNotProvedStopped',
  ],
  [
    'fencing is BestEffort, and ct100 has been silent for 20 s',
    { nodes: { ct100: unreachableFor(20) }, failover: { fencing: 'BestEffort' } },
    'no proof',
  ],
  [
    'ct100 has stopped them, and ct102 is silent',
    { nodes: { ct100: stopped, ct102: cutOff(1) } },
    'waits: WaitingForLease',
  ],
  [
    'they ended half a second after their first start',
    { nodes: { ct100: stopped, ct101: startedAgo(0.5, 1) } },
    'waits: UnitsNotRunning',
  ],
  ['their first start was a second ago', { nodes: { ct100: stopped, ct101: startedAgo(1, 1) } }, 'Stopped'],
  [
    'their third start was three seconds ago',
    { nodes: { ct100: stopped, ct101: startedAgo(3, 3) } },
    'waits: UnitsNotRunning',
  ],
  [
    'they run there already',
    { nodes: { ct100: stopped, ct101: { redis: primaryView(), host: machine('running') } } },
    'nothing to start',
  ],
];

const textOf = (expected: string): string =>
  expected.startsWith('waits') || expected.startsWith('nothing')
    ? `not started (${expected})`
    : `started (${expected})`;

function startOf(options: GroupOptions): ReturnType<typeof startUnitsOn> {
  const group = afterFailover(options);
  const primary = nodeOf(group, 'ct101');
  return startUnitsOn(group, primary, stopElsewhere(group, primary));
}

for (const [what, options, expected] of starts)
  test(`programs are ${textOf(expected)} on the new primary when ${what}`, () => {
    const { actions, blocked } = startOf(options);
    const [start] = actions;
    if (start === undefined)
      return assert.equal(blocked === undefined ? 'nothing to start' : `waits: ${blocked.reason}`, expected);
    assert.ok(start.kind === 'startUnits' && start.node === 'ct101');
    assert.deepEqual(start.units, units);
    assert.equal(start.proofs.find(({ node }) => node === 'ct100')?.proof ?? 'no proof', expected);
  });

test('who waits for a lease reads when it ends, and how not to wait for it', () => {
  const { blocked } = startOf({ nodes: { ct100: cutOff(1) } });
  assert.match(
    blocked?.message ?? '',
    /by 2026-11-22T12:00:19\S*Z at the latest.*make sure that ct100 is off, and run: understudy confirm-off ct100$/,
  );
  assert.equal(blocked?.retryInMs, 19_000);
});

test('a program that is not installed on the new primary is reported, and the others start', () => {
  const host = machine('stopped', { units: [plainUnit(first, 'unknownUnit'), plainUnit(second, 'stopped')] });
  const { actions, blocked } = startOf({ nodes: { ct100: stopped, ct101: { redis: primaryView(), host } } });
  assert.equal(blocked?.reason, 'CandidateUnitMissing');
  assert.deepEqual(
    actions.map((action) => action.kind === 'startUnits' && action.units),
    [[second]],
  );
});

test('programs are stopped beside every node but the primary, where they are the group’s and may be stopped', () => {
  const group = groupOf({
    nodes: {
      ct101: { host: machine('starting') },
      ct102: { host: machine('running', { units: [plainUnit('backup.service', 'running')] }) },
      ct103: { host: machine('running', { units: unitsAs({ state: 'running', notSetUp: true }) }) },
      ct104: stoppingFor(60),
      ct105: stoppingFor(96),
    },
  });
  assert.deepEqual(stopElsewhere(group, nodeOf(group, 'ct100')), [
    { kind: 'stopUnits', node: 'ct101', units },
    { kind: 'stopUnits', node: 'ct105', units },
  ]);
});

test('while it is not clear which node is primary, a program that runs twice is stopped once', () => {
  const host = machine('running');
  const stops = (nodes: NonNullable<GroupOptions['nodes']>, keep: string) =>
    stopDuplicates(groupOf({ nodes }).nodes, keep).map((stop) => 'node' in stop && stop.node);
  assert.deepEqual(stops({ ct101: { host } }, 'ct100'), ['ct101']);
  assert.deepEqual(stops({ ct101: { host } }, 'ct101'), ['ct100']);
  assert.deepEqual(stops({ ct101: { host: machine('stopped') } }, 'ct101'), []);
  assert.deepEqual(stops({ ct100: stopped, ct101: { host }, ct102: { host } }, 'ct100'), ['ct102']);
});

const crashLoop = { [first]: { ends: 3, crashes: 3, upSince: now } };

/** ct100 is primary. */
const findings: readonly (readonly [string, GroupOptions['nodes'], string | undefined])[] = [
  ['they all run beside the primary', {}, undefined],
  ['they run beside the standby, too', { ct101: { host: machine('running') } }, 'UnitsMisplaced'],
  ['the primary’s host is silent', { ct100: { host: { state: 'silent' } } }, 'UnitsNotRunning'],
  [
    'one of them runs once and ends',
    { ct100: { host: machine('running', { units: unitsAs({ runsOnce: true }) }) } },
    'UnitRunsOnce',
  ],
  [
    'one of them is in a crash loop, though it runs just now',
    { ct100: { memory: { unitRuns: crashLoop } } },
    'UnitsNotRunning',
  ],
  ['they are starting', { ct100: { host: machine('starting') } }, 'UnitsStarting'],
  ['they are stopped', { ct100: { host: machine('stopped') } }, 'UnitsNotRunning'],
];

for (const [what, nodes = {}, reason] of findings)
  test(`status says ${reason ?? 'nothing'} of the programs when ${what}`, () => {
    const group = groupOf({ nodes });
    assert.equal(unitsFinding(group, nodeOf(group, 'ct100'))?.reason, reason);
  });

test('status promises that misplaced programs are stopped only where somebody does it', () => {
  const group = groupOf({ nodes: { ct101: { host: machine('running') } } });
  const said = (whyIdle: string | undefined) =>
    unitsFinding({ ...group, whyIdle }, nodeOf(group, 'ct100'))?.message;
  assert.match(said(undefined) ?? '', /They are being stopped\.$/);
  const paused = groupOf({ spec: { paused: true } }).whyIdle;
  assert.match(said(paused) ?? '', /though ct100 is the primary\. Nobody stops them: the group is paused\.$/);
});

test('a program that an operator holds is ended beside the primary without a wait, and does not start again', () => {
  const holds = [{ unit: first }];
  const beside = (state: 'running' | 'stopping' | 'stopped', stoppedFor = 0) => {
    const node = state === 'stopping' ? stoppingFor(stoppedFor) : { host: machine(state) };
    const nodes = { ct100: { ...node, redis: primaryView() } };
    const group = groupOf({ nodes, overrides: { holds } });
    return steadyStatePlan(group, nodeOf(group, 'ct100')).actions.flatMap((action) =>
      'units' in action ? [[action.kind, ...action.units]] : [],
    );
  };
  assert.deepEqual(beside('running'), [['beginStop', first]]);
  assert.deepEqual(beside('stopping', 60), []);
  // systemd has killed what it knows of; other processes of it are left.
  assert.deepEqual(beside('stopping', 96), [['stopUnits', first]]);
  assert.deepEqual(beside('stopped'), [['startUnits', second]]);
});
