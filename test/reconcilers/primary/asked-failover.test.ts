import assert from 'node:assert/strict';
import { test } from 'node:test';
import { derive } from '../../../reconcilers/facts/derive.ts';
import { withNodeMemory } from '../../../reconcilers/facts/memory.ts';
import { decidePrimary } from '../../../reconcilers/primary/decide-primary.ts';
import { endProcess, startProcess } from '../../support/node/server.ts';
import type { SimGroup } from '../../support/world/sim-group.ts';
import { settledGroup } from '../../support/world/sim-steps.ts';

async function probe(group: SimGroup, passes: number): Promise<void> {
  for (let pass = 0; pass < passes; pass += 1) {
    await group.pass();
    group.world.advance(100);
  }
}

/** ct100 fails over to ct101 and is spec.primary still; it is a replica when ct101 dies, too. */
async function secondFailure(failover: Partial<SimGroup['spec']['failover']>): Promise<SimGroup> {
  const group = await settledGroup(['ct100', 'ct101']);
  const { world } = group;
  endProcess(world.get('ct100'), 'crashed', world.now);
  await probe(group, 20);
  startProcess(world.get('ct100'), world.now);
  assert.ok(await group.settle());
  assert.equal(group.status.currentPrimary, 'ct101');
  group.edit({ failover: { ...group.spec.failover, ...failover } });
  endProcess(world.get('ct101'), 'crashed', world.now);
  await probe(group, 20);
  assert.equal(group.status.currentPrimary, 'ct101', 'nobody has asked yet');
  return group;
}

const askForFailback = (group: SimGroup): void => {
  group.annotations = { 'understudy.dev/failback': String(group.status.epoch) };
};

test('in mode Manual, a failover to the node that spec.primary names already is made when it is asked for', async () => {
  const group = await secondFailure({ mode: 'Manual' });
  askForFailback(group);
  await probe(group, 20);
  assert.equal(group.status.currentPrimary, 'ct100');
});

test('a primary that loads its data is given up sooner only for the node that is asked for (seed 10188)', async () => {
  const group = await settledGroup(['ct100', 'ct101', 'ct102']);
  group.edit({ primary: 'ct101' });
  const seen = await group.situation();
  const spec = { ...seen.spec, failover: { ...seen.spec.failover, cooldownSeconds: 0 } };
  const status = { ...seen.status, currentPrimary: 'ct100', lastRequestedPrimary: 'ct100' };
  const memory = withNodeMemory(seen.memory, 'ct100', { redisDownSince: seen.now - 6_000 });
  const change = (syncing?: string) => {
    const nodes = seen.observation.nodes.map((node) => {
      if (node.name === 'ct100') return { ...node, redis: { state: 'loading' as const } };
      if (node.name !== syncing || node.redis.state !== 'answers' || node.redis.role !== 'replica')
        return node;
      return { ...node, redis: { ...node.redis, link: 'syncing' as const } };
    });
    return decidePrimary(derive({ ...seen, spec, status, memory, observation: { nodes } })).change?.to;
  };
  assert.equal(change('ct102'), 'ct101');
  assert.equal(change('ct101'), undefined);
});
