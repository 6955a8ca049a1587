import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Effect } from '../../../reconcilers/action.ts';
import { closeTransition, isFinished } from '../../../reconcilers/transition/close-transition.ts';
import { units } from '../../support/world/sim-group.ts';
import type { GroupTerms } from '../group-of.ts';
import { ago, crashed, groupOf, machine, now, openSwitchover, primaryView, replicaOf } from '../group-of.ts';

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
const cases: readonly (readonly [string, GroupTerms, readonly Effect[], boolean])[] = [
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

for (const [what, terms, remaining, expected] of cases)
  test(`the change is ${expected ? 'over' : 'not over'} when ${what}`, () =>
    assert.equal(isFinished(groupOf(terms), remaining), expected));

test('a change that is over goes to the head of the history, with how long each part took', () => {
  const progress = {
    decidedAt: now - 4_000,
    detectedAt: now - 5_000,
    fencedAt: now - 3_500,
    promotedAt: now - 3_000,
  };
  const nodes = { ...promoted(0), ct100: crashed };
  const closed = closeTransition(groupOf({ status: failover, nodes, progress }));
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
