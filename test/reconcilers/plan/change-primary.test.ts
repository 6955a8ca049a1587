import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Decision } from '../../../reconcilers/reconcile.ts';
import { reconcile } from '../../../reconcilers/reconcile.ts';
import { endProcess } from '../../support/node/server.ts';
import { settledGroup } from '../../support/world/sim-steps.ts';

const steps = ({ plan }: Decision): string[] =>
  plan.actions.map((action) =>
    action.kind === 'handOver' ? `handOver ${action.from} to ${action.to}` : `${action.kind} ${action.node}`,
  );

test('a switchover takes its steps in order, under the epoch that it is recorded with', async () => {
  const group = await settledGroup(['a', 'b', 'c']);
  group.edit({ primary: 'b' });
  const decision = reconcile(await group.situation());
  assert.deepEqual(steps(decision), [
    'stopUnits a',
    'handOver a to b',
    // Before programs that take their time: a restart meanwhile would make it a primary again.
    'persistRole a',
    'startUnits b',
    'repoint c',
    'persistRole b',
  ]);
  assert.equal(decision.epoch, decision.plan.opened?.transition?.epoch);
  assert.equal(decision.actions[0]?.kind, 'record');
});

test('a failover locks the old primary out, brings writes back, and then the programs', async () => {
  const group = await settledGroup(['a', 'b', 'c']);
  endProcess(group.world.get('a'), 'crashed', group.world.now);
  group.world.advance(1_000);
  const decision = reconcile(await group.situation());
  assert.equal(decision.verdict.change?.kind, 'Failover');
  assert.deepEqual(steps(decision), [
    'admitReplicas b',
    'promote b',
    'stopUnits a',
    'startUnits b',
    'admitReplicas c',
    'repoint c',
    'persistRole b',
  ]);
});
