import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import { chooseSuccessor } from '../../../reconcilers/primary/choose-successor.ts';
import { whyNotFailOver } from '../../../reconcilers/primary/guards.ts';
import { type GroupTerms, groupOf, replicaOf, silentFor } from '../group-of.ts';

const cases: readonly (readonly [string, GroupTerms, number | undefined])[] = [
  ['waits for the rest of waitForReplicaSeconds', {}, 20_000],
  ['does not wait by default', { failover: {} }, undefined],
  ['does not wait once the time is over', { failover: { waitForReplicaSeconds: 10 } }, undefined],
  ['does not wait when it is requested', { spec: { primary: 'ct101' } }, undefined],
];

for (const [what, terms, retryInMs] of cases)
  test(`with an unreachable replica, a failover ${what}`, () => {
    const nodes = { ct100: silentFor(10), ct102: silentFor(10) };
    const group = groupOf({ nodes, failover: { waitForReplicaSeconds: 30 }, ...terms });
    assert.equal(
      whyNotFailOver({ group, from: nodeOf(group, 'ct100'), to: nodeOf(group, 'ct101') })?.retryInMs,
      retryInMs,
    );
  });

test('the remaining replica may still take over after a long wait', () => {
  const redis = replicaOf('ct100', { link: 'down', linkDownSeconds: 301 });
  const nodes = {
    ct100: { redis: { state: 'refused' }, host: { state: 'none' }, recorded: { lease: undefined } },
    ct101: { redis },
    ct102: silentFor(301),
  } as const;
  const takesOver = (waitForReplicaSeconds: number): boolean => {
    const group = groupOf({ nodes, failover: { waitForReplicaSeconds } });
    return 'name' in chooseSuccessor(group, nodeOf(group, 'ct100'));
  };
  assert.deepEqual([takesOver(0), takesOver(300)], [false, true]);
});
