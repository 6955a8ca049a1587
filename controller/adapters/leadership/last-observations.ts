import { emptyMemory, type Memory, withNodeMemory } from '../../../reconcilers/facts/memory.ts';
import { addressOf } from '../../../reconcilers/facts/observation.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';

/**
 * What a controller observed before it became leader, and cannot probe once the primary is gone. Without it, a new leader
 * would ask the operator instead of failing over.
 */
export class LastObservations {
  readonly #now: () => number;
  /** When each replica last heard its primary: a closed link does not show how stale it is. */
  readonly #heard = new Map<string, { readonly of: string; readonly at: number }>();

  /** `now` is monotonic. A follower's probes and each leader term use separate clocks, so only ages are carried over. */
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

  /** The initial memory of a leader's term. `now` is by that term's clock. */
  memory(now: number): Memory {
    let memory = emptyMemory;
    for (const [name, { of, at }] of this.#heard)
      memory = withNodeMemory(memory, name, { heard: { of, at: now - (this.#now() - at) } });
    return memory;
  }
}
