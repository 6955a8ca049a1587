import { lookup } from 'node:dns/promises';
import { acceptsConnection } from '../../adapters/redis/transport/port-checks.ts';
import { isOwnMachine, loopback } from '../../loop/pass/own-machine.ts';
import type { Endpoint } from '../../ports/redis-node.ts';

const probeMs = 2_000;

/** Other controllers that answer as Sentinels. Clients use every advertised peer, so only reachable ones are listed. */
export class Peers {
  /** The configured peers, without this controller. */
  others: readonly Endpoint[] = [];
  answering: readonly Endpoint[] = [];
  readonly #timer: NodeJS.Timeout | undefined;

  constructor(configured: readonly Endpoint[], own: Endpoint) {
    if (configured.length === 0) return;
    this.#timer = setInterval(() => void this.#probe(configured, own), probeMs).unref();
    void this.#probe(configured, own);
  }

  close(): void {
    clearInterval(this.#timer);
  }

  async #probe(configured: readonly Endpoint[], own: Endpoint): Promise<void> {
    const isOwn = await Promise.all(configured.map((peer) => isServedAt(own, peer).catch(() => false)));
    const others = configured.filter((_peer, at) => !isOwn[at]);
    const isReachable = await Promise.all(others.map(acceptsConnection));
    [this.others, this.answering] = [others, others.filter((_peer, at) => isReachable[at])];
  }
}

async function isServedAt(own: Endpoint, peer: Endpoint): Promise<boolean> {
  if (peer.port !== own.port) return false;
  const [bound, found] = await Promise.all([lookup(own.host), lookup(peer.host, { all: true })]);
  if (!['0.0.0.0', '::'].includes(bound.address))
    return found.some(({ address }) => address === bound.address);
  return found.some(({ address }) => loopback.test(address)) || isOwnMachine(peer.host);
}
