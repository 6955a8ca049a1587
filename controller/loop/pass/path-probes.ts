import type { NodeObservation, RedisView } from '../../../reconcilers/facts/observation.ts';
import { isStalled } from '../../../reconcilers/facts/replication/replication-link.ts';
import type { Clock } from '../../ports/clock.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import type { Endpoint } from '../../ports/redis-node.ts';
import { Jobs, type Lifetime } from './pollers/jobs.ts';

/** How long (ms) a successful connection test stays valid. */
const freshMs = 1_500;
/** Minimum time (ms) between two tests from one host. Some fail at once, and each costs an SSH session. */
const minIntervalMs = 500;

/**
 * Tests whether the host of a replica with a stalled link can open a TCP connection to the primary. If so, the planner
 * reconnects the link (stalled-links.ts). An unreachable primary is not tested, so no test delays a failover.
 */
export class PathProbes {
  readonly #clock: Clock;
  readonly #probes: Jobs<{ readonly peer: Endpoint; readonly at: number }>;

  constructor(lifetime: Lifetime) {
    this.#clock = lifetime.clock;
    this.#probes = new Jobs(lifetime);
  }

  /** Sets `reachesPrimary` on stalled replicas whose test has just succeeded. Tests the others in the background. */
  take(nodes: readonly GroupNode[], observed: readonly NodeObservation[]): readonly NodeObservation[] {
    return observed.map((seen) => {
      const probe = this.#probes.of(seen.name);
      const success = probe.collect();
      const peer = stalledPeer(seen.redis, observed);
      if (peer === undefined) return seen;
      const isSamePeer = success?.peer.host === peer.host && success.peer.port === peer.port;
      if (isSamePeer && this.#clock.now() - success.at <= freshMs) return { ...seen, reachesPrimary: true };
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
