import assert from 'node:assert/strict';
import { test } from 'node:test';
import { guardedConnect } from '../../../../controller/loop/guarded/guarded-nodes.ts';
import type { FencePort } from '../../../../controller/ports/fence.ts';
import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';
import type { HostPort } from '../../../../controller/ports/host.ts';
import type { RedisNodePort } from '../../../../controller/ports/redis-node.ts';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';

/** A port of which every method notes its name and arguments, and says done. */
function noting<T extends object>(called: string[], from: string): T {
  return new Proxy({} as T, {
    get: (_target, name) =>
      typeof name !== 'string' || name === 'then'
        ? undefined
        : (...args: unknown[]) => {
            called.push(`${from}.${name} ${JSON.stringify(args)}`);
            return Promise.resolve({ kind: 'done', state: 'silent' });
          },
  });
}

async function nodeWith(leftMs: number): Promise<{ node: GroupNode; called: string[] }> {
  const called: string[] = [];
  const inner: GroupNode = {
    name: 'a',
    endpoint: { host: '127.0.0.1', port: 1 },
    redis: noting<RedisNodePort>(called, 'redis'),
    host: noting<HostPort>(called, 'host'),
    fence: noting<FencePort>(called, 'fence'),
  };
  const connect = guardedConnect(async () => [inner], { leftMs: () => leftMs });
  const [node] = await connect({} as FailoverGroup, {});
  assert.ok(node !== undefined);
  return { node, called };
}

/** Calls a method that no list of reads has, as one that was just added to a port. */
const callUndeclared = (port: unknown) => (port as { added(): Promise<unknown> }).added();

/** Calls that change something, by the time (ms) that a lease must have left for it. */
const changes: readonly [needMs: number, call: (node: GroupNode) => Promise<unknown> | undefined][] = [
  [1_900, ({ redis }) => redis.claim(1)],
  [1_900, ({ redis }) => redis.pauseWrites(1)],
  [1_900, ({ redis }) => redis.resumeWrites()],
  [1_900, ({ redis }) => redis.follow({ host: 'b', port: 1 })],
  [1_900, ({ redis }) => redis.promote()],
  [1_900, ({ redis }) => redis.dropClients()],
  [1_900, ({ redis }) => redis.announcePromotion?.()],
  [1_900, ({ redis }) => redis.dropLateClients?.(1)],
  [1_900, ({ redis }) => redis.dropLink?.()],
  [1_900, ({ redis }) => redis.dropReplica?.('b:1')],
  [1_900, ({ redis }) => redis.persistConfig()],
  [1_900, ({ redis }) => redis.admitReplicas([], 'run')],
  [1_900, ({ redis }) => redis.setGuard(true)],
  [1_900, ({ redis }) => redis.setReplicationLogin()],
  [1_900, ({ redis }) => redis.setConfig({})],
  [1_900, ({ redis }) => redis.startSave()],
  [3_000, ({ host }) => host?.startUnits([], 1)],
  [3_000, ({ host }) => host?.stopUnits([], 1)],
  [3_000, ({ host }) => host?.runCommand('startRedis', 1)],
  [3_000, ({ host }) => host?.runCommand('stopRedis', 1)],
  [3_000, ({ host }) => host?.copyAside({ path: '/d', epoch: 1, replicationId: 'a', offset: 1 })],
  [3_000, ({ host }) => host?.removeCopy?.('/d')],
  [3_000, ({ fence }) => fence?.powerOff()],
  [3_000, ({ fence }) => fence?.powerOn()],
  [1_900, ({ redis }) => callUndeclared(redis)],
  [3_000, ({ host }) => callUndeclared(host)],
  [3_000, ({ fence }) => callUndeclared(fence)],
];

test('a call that changes something is passed on while the lease has enough time left', async () => {
  for (const [needMs, call] of changes) {
    const { node, called } = await nodeWith(needMs);
    assert.equal(((await call(node)) as { kind: string }).kind, 'done');
    assert.equal(called.length, 1);
  }
});

test('a call that changes something is refused as NotLeading, and not sent, when the lease has less time left', async () => {
  for (const [needMs, call] of changes)
    for (const leftMs of [needMs - 1, 0]) {
      const { node, called } = await nodeWith(leftMs);
      const outcome = (await call(node)) as { kind: string; reason?: string };
      assert.deepEqual([outcome.kind, outcome.reason], ['refused', 'NotLeading']);
      assert.deepEqual(called, []);
    }
});

test('a look is always taken, and renews the lease of a node only for a leader', async () => {
  const options = { seconds: 15, epoch: 4 };
  const leading = await nodeWith(3_000);
  await leading.node.host?.observe(options);
  await leading.node.redis.observe(true);
  assert.deepEqual(leading.called, [`host.observe [${JSON.stringify(options)}]`, 'redis.observe [true]']);
  const deposed = await nodeWith(2_999);
  await deposed.node.host?.observe(options);
  await deposed.node.redis.observe(true);
  await deposed.node.redis.position();
  assert.deepEqual(deposed.called, ['host.observe [null]', 'redis.observe [true]', 'redis.position []']);
});

test('a fence can ask how long the lease still lasts, since no epoch stops its order at the device', async () => {
  let leftMs = 4_000;
  const seen: (number | undefined)[] = [];
  const fence: Pick<FencePort, 'powerOff'> = {
    powerOff: async (left) => {
      seen.push(left?.());
      leftMs = 5_000;
      seen.push(left?.());
      return { kind: 'done' };
    },
  };
  const { node } = await nodeWith(0);
  const connect = guardedConnect(async () => [{ ...node, fence: fence as FencePort }], {
    leftMs: () => leftMs,
  });
  const [led] = await connect({} as never, {});
  await led?.fence?.powerOff();
  assert.deepEqual(seen, [4_000, 5_000]);
});

test('a controller that no longer leads can still query a host', async () => {
  const { node, called } = await nodeWith(0);
  await node.host?.examine?.([]);
  await node.host?.clients?.([6379]);
  await node.host?.logOf?.('bot.service');
  assert.deepEqual(called, ['host.examine [[]]', 'host.clients [[6379]]', 'host.logOf ["bot.service"]']);
});
