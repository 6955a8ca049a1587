import { maxResyncs } from '../../../reconcilers/facts/replication/full-resync.ts';
import { changeIntegrity } from '../../support/node/sim-integrity.ts';
import type { ModelRedis } from './model-redis.ts';
import type { ModelState } from './model-state.ts';
import type { ModelEvent } from './possible-event.ts';

/** Replicas that hold less than their offset claims. */
export function dataEvents(node: string): readonly ModelEvent[] {
  const onReplica = (name: string, harm: (redis: ModelRedis, now: number) => void): ModelEvent => ({
    name,
    cost: 1,
    amidst: false,
    apply: ({ world }) => {
      const redis = world.get(node);
      const isPossible = redis.process === 'running' && redis.link === 'up';
      if (isPossible) harm(redis, world.now);
      return isPossible;
    },
  });
  return [
    onReplica(`a command is missing on ${node}`, (redis) => changeIntegrity(redis, { rejectsWrites: true })),
    onReplica(`a full resync fails on ${node}`, (redis, now) => {
      changeIntegrity(redis, { damage: 'emptied' });
      redis.data = { ...redis.data, log: [] };
      redis.link = 'down';
      redis.linkLostAt = now;
    }),
  ];
}

/** The operator runs the command that status prints once the controller has used up its resyncs. */
export function resyncAsAdvised({ world, status }: ModelState): void {
  for (const { name, integrity } of status.nodes ?? []) {
    const { of, link } = world.get(name);
    if (integrity?.fault === undefined || of === undefined || link !== 'up') continue;
    if ((integrity.resyncs ?? 0) < maxResyncs) continue;
    world.promote(name);
    world.follow(name, of);
  }
}
