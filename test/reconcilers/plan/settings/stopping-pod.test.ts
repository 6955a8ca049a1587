/** A chart upgrade turns the AOF on and stops the standby's pod at the same moment. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';
import { fenceSetting, fenceValues } from '../../../../reconcilers/facts/closed-to-writes.ts';
import { endProcess, startProcess } from '../../../support/node/server.ts';
import { SimGroup } from '../../../support/world/sim-group.ts';
import { runLoop } from '../../../support/world/sim-steps.ts';

class Pods extends SimGroup {
  stopping: string | undefined;

  override nodes(): Map<string, GroupNode> {
    const nodes = super.nodes();
    for (const { name, redis } of nodes.values()) {
      const observe = redis.observe.bind(redis);
      redis.observe = async () => ({
        ...(await observe()),
        ...(name === this.stopping && { isStopping: true }),
      });
    }
    return nodes;
  }

  /** The stop hook of the standby waits while this is true. */
  get isFenced(): boolean {
    return this.world.get('a').config[fenceSetting] === fenceValues.fenced;
  }
}

async function upgraded(rewriteSeconds: number): Promise<Pods> {
  const group = new Pods(['a', 'b']);
  const nodes = group.spec.nodes.map(({ name, redis }) => ({ name, redis }));
  group.edit({
    nodes,
    units: [],
    divergedData: { policy: 'Discard' },
    failover: { ...group.spec.failover, fencing: 'BestEffort' },
  });
  assert.ok(await group.settle());
  for (const server of ['a', 'b'].map((name) => group.world.get(name))) {
    server.saveMs = rewriteSeconds * 1_000;
    for (const config of [server.config, server.savedConfig]) config.appendonly = 'no';
  }
  group.edit({ redis: { ...group.spec.redis, config: { appendonly: 'yes' } } });
  group.stopping = 'b';
  return group;
}

test('a stopping pod is released only once the primary would restart from its AOF', async () => {
  const group = await upgraded(10);
  const afterPass = (): void =>
    assert.ok(group.isFenced || group.world.get('a').savedConfig.appendonly === 'yes');
  await runLoop(group, 20, { afterPass });
  assert.equal(group.isFenced, false);
});

test('a slow first AOF releases the pod before its stop hook gives up, so that no write is refused', async () => {
  const group = await upgraded(300);
  await runLoop(group, 30);
  assert.equal(group.isFenced, true);
  await runLoop(group, 20);
  assert.equal(group.isFenced, false);
});

test('a primary that crashes meanwhile waits for the stopping pod, which has its writes', async () => {
  const group = await upgraded(10);
  const { world } = group;
  const [primary, standby] = [world.get('a'), world.get('b')];
  primary.snapshot = primary.data;
  await runLoop(group, 4, { afterPass: () => world.write() });
  await runLoop(group, 1);
  endProcess(primary, 'crashed', world.now);
  await runLoop(group, 1);
  primary.savedRole = { role: 'replica', of: 'a' };
  startProcess(primary, world.now);
  await runLoop(group, 3);
  endProcess(standby, 'stopped', world.now);
  group.stopping = undefined;
  await runLoop(group, 20);
  startProcess(standby, world.now);
  await runLoop(group, 90);
  assert.ok(world.acknowledged.size > 0);
  assert.deepEqual(world.writesOn(group.status.currentPrimary ?? ''), [...world.acknowledged]);
  assert.equal(group.condition('Ready')?.status, 'True');
});
