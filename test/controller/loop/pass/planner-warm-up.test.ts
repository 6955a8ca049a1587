import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PlannerWarmUp } from '../../../../controller/loop/pass/planner-warm-up.ts';
import type { Situation } from '../../../../reconcilers/facts/situation.ts';
import { reconcile } from '../../../../reconcilers/reconcile.ts';
import { settledGroup } from '../../../support/world/sim-steps.ts';

async function atRest(): Promise<Situation> {
  const group = await settledGroup(['ct100', 'ct101']);
  return group.situation();
}

test('a warm-up plans a failover and changes nothing that the real pass holds', async () => {
  const situation = await atRest();
  const decision = reconcile(situation);
  const before = structuredClone({ situation, decision });
  const imagined = new PlannerWarmUp().after(decision, situation);
  assert.ok(imagined?.actions.some(({ kind }) => kind === 'promote'));
  assert.deepEqual({ situation, decision }, before);
});

test('a warm-up is repeated only after a while, and never delays a pass that has work', async () => {
  const situation = await atRest();
  const decision = reconcile(situation);
  const warmUp = new PlannerWarmUp();
  const runs = (laterMs: number, { actions } = decision): boolean =>
    warmUp.after({ ...decision, actions }, { ...situation, now: situation.now + laterMs }) !== undefined;
  assert.equal(runs(0, { ...decision, actions: [{ kind: 'persistRole', node: 'ct100' }] }), false);
  assert.deepEqual([runs(0), runs(29_999), runs(30_000)], [true, false, true]);
});
