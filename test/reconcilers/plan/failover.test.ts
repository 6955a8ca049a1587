import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Effect } from '../../../reconcilers/action.ts';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import type { UnitState } from '../../../reconcilers/facts/observation.ts';
import { failover } from '../../../reconcilers/plan/failover.ts';
import type { Plan } from '../../../reconcilers/plan/plan.ts';
import type { Analysis } from '../../../reconcilers/primary/analysis.ts';
import { simAddressUnit } from '../../support/node/held-address.ts';
import { plainUnit } from '../../support/node/plain-unit.ts';
import type { GroupOptions, NodeOptions } from '../group-of.ts';
import {
  crashed,
  groupOf,
  machine,
  primaryView,
  replicaOf,
  unreachableFor,
  withFences,
} from '../group-of.ts';

const textOf = (action: Effect): string => {
  const early = action.kind === 'repoint' && action.beforePromotion === true ? ' first' : '';
  return 'node' in action ? `${action.kind} ${action.node}${early}` : action.kind;
};

function plan(fence: Analysis['fence'], options: GroupOptions): Plan {
  const group = groupOf(options);
  const analysis: Analysis = { verdict: 'dead', reason: 'PrimaryHostDown', fence };
  const found = failover(group, nodeOf(group, 'ct100'), nodeOf(group, 'ct101'), analysis);
  assert.ok(!('reason' in found));
  return found;
}

const bestEffort = { fencing: 'BestEffort' } as const;

/** ct101 takes over from ct100, and ct102 is another replica. */
const cases: readonly (readonly [string, Analysis['fence'], GroupOptions, readonly string[]])[] = [
  [
    'ct100 has crashed: writes come back before the programs',
    'none',
    { nodes: { ct100: crashed, ct102: {} } },
    ['promote ct101', 'stopUnits ct100', 'startUnits ct101', 'repoint ct102', 'persistRole ct101'],
  ],
  [
    'ct100 may be alive: it is off before anybody else takes writes',
    'everything',
    { nodes: { ct100: unreachableFor(5) }, spec: withFences },
    ['fence ct100'],
  ],
  [
    'ct100 may be alive, and a timeout is enough: the promotion does not wait for the fence',
    'everything',
    { nodes: { ct100: unreachableFor(5) }, spec: withFences, failover: bestEffort },
    ['fence ct100', 'promote ct101', 'persistRole ct101'],
  ],
  [
    'ct100 may be alive, and only refuses writes alone: no replica may come back to it',
    'everything',
    { nodes: { ct100: unreachableFor(5), ct102: {} }, failover: bestEffort },
    ['repoint ct102 first', 'promote ct101', 'persistRole ct101'],
  ],
];

for (const [what, fence, options, expected] of cases)
  test(`the steps of a failover when ${what}`, () =>
    assert.deepEqual(plan(fence, options).actions.map(textOf), expected));

test('a promotion names what it rests on: the data, and that the old primary is out of reach', () => {
  const promotion = (ct100: object) => {
    const found = plan('none', { nodes: { ct100 } }).actions.find(({ kind }) => kind === 'promote');
    assert.ok(found?.kind === 'promote');
    return found;
  };
  const dead = promotion(crashed);
  assert.deepEqual(dead.expectedData, { replicationId: 'id-1', offset: 5_000 });
  assert.deepEqual([dead.onlyIfPrimaryUnreachable, dead.evenWhileSyncing], [true, false]);
  // It came back without its data, and the standby is about to copy that.
  const stale = promotion({ redis: primaryView({ replicationId: 'id-2', offset: 0 }) });
  assert.deepEqual([stale.onlyIfPrimaryUnreachable, stale.evenWhileSyncing], [false, true]);
});

/** A planned move had prepared the address on ct101, and did not come about. */
const preparedAddress = (redis: NodeOptions['redis'], old: UnitState = 'running'): GroupOptions => {
  const holds = (state: UnitState) => ({ units: [plainUnit(simAddressUnit, state)] });
  return {
    spec: { units: [{ name: simAddressUnit }] },
    nodes: {
      ct100: {
        ...crashed,
        ...(redis === undefined ? {} : { redis }),
        host: machine('running', holds(old)),
      },
      ct101: { host: machine('running', holds('running')) },
    },
  };
};

test('an address that a planned move has prepared comes once the old host has removed it, and not with the role', () => {
  const steps = plan('none', preparedAddress(undefined)).actions.map(textOf);
  assert.deepEqual(steps, [
    'stopUnits ct101',
    'promote ct101',
    'stopUnits ct100',
    'startUnits ct101',
    'persistRole ct101',
  ]);
});

test('where the old primary was demoted already, it comes with the role: that host removes it by itself', () => {
  const steps = plan('none', preparedAddress(replicaOf('ct101'))).actions.map(textOf);
  assert.deepEqual(steps, ['promote ct101', 'stopUnits ct100', 'repoint ct100', 'persistRole ct101']);
});

test('where the old host has removed it already, clients of the new one keep their address', () => {
  // The old Redis restarted right after a planned move, with its old role.
  const stale = primaryView({ replicationId: 'id-2', offset: 0 });
  const steps = plan('none', preparedAddress(stale, 'stopped')).actions.map(textOf);
  assert.deepEqual(steps, ['promote ct101', 'persistRole ct101']);
});
