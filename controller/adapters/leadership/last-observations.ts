import { emptyMemory, type Memory, withNodeMemory } from '../../../reconcilers/facts/memory.ts';
import { addressOf } from '../../../reconcilers/facts/observation.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';

/**
 * Remembers when each replica last heard from its primary, while this controller is not the leader. If it takes over
 * after the primary has died, it could not probe that any more, and would ask the operator instead of failing over.
 */
export class LastObservations {
  readonly #now: () => number;
  /** By replica: its primary's address (`of`) and the last contact (`at`), which INFO omits once the link is down. */
  readonly #lastContacts = new Map<string, { readonly of: string; readonly at: number }>();

  /** `now` is monotonic. The probes and each period as leader use separate clocks, so only ages are carried over. */
  constructor(now: () => number = () => performance.now()) {
    this.#now = now;
  }

  note({ observation: { nodes, begunAt }, now }: Pick<Situation, 'observation' | 'now'>): void {
    for (const { name, redis } of nodes) {
      if (redis.state !== 'answers' || redis.role !== 'replica') continue;
      if (redis.link === 'down' || redis.lastIoSeconds === undefined) continue;
      const ageMs = now - (begunAt ?? now) + redis.lastIoSeconds * 1000;
      this.#lastContacts.set(name, { of: addressOf(redis), at: this.#now() - ageMs });
    }
  }

  /** Returns the `Memory` that a new leader starts with. `now` is the time on that leader's clock. */
  memory(now: number): Memory {
    let memory = emptyMemory;
    for (const [name, { of, at }] of this.#lastContacts)
      memory = withNodeMemory(memory, name, { heard: { of, at: now - (this.#now() - at) } });
    return memory;
  }
}
