import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import { controllerOnStandby, missingFencing } from '../../../reconcilers/report/fencing-readiness.ts';
import { simSpec } from '../../support/world/sim-group.ts';
import type { GroupOptions } from '../group-of.ts';
import { crashed, groupOf, machine, powerFence, unreachableFor } from '../group-of.ts';

const noWatchdog = { recorded: { lease: { state: 'absent', seconds: 0 } as const } };
const nodesWith = (ct100: object, ct101: object = {}) => {
  const [first, second] = simSpec(['ct100', 'ct101'], 15).nodes;
  assert.ok(first !== undefined && second !== undefined);
  return {
    nodes: [
      { ...first, ...ct100 },
      { ...second, ...ct101 },
    ],
  };
};
const local = { local: { directory: '/units' } };
const redisAlone: GroupOptions = { spec: { units: [] }, failover: { lease: 'Always' } };
const unsupported = {
  recorded: { lease: { state: 'armed', seconds: 15 } as const },
  redis: { state: 'silent' } as const,
};

/** Why a failover away from ct100 could not be proved safe when its machine becomes unreachable. */
const cases: readonly (readonly [string, GroupOptions, string | undefined])[] = [
  ['its watch runs', {}, undefined],
  ['no watch runs', { nodes: { ct100: noWatchdog } }, 'FencingMissing'],
  [
    'no watch runs, and another machine can switch it off',
    { nodes: { ct100: noWatchdog }, spec: nodesWith({ fence: powerFence }) },
    undefined,
  ],
  [
    'no watch runs, and there are no programs',
    { nodes: { ct100: noWatchdog }, spec: { units: [] } },
    'FencingMissing',
  ],
  [
    'no watch runs, and the operator chose BestEffort',
    { nodes: { ct100: noWatchdog }, failover: { fencing: 'BestEffort' } },
    undefined,
  ],
  ['its watch runs, and ct101 is out of sight', { nodes: { ct101: unreachableFor(5) } }, 'FencingMissing'],
  ['its node script is unsupported', { nodes: { ct100: unsupported } }, 'FencingMissing'],
  ['the controller runs on its machine', { spec: nodesWith(local) }, 'ControllerBesidePrimary'],
  [
    'the controller runs on its machine, and the operator chose BestEffort',
    { spec: nodesWith(local), failover: { fencing: 'BestEffort' } },
    'ControllerBesidePrimary',
  ],
  ['a third node has crashed', { nodes: { ct102: crashed } }, 'FencingMissing'],
  [
    'a third node has crashed, and there are no programs',
    { nodes: { ct102: crashed }, ...redisAlone },
    undefined,
  ],
  ['its watch runs without programs', redisAlone, undefined],
  ['everything runs on one machine', { spec: nodesWith(local, local) }, undefined],
  ['the controller runs beside the only standby', { spec: nodesWith({}, local) }, 'ControllerBesideStandby'],
  [
    'the controller runs beside one of two standbys',
    {
      nodes: { ct102: {} },
      spec: { nodes: [...nodesWith({}, local).nodes, ...simSpec(['ct102'], 15).nodes] },
    },
    undefined,
  ],
];

for (const [what, options, reason] of cases)
  test(`fencing ct100 is ${reason === undefined ? 'possible' : `in doubt (${reason})`} when ${what}`, () => {
    const group = groupOf(options);
    const place = { group, node: nodeOf(group, 'ct100') };
    assert.equal((missingFencing(place) ?? controllerOnStandby(place))?.reason, reason);
  });

function adviceFor(failover: NonNullable<GroupOptions['failover']>, host = machine('running')): string {
  const group = groupOf({ spec: { units: [] }, failover, nodes: { ct100: { ...noWatchdog, host } } });
  return missingFencing({ group, node: nodeOf(group, 'ct100') })?.message ?? '';
}

test('a group without programs is told the line that gives it a lease, and its price', () => {
  assert.match(adviceFor({ leaseSeconds: 5 }), /"lease: Always" under spec\.failover\. .*refuses writes/);
  assert.match(adviceFor({ leaseSeconds: 0 }), /"lease: Always" .*remove leaseSeconds: 0/);
});

test('a group that has the line and an unsupported node script is told to update it', () => {
  assert.match(
    adviceFor({ lease: 'Always' }, machine('running', { isUnsupported: true })),
    /not one that this controller supports.*understudy /,
  );
});
