import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Status } from '../../../crd/status.ts';
import { derive } from '../../../reconcilers/facts/derive.ts';
import { expiredOverrides, withoutExpired } from '../../../reconcilers/requests/expired-overrides.ts';
import { SimGroup } from '../../support/world/sim-group.ts';

test('that a replica may lead without the last writes of a dead primary is over once that is back, though no replica is in sync (seed 3237)', async () => {
  const { nodes } = derive(await new SimGroup(['a', 'b']).situation());
  const isOver = (node: string, status: 'True' | 'Unknown' = 'True', reason = 'Any', isAtWork = true) => {
    const lastTransitionTime = '2026-01-01T00:00:00.000Z';
    const condition = { reason: 'Any', message: '', observedGeneration: 1, lastTransitionTime };
    const conditions: Status['conditions'] = [
      { ...condition, type: 'Ready', status: 'False' },
      { ...condition, type: 'PrimaryAvailable', status, reason },
    ];
    const asked = { acceptDataOf: { node, epoch: 1 } };
    const need = { asksForData: false, isAtWork };
    return expiredOverrides(asked, nodes, { currentPrimary: 'a', conditions }, need).length === 1;
  };
  assert.equal(isOver('b'), true);
  // Only its replicas hear it (seed 180705).
  assert.equal(isOver('b', 'Unknown', 'PrimaryIsolatedFromController'), true);
  assert.equal(isOver('b', 'Unknown'), false);
  // Whose data to keep of two primaries: the others have yet to replicate from it.
  assert.equal(isOver('a'), false);
  // They do, or cannot: the answer must not give up what one of them holds hours later (seed 330163).
  assert.equal(isOver('a', 'True', 'Any', false), true);
});

test('that a node may lead with its data is over when it came back without (seed 400276)', async () => {
  const situation = await new SimGroup(['a', 'b']).situation();
  const { nodes } = situation.observation;
  const asked = { acceptDataOf: { node: 'b', epoch: 1 } };
  const left = (hadKeys: boolean, keys: number) => {
    const observed = nodes.map((node) => ({ ...node, redis: { ...node.redis, keys } as typeof node.redis }));
    const observation = { ...situation.observation, nodes: observed };
    const memory = { ...situation.memory, nodes: { b: { hadKeys } } };
    return withoutExpired({ ...situation, overrides: asked, memory, observation });
  };
  assert.deepEqual(left(true, 0).overrides, {});
  assert.deepEqual(left(true, 0).status.expiredOverrides, ['understudy.dev/accept-data-of=b@1']);
  assert.deepEqual(left(true, 5).overrides, asked);
  // It was empty when the operator chose it.
  assert.deepEqual(left(false, 0).overrides, asked);
});
