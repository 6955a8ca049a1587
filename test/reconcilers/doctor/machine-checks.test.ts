import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ExaminedNode } from '../../../reconcilers/doctor/examined-group.ts';
import { machineFindings } from '../../../reconcilers/doctor/machine-checks.ts';
import { printed } from '../../../reconcilers/facts/advice.ts';
import type { Finding } from '../../../reconcilers/reasons.ts';
import { groupOf, type NodeOptions, unreachableFor } from '../group-of.ts';

function finding(reason: string, exam: Partial<ExaminedNode>): Finding | undefined {
  const group = groupOf();
  const nodes = group.nodes.map((facts) => ({ facts, machine: undefined, settings: {}, logs: {}, ...exam }));
  const examined = { group, nodes, refusedLogins: [], openSecrets: [] };
  return machineFindings(examined).find((one) => one.reason === reason);
}

test('a script of another version is reported, and the current one is not', () => {
  const other = finding('script', { machine: { cutOffFrom: [], isScriptCurrent: false } });
  assert.match(String(other?.remedies?.map(printed)), /node install --node ct100/);
  assert.equal(finding('script', { machine: { cutOffFrom: [], isScriptCurrent: true } }), undefined);
});

test('checks that were skipped for another reason are reported with that reason', () => {
  const found = finding('not-examined', { examFailure: { reason: 'OutcomeUnknown', message: 'timed out' } });
  assert.match(found?.message ?? '', /were not checked: timed out/);
});

test('nodes whose clocks agree are not blamed for the clock of the controller', () => {
  const blamed = (...offsets: number[]): (string | undefined)[] => {
    const group = groupOf();
    const nodes = group.nodes.map((facts, at) => ({
      facts,
      machine: { cutOffFrom: [], clockAheadSeconds: offsets[at] ?? 0 },
      settings: {},
      logs: {},
    }));
    return machineFindings({ group, nodes, refusedLogins: [], openSecrets: [] })
      .filter(({ reason }) => reason === 'clock')
      .map(({ subject, message }) => subject ?? /controller's machine is \w+/.exec(message)?.[0]);
  };
  assert.deepEqual(blamed(60, 61), ["controller's machine is behind"]);
  assert.deepEqual(blamed(-60, -61), ["controller's machine is ahead"]);
  assert.deepEqual(blamed(2, 6), ['ct101']);
  assert.deepEqual(blamed(-60, 60), ['ct100', 'ct101']);
  assert.deepEqual(blamed(0, 1), []);
});

const unreachable: readonly (readonly [string, NodeOptions, string | undefined, RegExp, boolean])[] = [
  [
    'a machine that is off',
    unreachableFor(60),
    undefined,
    /Nor can the controller: ct101 does not answer/,
    false,
  ],
  ['a Redis that the controller reaches', {}, '* -::*', /firewalls and the route/, false],
  ['a Redis bound to loopback', {}, '127.0.0.1 -::1', /not seem to listen/, true],
  ['a running Redis that refuses', { redis: { state: 'refused' } }, undefined, /not seem to listen/, true],
];

for (const [what, ct101, bind, message, setsBind] of unreachable)
  test(`another bind is ${setsBind ? '' : 'not '}advised for ${what}`, () => {
    const group = groupOf({ nodes: { ct101 } });
    const nodes = group.nodes.map((facts) => ({
      facts,
      machine: { cutOffFrom: facts.name === 'ct100' ? ['ct101'] : [] },
      settings: bind === undefined ? {} : { bind },
      logs: {},
    }));
    const examined = {
      group,
      nodes,
      refusedLogins: [],
      openSecrets: [],
    };
    const found = machineFindings(examined).find(({ reason }) => reason === 'reach');
    assert.match(found?.message ?? '', message);
    assert.equal(/Add that address to bind/.test(found?.message ?? ''), setsBind);
  });
