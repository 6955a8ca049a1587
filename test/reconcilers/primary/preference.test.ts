import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withDueDrill } from '../../../reconcilers/drill/due-drill.ts';
import type { GroupFacts } from '../../../reconcilers/facts/group-facts.ts';
import { decidePrimary } from '../../../reconcilers/primary/decide-primary.ts';
import { placement } from '../../../reconcilers/restore/open-restore.ts';
import { plannedSteps } from '../../../reconcilers/rollout/open-rollout.ts';
import { ago, groupOf, machine, type NodeOptions, now, primaryView, replicaOf } from '../group-of.ts';

const target = (group: GroupFacts): string | undefined => decidePrimary(group).change?.to;

function drilled(group: GroupFacts): string | undefined {
  const met = {
    status: 'True',
    reason: '',
    message: '',
    observedGeneration: 1,
    lastTransitionTime: ago(9),
  } as const;
  const conditions = ['Ready', 'FailoverReady'].map((type) => ({ ...met, type }));
  const overrides = { drill: { kind: 'switchover', request: ago(0), at: now } } as const;
  return withDueDrill({ ...group, overrides, status: { ...group.status, conditions } }, undefined)?.open?.to;
}

function restored(group: GroupFacts): string | undefined {
  const placed = placement(group, undefined);
  return 'to' in placed ? placed.to : placed.message;
}

const refusing: NodeOptions = {
  redis: primaryView({ diskFailing: true, writeBlock: 'disk' }),
  memory: { writeBlock: { cause: 'disk', since: now - 60_000 } },
};

const choices: readonly (readonly [string, NodeOptions, (group: GroupFacts) => string | undefined])[] = [
  [
    'a drain',
    {},
    (group) =>
      target({ ...group, nodes: group.nodes.map((node) => ({ ...node, isDrained: node.name === 'ct100' })) }),
  ],
  ['a shutdown', { host: machine('running', { leaving: 'waits' }) }, target],
  ['a primary that refuses writes', refusing, target],
  ['a drill', {}, drilled],
  ['a rollout', {}, (group) => plannedSteps(group).find(({ step }) => step === 'Switchover')?.node],
  ['a restore', {}, restored],
];

for (const [what, ct100, choose] of choices)
  test(`${what} takes the standby with the lowest replica-priority above 0`, () => {
    for (const priority of [200, 0]) {
      const ct101 = { redis: replicaOf('ct100', { priority }) };
      const ct102 = { redis: replicaOf('ct100', { priority: 10 }) };
      assert.equal(choose(groupOf({ nodes: { ct100, ct101, ct102 } })), 'ct102');
    }
  });
