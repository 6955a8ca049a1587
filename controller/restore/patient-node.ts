import { setTimeout as delay } from 'node:timers/promises';
import type { GroupNode } from '../ports/group-nodes.ts';
import type { RedisNodePort } from '../ports/redis-node.ts';

const patienceMs = 20_000;
const retryMs = 200;

/** A node whose probes are retried for a while when they time out: a timeout does not show that Redis is down. */
export function patientNode(node: GroupNode, signal: AbortSignal): GroupNode {
  const observe: RedisNodePort['observe'] = async () => {
    const deadline = performance.now() + patienceMs;
    for (;;) {
      const view = await node.redis.observe();
      if (view.state !== 'silent' || signal.aborted || performance.now() > deadline) return view;
      await delay(retryMs);
    }
  };
  const get = (redis: RedisNodePort, name: keyof RedisNodePort) =>
    name === 'observe' ? observe : redis[name]?.bind(redis);
  return { ...node, redis: new Proxy(node.redis, { get }) };
}
