import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  doesNotListen,
  ipConflict,
  outdatedAddress,
  whyNotReached,
} from '../../../reconcilers/report/address-findings.ts';
import { simSpec } from '../../support/world/sim-group.ts';
import { groupOf, machine, primaryView, replicaOf } from '../group-of.ts';

const address = { ip: '10.0.0.30/32', also: ['fd00::30/128'], interface: 'eth0' };
const spec = { ...simSpec(['ct100', 'ct101']), address };

const group = (binds: readonly [string, string], host = machine('running')) =>
  groupOf({
    spec,
    nodes: {
      ct100: { redis: primaryView({ config: { bind: binds[0] } }), host },
      ct101: { redis: replicaOf('ct100', { config: { bind: binds[1] } }) },
    },
  });

for (const [binds, says] of [
  [['* -::*', '0.0.0.0 ::'], undefined],
  [['*', '* -::*'], /on ct100 does not listen on fd00::30,[\s\S]*bind '\* fd00::30'/],
  [['127.0.0.1 -10.0.0.30 fd00::30', ''], undefined],
  [
    ['127.0.0.1 10.0.0.1', '* ::*'],
    /on ct100 does not listen[\s\S]*run on ct100: .*bind '127.0.0.1 10.0.0.1 10.0.0.30 fd00::30'/,
  ],
  [['127.0.0.1', '127.0.0.1'], /on ct100 and ct101 .*\n.*on ct100: .*\n.*redis.conf.*\n.*on ct101: /],
  [['10.0.0.30', '*'], /bind '10.0.0.30 fd00::30'/],
] as const)
  test(`Redis with bind ${binds.join(' and ')} ${says === undefined ? 'can be found' : 'is asked to listen'}`, () => {
    const finding = doesNotListen({ group: group(binds) });
    if (says === undefined) assert.equal(finding, undefined);
    else assert.match(finding?.message ?? '', says);
  });

for (const [addressSetUp, isFound] of [
  ['eth0,10.0.0.30/32,fd00::30/128', false],
  ['eth0,10.0.0.30/32', true],
  [undefined, false],
] as const)
  test(`a host that was told ${addressSetUp ?? 'nothing'} ${isFound ? 'must be told again' : 'is left alone'}`, () => {
    const facts = group(['*', '*'], machine('running', addressSetUp === undefined ? {} : { addressSetUp }));
    assert.equal(outdatedAddress({ group: facts }) !== undefined, isFound);
  });

test('a change of the address is told in the order in which clients miss least', () => {
  const old = machine('running', { addressSetUp: 'eth0,10.0.0.29/32' });
  const facts = groupOf({
    spec,
    status: { currentPrimary: 'ct100' },
    nodes: {
      ct100: { redis: primaryView({ config: { bind: '10.0.0.29' } }), host: old },
      ct101: { redis: replicaOf('ct100', { config: { bind: '*' } }), host: old },
    },
  });
  const steps = (outdatedAddress({ group: facts })?.message ?? '')
    .split('\n')
    .filter((line) => line.includes(', run'));
  assert.deepEqual(
    steps.map((line) => /^To (let Redis on|tell) (\w+)/.exec(line)?.slice(1)),
    [
      ['let Redis on', 'ct100'],
      ['let Redis on', 'ct101'],
      ['tell', 'ct101'],
      ['tell', 'ct100'],
    ],
  );
});

test('the group is not ready while clients find nobody at the address, cooldown or not', () => {
  const [deaf, well] = [group(['127.0.0.1', '* ::*']), group(['* ::*', '127.0.0.1'])];
  for (const [facts, isReached] of [
    [deaf, false],
    [well, true],
  ] as const) {
    const [node] = facts.nodes;
    assert.ok(node);
    assert.equal(whyNotReached(facts, node) === undefined, isReached);
  }
});

test('a stranger that answers for the address is named', () => {
  const facts = group(['*', '*'], machine('running', { addressTaken: '10.0.0.30 02:00:00:00:00:07' }));
  const [node] = facts.nodes;
  assert.ok(node);
  assert.match(
    ipConflict({ group: facts, node })?.message ?? '',
    /02:00:00:00:00:07.* answers for 10\.0\.0\.30/,
  );
});
