import type { Situation } from '../../../reconcilers/facts/situation.ts';

/** A sign of a crash counts for this long (ms). By then a probe has confirmed it, or it was about this controller alone. */
const expiryMs = 2_000;

/** Tracks nodes that may have just gone down, which clients notice before the next probe. This only delays an answer. */
export class CrashSuspicion {
  /** When (ms) the controller lost its connection, by node. */
  readonly #lostAt = new Map<string, number>();

  raise(node: string): void {
    this.#lostAt.set(node, performance.now());
  }

  /** A later probe ends the doubt, unless it finds the port closed: the replicas may not have noticed the crash yet. */
  settle({ observation, now }: Pick<Situation, 'observation' | 'now'>): void {
    const { begunAt, nodes } = observation;
    const probedAt = performance.now() - (begunAt === undefined ? 0 : now - begunAt);
    for (const [node, at] of this.#lostAt) {
      const isClosed = nodes.some(({ name, redis }) => name === node && redis.state === 'refused');
      if (at <= probedAt && !isClosed) this.#lostAt.delete(node);
    }
  }

  isAbout(node: string): boolean {
    return performance.now() - (this.#lostAt.get(node) ?? Number.NEGATIVE_INFINITY) < expiryMs;
  }
}
