import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Fence, Status } from '../../../crd/status.ts';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import type { NodeMemory } from '../../../reconcilers/facts/memory.ts';
import { proofsByFence } from '../../../reconcilers/plan/power-off.ts';
import { poweredOffFinding, switchOn } from '../../../reconcilers/plan/switched-off.ts';
import { simSpec } from '../../support/world/sim-group.ts';
import { ago, groupOf, now, openSwitchover, powerFence, unreachableFor } from '../group-of.ts';

interface Off {
  /** What is on record: who proved that ct101 is off. */
  readonly proof?: Fence['proof'];
  readonly powerOn?: string[];
  readonly memory?: NodeMemory;
  readonly status?: Status;
  readonly answers?: boolean;
}

function groupWith({ proof, powerOn, memory = {}, status = {}, answers = false }: Off) {
  const fence = { ...powerFence, ...(powerOn === undefined ? {} : { powerOn }) };
  const fences = proof === undefined ? [] : [{ node: 'ct101', proof, epoch: 3, time: ago(60) }];
  const nodes = simSpec(['ct100', 'ct101'], 15).nodes.map((node) =>
    node.name === 'ct101' ? { ...node, fence } : node,
  );
  const { id = '' } = nodeOf(groupOf({ spec: { nodes } }), 'ct101').powerFence ?? {};
  const offByCommand = proof === 'PoweredOff';
  return groupOf({
    spec: { nodes },
    nodes: { ct101: answers ? {} : { ...unreachableFor(60), memory } },
    status: {
      fences,
      powerFences: [
        { node: 'ct101', id, state: 'Working', ...(offByCommand && { offByOrder: offByCommand }) },
      ],
      ...status,
    },
  });
}

const powerOn = ['pct', 'start', '101'];
const before = (seconds: number): number => now - seconds * 1000;

/** What is done about ct101, which does not answer, through the machine that can switch it. */
const cases: readonly (readonly [string, Off, 'switchOn' | 'askWhetherOff' | undefined])[] = [
  ['a fence switched it off', { proof: 'PoweredOff', powerOn }, 'switchOn'],
  ['a fence switched it off, and nobody said how to switch it on', { proof: 'PoweredOff' }, undefined],
  ['a person switched it off', { proof: 'OperatorConfirmed', powerOn }, undefined],
  [
    'it was switched on 2 minutes ago, and may still boot',
    { proof: 'PoweredOff', powerOn, memory: { switchedOnAt: before(120) } },
    undefined,
  ],
  [
    'it was switched on 3 minutes ago',
    { proof: 'PoweredOff', powerOn, memory: { switchedOnAt: before(180) } },
    'switchOn',
  ],
  [
    'a fence switched it off, and the change of primary is not over',
    { proof: 'PoweredOff', powerOn, status: openSwitchover() },
    undefined,
  ],
  ['it answers', { proof: 'PoweredOff', powerOn, answers: true }, undefined],
  ['nothing proves that it is off', { powerOn }, 'askWhetherOff'],
  [
    'nothing proves that it is off, and the answer 9 s ago was no',
    { powerOn, memory: { askedIfOffAt: before(9) } },
    undefined,
  ],
  [
    'nothing proves that it is off, and the answer 10 s ago was no',
    { powerOn, memory: { askedIfOffAt: before(10) } },
    'askWhetherOff',
  ],
];

for (const [what, off, expected] of cases)
  test(`${expected ?? 'nothing'} is planned when ${what}`, () => {
    const group = groupWith(off);
    const primary = nodeOf(group, 'ct100');
    const planned = [...switchOn(group, primary), ...proofsByFence(group, primary)];
    assert.deepEqual(planned, expected === undefined ? [] : [{ kind: expected, node: 'ct101' }]);
  });

test('whoever finds a node switched off reads how to switch it on', () => {
  const message = (off: Off) => poweredOffFinding(nodeOf(groupWith(off), 'ct101'))?.message;
  assert.match(message({ proof: 'PoweredOff' }) ?? '', /run: ssh root@power pct start 101$/);
  assert.match(
    message({ proof: 'PoweredOff', powerOn }) ?? '',
    /by itself.*run: ssh root@power pct start 101$/,
  );
  assert.equal(message({ proof: 'OperatorConfirmed' }), undefined);
});
