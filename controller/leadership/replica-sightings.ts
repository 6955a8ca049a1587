import { emptyMemory, type Memory, withNodeMemory } from '../../reconcilers/facts/memory.ts';
import { addressOf } from '../../reconcilers/facts/observation.ts';
import type { Situation } from '../../reconcilers/facts/situation.ts';

/**
 * When a follower last saw each replica hear its primary. If the leader dies with the primary and the replication link is
 * closed, the successor could not tell otherwise how stale the replica is, and would ask the operator.
 */
export class ReplicaSightings {
  readonly #now: () => number;
  readonly #heard = new Map<string, { readonly of: string; readonly at: number }>();

  /** `now` is monotonic. Probes and terms each have a clock of their own, so only ages are carried over. */
  constructor(now: () => number = () => performance.now()) {
    this.#now = now;
  }

  note({ observation: { nodes, begunAt }, now }: Pick<Situation, 'observation' | 'now'>): void {
    for (const { name, redis } of nodes) {
      if (redis.state !== 'answers' || redis.role !== 'replica') continue;
      if (redis.link === 'down' || redis.lastIoSeconds === undefined) continue;
      const ageMs = now - (begunAt ?? now) + redis.lastIoSeconds * 1000;
      this.#heard.set(name, { of: addressOf(redis), at: this.#now() - ageMs });
    }
  }

  /** The memory that a term begins with, at this time of its clock. */
  memory(now: number): Memory {
    return [...this.#heard].reduce(
      (memory, [name, { of, at }]) =>
        withNodeMemory(memory, name, { heard: { of, at: now - (this.#now() - at) } }),
      emptyMemory,
    );
  }
}
