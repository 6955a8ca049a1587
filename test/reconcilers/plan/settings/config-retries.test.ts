import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withNodeMemory } from '../../../../reconcilers/facts/memory.ts';
import type { Situation } from '../../../../reconcilers/facts/situation.ts';
import { reconcile } from '../../../../reconcilers/reconcile.ts';
import { settledGroup } from '../../../support/world/sim-steps.ts';

/** The rewrite on b, which has no host, was just skipped for the tenth time. */
async function afterSkips(): Promise<Situation> {
  const situation = await (await settledGroup(['a', 'b'])).situation();
  const unwritable = { message: 'It has modules.', isSkipped: true, count: 10, at: situation.now - 1 };
  const nodes = situation.observation.nodes.map((node) => ({ ...node, host: { state: 'none' } as const }));
  return {
    ...situation,
    observation: { ...situation.observation, nodes },
    status: { ...situation.status, configNotSaved: ['b'] },
    memory: withNodeMemory(situation.memory, 'b', { saved: false, unwritable }),
  };
}

/** A probe notes a restart, and the next pass acts on it. */
function triesAgain(situation: Situation): boolean {
  const first = reconcile(situation);
  const second = reconcile({ ...situation, memory: first.memory });
  return [...first.actions, ...second.actions].some((one) => one.kind === 'persistRole' && one.node === 'b');
}

test('a skipped rewrite waits for its backoff while nothing changes', async () => {
  assert.equal(triesAgain(await afterSkips()), false);
});

test('a skipped rewrite is tried at once when the spec allows it', async () => {
  const { spec, ...rest } = await afterSkips();
  assert.ok(triesAgain({ ...rest, spec: { ...spec, redis: { ...spec.redis, configRewrite: 'Always' } } }));
});

test('a rewrite is tried at once when Redis has restarted, perhaps with another file', async () => {
  const { observation, ...rest } = await afterSkips();
  const nodes = observation.nodes.map((node) =>
    node.name === 'b' && node.redis.state === 'answers'
      ? { ...node, redis: { ...node.redis, runId: 'f'.repeat(40) } }
      : node,
  );
  assert.ok(triesAgain({ ...rest, observation: { ...observation, nodes } }));
});
