import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import { switchover } from '../../../reconcilers/plan/switchover.ts';
import { simAddressUnit } from '../../support/node/held-address.ts';
import { plainUnit } from '../../support/node/plain-unit.ts';
import { units } from '../../support/world/sim-group.ts';
import type { GroupOptions } from '../group-of.ts';
import { groupOf, machine, now } from '../group-of.ts';
import { actionLabel } from './action-label.ts';

const reportsReady = units.map((name) => ({ ...plainUnit(name, 'stopped'), notifiesReady: true }));
const stopping = {
  host: machine('stopping', {
    units: units.map((name) => ({ ...plainUnit(name, 'stopping'), stopSeconds: 90 })),
  }),
  memory: {
    unitRuns: Object.fromEntries(
      units.map((name) => [name, { ends: 0, crashes: 0, upSince: 0, stoppingSince: now }]),
    ),
  },
};
const hostUnreachable = { host: { state: 'silent' }, memory: { hostUnreachableSince: now - 1_000 } } as const;

/** From ct100 to ct101: the steps, or what is waited for. */
const cases: readonly (readonly [string, GroupOptions['nodes'], readonly string[] | string])[] = [
  [
    'programs start at once',
    {},
    ['stopUnits ct100', 'handOver', 'startUnits ct101', 'persistRole ct100', 'persistRole ct101'],
  ],
  [
    'programs take their time: if ct100 restarted meanwhile, it must not be a primary',
    { ct101: { host: machine('stopped', { units: reportsReady }) } },
    ['stopUnits ct100', 'handOver', 'persistRole ct100', 'startUnits ct101', 'persistRole ct101'],
  ],
  [
    'there is another replica',
    { ct102: {} },
    [
      'stopUnits ct100',
      'handOver',
      'startUnits ct101',
      'repoint ct102',
      'persistRole ct100',
      'persistRole ct101',
    ],
  ],
  ['the programs are still stopping', { ct100: stopping }, 'UnitsStopping'],
  ['ct100’s host has just fallen silent', { ct100: hostUnreachable }, 'OldPrimaryHostSilent'],
];

test('a switchover waits for programs that are stopping, though the clients’ address stays where it is', () => {
  const host = machine('stopping', {
    units: [
      plainUnit(simAddressUnit, 'running'),
      ...(stopping.host.state === 'answers' ? stopping.host.units : []),
    ],
  });
  const spec = { units: [simAddressUnit, ...units].map((name) => ({ name })) };
  const group = groupOf({ spec, nodes: { ct100: { ...stopping, host } } });
  const found = switchover(group, nodeOf(group, 'ct100'), nodeOf(group, 'ct101'));
  assert.equal('reason' in found && found.reason, 'UnitsStopping');
});

for (const [what, nodes = {}, expected] of cases)
  test(`a switchover ${typeof expected === 'string' ? `waits (${expected})` : 'has its steps in this order'} when ${what}`, () => {
    const group = groupOf({ nodes });
    const found = switchover(group, nodeOf(group, 'ct100'), nodeOf(group, 'ct101'));
    assert.deepEqual('reason' in found ? found.reason : found.actions.map(actionLabel), expected);
  });
