import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { NodeStatus } from '../../../crd/status.ts';
import { nodeStatuses } from '../../../reconcilers/report/node-status.ts';
import { plainUnit } from '../../support/world/plain-unit.ts';
import { units } from '../../support/world/sim-group.ts';
import type { GroupTerms } from '../group-of.ts';
import { crashed, groupOf, machine, now, primaryView, replicaOf, silentFor } from '../group-of.ts';

const [first = ''] = units;

/** What status says of a node of a group whose primary is ct100. */
const statusOf = (name: string, terms: GroupTerms): NodeStatus | undefined =>
  nodeStatuses(groupOf(terms), 'ct100').find((node) => node.name === name);

const linkDown = { redis: replicaOf('ct100', { link: 'down' }) };
const cameBackEmpty = { redis: primaryView({ replicationId: 'id-2', offset: 0, keys: 0 }) };
const wasLagging = { inSync: false, lagBytes: 2_000_000 };

/** Whether ct101 is on record as in sync, and how far behind. A wrong yes promotes a stale node; a wrong no keeps the group down. */
const syncs: readonly (readonly [string, GroupTerms['nodes'], boolean | undefined, number | undefined])[] = [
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
    { ct101: { redis: replicaOf('ct100', { link: 'syncing' }), recorded: { inSync: undefined } as object } },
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
  ['it does not answer', { ct101: silentFor(5) }, false, undefined],
];

for (const [what, nodes = {}, inSync, lagBytes] of syncs)
  test(`ct101 is recorded as ${inSync === undefined ? 'never judged' : inSync ? 'in sync' : 'not in sync'} when ${what}`, () => {
    const found = statusOf('ct101', { nodes });
    assert.deepEqual([found?.inSync, found?.lagBytes], [inSync, lagBytes]);
  });

const told = (leaseTold: number) => ({ ct101: { memory: { leaseTold } } });
const lease60 = { ct101: { recorded: { lease: { state: 'armed', seconds: 60 } as const } } };

/** How long (s) the lease of ct101 lasts by the record: once it is silent, programs elsewhere wait for that. */
const leases: readonly (readonly [string, GroupTerms, number | undefined])[] = [
  ['leaseSeconds is 15', { nodes: told(15) }, 15],
  ['leaseSeconds has come down from 60, and its watch has not been told', { nodes: lease60 }, 60],
  [
    'leaseSeconds has come down from 60, and its watch has been told',
    { nodes: { ct101: { ...lease60.ct101, ...told(15).ct101 } } },
    15,
  ],
  ['it is silent: as last seen', { nodes: { ct101: { ...silentFor(5), ...lease60.ct101 } } }, 60],
  [
    'no watch runs there',
    { nodes: { ct101: { host: machine('stopped', { lease: { state: 'absent' } }) } } },
    15,
  ],
];

for (const [what, terms, seconds] of leases)
  test(`the lease of ct101 is recorded with ${seconds} s when ${what}`, () =>
    assert.equal(statusOf('ct101', terms)?.lease?.seconds, seconds));

const unitsOf = (terms: GroupTerms) => statusOf('ct101', terms)?.units?.map(({ state }) => state);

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
  assert.deepEqual(unitsOf({ nodes: { ct101: { ...silentFor(5), recorded: { units: seen.units } } } }), [
    'unmanaged',
  ]);
});

test('a node whose Redis does not answer has no role, and the reason', () => {
  const { role, reachable, reason } = statusOf('ct100', { nodes: { ct100: crashed } }) ?? {};
  assert.deepEqual([role, reachable, reason], ['unknown', false, 'refused']);
});
