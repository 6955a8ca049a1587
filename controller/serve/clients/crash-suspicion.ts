import type { Situation } from '../../../reconcilers/facts/situation.ts';

/**
 * A suspicion expires after this long (ms). By then a probe has confirmed the crash, or only our connection was lost.
 */
const expiryMs = 2_000;

/** Tracks nodes that may have just crashed. A client that asks for the primary waits while that node is suspected. */
export class CrashSuspicion {
  /** When (ms) the controller lost its connection, by node. */
  readonly #lostAt = new Map<string, number>();

  raise(node: string): void {
    this.#lostAt.set(node, performance.now());
  }

  /**
   * Clears suspicions older than this probe, unless the port is closed: the replicas may not have noticed the
   * crash yet.
   */
  settle({ observation, now }: Pick<Situation, 'observation' | 'now'>): void {
    const { begunAt, nodes } = observation;
    const probedAt = performance.now() - (begunAt === undefined ? 0 : now - begunAt);
    for (const [node, at] of this.#lostAt) {
      const isPortClosed = nodes.some(({ name, redis }) => name === node && redis.state === 'refused');
      if (at <= probedAt && !isPortClosed) this.#lostAt.delete(node);
    }
  }

  isSuspected(node: string): boolean {
    return performance.now() - (this.#lostAt.get(node) ?? Number.NEGATIVE_INFINITY) < expiryMs;
  }
}
