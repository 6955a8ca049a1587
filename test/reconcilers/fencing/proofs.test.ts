import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Fence } from '../../../crd/status.ts';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import {
  currentFences,
  proofOfFence,
  proofOfStop,
  proofsElsewhere,
} from '../../../reconcilers/fencing/proofs.ts';
import type { GroupOptions } from '../group-of.ts';
import { ago, cutOff, groupOf, machine, now, unreachableFor } from '../group-of.ts';

const fence = (proof: Fence['proof']): Fence => ({ node: 'ct100', proof, epoch: 3, time: ago(60) });
const confirmed = (epoch: number) => ({ confirmedFenced: { node: 'ct100', epoch } });

/** What is known of ct100, the proof that it is off, and the proof that no program runs there. */
const cases: readonly (readonly [string, GroupOptions, string | undefined, string | undefined])[] = [
  ['it answers, and its programs run', {}, undefined, undefined],
  [
    'it answers, and its programs are stopped',
    { nodes: { ct100: { host: machine('stopped') } } },
    undefined,
    'Stopped',
  ],
  [
    'it answers, and its programs are still stopping',
    { nodes: { ct100: { host: machine('stopping') } } },
    undefined,
    undefined,
  ],
  ['it is silent', { nodes: { ct100: unreachableFor(600) } }, undefined, undefined],
  [
    'it is silent, and the group has no programs',
    { nodes: { ct100: unreachableFor(1) }, spec: { units: [] } },
    undefined,
    'Stopped',
  ],
  ['its lease ends in a second', { nodes: { ct100: cutOff(19) } }, undefined, undefined],
  ['its lease is over', { nodes: { ct100: cutOff(20) } }, 'LeaseExpired', 'LeaseExpired'],
  [
    'it was off once by its lease, came back, and has just fallen silent',
    { nodes: { ct100: cutOff(1) }, status: { fences: [fence('LeaseExpired')] } },
    undefined,
    undefined,
  ],
  [
    'a person has confirmed that it is off',
    { nodes: { ct100: unreachableFor(1) }, overrides: confirmed(3) },
    'OperatorConfirmed',
    'OperatorConfirmed',
  ],
  [
    'a person confirmed that it was off in an earlier epoch',
    { nodes: { ct100: unreachableFor(1) }, overrides: confirmed(2) },
    undefined,
    undefined,
  ],
  [
    'a person has confirmed that it is off, and it answers',
    { overrides: confirmed(3) },
    undefined,
    undefined,
  ],
  [
    'a fence has switched it off',
    { nodes: { ct100: unreachableFor(1) }, status: { fences: [fence('PoweredOff')] } },
    'PoweredOff',
    'PoweredOff',
  ],
  [
    'a fence had switched it off, and its Redis answers again',
    { nodes: { ct100: { host: { state: 'silent' } } }, status: { fences: [fence('PoweredOff')] } },
    undefined,
    undefined,
  ],
];

for (const [what, options, off, stopped] of cases)
  test(`the proof that ct100 is off (${off ?? 'none'}), and that its programs are stopped (${stopped ?? 'none'}), when ${what}`, () => {
    const group = groupOf(options);
    const node = nodeOf(group, 'ct100');
    assert.equal(proofOfFence(node, now), off);
    assert.equal(proofOfStop(node, group), stopped);
  });

test('programs need a proof from every other node; one that this plan stops first gives it then', () => {
  const group = groupOf({ nodes: { ct102: unreachableFor(1), ct103: {} } });
  const elsewhere = (stopping: readonly string[]) => {
    const { proofs, unproved } = proofsElsewhere(group, nodeOf(group, 'ct101'), stopping);
    return [proofs.map(({ node }) => node), unproved.map(({ name }) => name)];
  };
  assert.deepEqual(elsewhere([]), [['ct103'], ['ct100', 'ct102']]);
  assert.deepEqual(elsewhere(['ct100']), [['ct100', 'ct103'], ['ct102']]);
});

test('a fence on record keeps its time while it holds, and is gone when the node answers', () => {
  const recorded = { fences: [fence('PoweredOff')] };
  assert.deepEqual(currentFences(groupOf({ nodes: { ct100: unreachableFor(60) }, status: recorded })), [
    fence('PoweredOff'),
  ]);
  assert.deepEqual(currentFences(groupOf({ status: recorded })), []);
  assert.deepEqual(currentFences(groupOf({ nodes: { ct100: cutOff(20) } })), [
    { node: 'ct100', proof: 'LeaseExpired', epoch: 3, time: ago(0) },
  ]);
});
