import { acceptsConnection } from '../../adapters/redis/transport/port-checks.ts';
import type { Endpoint } from '../../ports/redis-node.ts';

const lookMs = 2_000;

/** Other controllers that answer as Sentinels. Clients use what they are told of, so only those that answer now are named. */
export class Peers {
  readonly #named: readonly Endpoint[];
  readonly #timer: NodeJS.Timeout | undefined;
  #answering: readonly Endpoint[] = [];

  constructor(named: readonly Endpoint[]) {
    this.#named = named;
    if (named.length === 0) return;
    this.#timer = setInterval(() => void this.#look(), lookMs).unref();
    void this.#look();
  }

  get answering(): readonly Endpoint[] {
    return this.#answering;
  }

  close(): void {
    clearInterval(this.#timer);
  }

  async #look(): Promise<void> {
    const there = await Promise.all(this.#named.map(acceptsConnection));
    this.#answering = this.#named.filter((_peer, at) => there[at]);
  }
}
