import type { NodeObservation, RedisView } from '../../../reconcilers/facts/observation.ts';
import { isStalled } from '../../../reconcilers/facts/replication/replication-link.ts';
import type { Clock } from '../../ports/clock.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import type { Endpoint } from '../../ports/redis-node.ts';
import { Jobs, type Lifetime } from './pollers/jobs.ts';

/** How long (ms) a successful probe counts. */
const freshMs = 1_500;
/** The least time (ms) between the starts of two probes from one host. Some fail at once, and each costs an SSH session. */
const minIntervalMs = 500;

/**
 * Asks the host of a replica whose link has stalled whether it can connect to the primary. No probe waits for the answer:
 * the next one includes it. Nothing is asked while the primary is unreachable, so a failover has the host to itself.
 */
export class PathProbes {
  readonly #clock: Clock;
  readonly #probes: Jobs<{ readonly peer: Endpoint; readonly at: number }>;

  constructor(lifetime: Lifetime) {
    this.#clock = lifetime.clock;
    this.#probes = new Jobs(lifetime);
  }

  /** Adds to the observations what the hosts have answered since the last call. */
  take(nodes: readonly GroupNode[], observed: readonly NodeObservation[]): readonly NodeObservation[] {
    return observed.map((seen) => {
      const probe = this.#probes.of(seen.name);
      const reached = probe.collect();
      const peer = stalledPeer(seen.redis, observed);
      if (peer === undefined) return seen;
      const isSame = reached?.peer.host === peer.host && reached.peer.port === peer.port;
      if (isSame && this.#clock.now() - reached.at <= freshMs) return { ...seen, reachesPrimary: true };
      const host = nodes.find(({ name }) => name === seen.name)?.host;
      probe.every(minIntervalMs, async () =>
        (await host?.reaches?.(peer)) ? { peer, at: this.#clock.now() } : undefined,
      );
      return seen;
    });
  }
}

/** The address of the replica's primary, if that answers and the link has stalled. */
function stalledPeer(view: RedisView, observed: readonly NodeObservation[]): Endpoint | undefined {
  if (view.state !== 'answers' || view.role !== 'replica') return undefined;
  const isSource = ({ redis }: NodeObservation): boolean =>
    redis.state === 'answers' && redis.role === 'primary' && isStalled(view, redis);
  return observed.some(isSource) ? view.of : undefined;
}
