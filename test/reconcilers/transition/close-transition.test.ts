import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Effect } from '../../../reconcilers/action.ts';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import {
  closeTransition,
  isFinished,
  unfinishedSteps,
} from '../../../reconcilers/transition/close-transition.ts';
import { units } from '../../support/world/sim-group.ts';
import {
  ago,
  crashed,
  type GroupOptions,
  groupOf,
  machine,
  now,
  openSwitchover,
  primaryView,
  replicaOf,
} from '../group-of.ts';

const runsFor = (seconds: number) => ({
  unitRuns: Object.fromEntries(
    units.map((name) => [name, { ends: 0, crashes: 0, upSince: now - seconds * 1000 }]),
  ),
});
const promoted = (seconds: number) => ({
  ct100: { redis: replicaOf('ct101'), host: machine('stopped') },
  ct101: { redis: primaryView(), host: machine('running'), memory: runsFor(seconds) },
});
const status = openSwitchover();
const failover = openSwitchover({ kind: 'Failover' });
const putBack = openSwitchover({ cause: 'PutBack' });
const demote: Effect = { kind: 'repoint', node: 'ct100', to: 'ct101', wasPrimary: true };

/** A change to ct101, and what is still planned. Programs are on trial for 20 s. */
const cases: readonly (readonly [string, GroupOptions, readonly Effect[], boolean])[] = [
  ['the programs have run on ct101 for 20 s', { status, nodes: promoted(20) }, [], true],
  ['the programs have run on ct101 for 19 s', { status, nodes: promoted(19) }, [], false],
  ['the programs have just started after a failover', { status: failover, nodes: promoted(0) }, [], true],
  ['the programs are back where they ran before', { status: putBack, nodes: promoted(0) }, [], true],
  ['ct101 is not primary yet', { status }, [], false],
  ['ct100 has still to be demoted', { status, nodes: promoted(20) }, [demote], false],
  [
    'the programs have still to be started',
    { status: failover, nodes: promoted(0) },
    [{ kind: 'startUnits', node: 'ct101', units, proofs: [] }],
    false,
  ],
  [
    'a role has still to be written to a config file',
    { status, nodes: promoted(20) },
    [{ kind: 'persistRole', node: 'ct101' }],
    false,
  ],
  [
    'only another replica has still to move, which may be away for days',
    { status, nodes: promoted(20) },
    [{ ...demote, node: 'ct102', wasPrimary: false }],
    true,
  ],
  ['no change is open', { nodes: promoted(20) }, [], false],
];

for (const [what, options, remaining, expected] of cases)
  test(`the change is ${expected ? 'over' : 'not over'} when ${what}`, () =>
    assert.equal(isFinished(groupOf(options), remaining), expected));

test('a change that is over goes to the head of the history, with how long each part took', () => {
  const progress = {
    decidedAt: now - 4_000,
    detectedAt: now - 5_000,
    fencedAt: now - 3_500,
    promotedAt: now - 3_000,
  };
  const nodes = { ...promoted(0), ct100: crashed };
  const outage = { cause: 'PrimaryProcessDead', startTime: ago(5), writesStopTime: ago(5) };
  const closed = closeTransition(groupOf({ status: { ...failover, outage }, nodes, progress }));
  const { lastTransition: last } = closed;
  assert.equal(closed.transition, undefined);
  assert.deepEqual(closed.history, [last]);
  assert.deepEqual(
    [
      last?.to,
      last?.completionTime,
      last?.detectSeconds,
      last?.fenceSeconds,
      last?.promoteSeconds,
      last?.writeGapSeconds,
    ],
    ['ct101', ago(0), 1, 0.5, 1, 2],
  );
});

const nodes = { ct100: { redis: replicaOf('ct101') }, ct101: { redis: primaryView() } };

/** ct101 has become primary: which previous primaries are released, and whose roles are written to config files. */
const unfinished: readonly (readonly [string, GroupOptions, readonly string[], readonly string[]])[] = [
  ['no change is open', { nodes }, [], []],
  ['this process handed over', { nodes, status, progress: { handedOver: true } }, [], ['ct100', 'ct101']],
  [
    'this process handed over and wrote ct100’s role',
    { nodes, status, progress: { handedOver: true, persisted: ['ct100'] } },
    [],
    ['ct101'],
  ],
  [
    'all of it is done',
    { nodes, status, progress: { handedOver: true, persisted: ['ct100', 'ct101'] } },
    [],
    [],
  ],
  [
    'another process handed over, and may have died before ct100 was released',
    { nodes, status },
    ['ct100'],
    ['ct101'],
  ],
  ['ct100 does not follow ct101 yet', { nodes: { ...nodes, ct100: crashed }, status }, [], ['ct101']],
  ['it was a failover', { nodes, status: failover }, [], ['ct101']],
  [
    'the open change leads to ct102',
    { nodes: { ...nodes, ct102: {} }, status: openSwitchover({ to: 'ct102' }) },
    [],
    [],
  ],
];

for (const [what, options, released, written] of unfinished)
  test(`to release: ${released.join(', ') || 'nothing'}; roles to write: ${written.join(', ') || 'none'}, when ${what}`, () => {
    const group = groupOf(options);
    const { release, persist } = unfinishedSteps(group, nodeOf(group, 'ct101'));
    assert.deepEqual(
      release,
      released.map((node) => ({ kind: 'repoint', node, to: 'ct101', wasPrimary: true })),
    );
    assert.deepEqual(
      persist,
      written.map((node) => ({ kind: 'persistRole', node })),
    );
  });
