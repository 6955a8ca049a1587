import type { FenceAnswer, NodeObservation, Observation } from '../../../../reconcilers/facts/observation.ts';
import { powerOf } from '../../../../reconcilers/fencing/fence-commands.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { FencePort } from '../../../ports/fence.ts';
import { Jobs, type Lifetime } from './jobs.ts';
import type { PassContext, Poller } from './poller.ts';

/** Bounds (ms) of the interval between two checks of a fence. The interval doubles while nothing changes. */
const minPollMs = 1_000;
const maxPollMs = 30_000;

/**
 * A node's reachability. It ignores Redis on a live host, since checking fences after a crash would slow the failover.
 */
const machineState = ({ redis, host }: NodeObservation): string =>
  host.state === 'answers' ? host.state : `${redis.state} ${host.state}`;

interface FencePoll {
  tookMs: number;
  changedAt: number;
  power: string;
  /** The last answer, until a probe has included it. */
  answer?: FenceAnswer | undefined;
}

/**
 * Polls each power fence (STONITH device) for its node's power state, so that a broken fence is known before
 * it is needed. Checks run in the background. An answer is reported with the next probe to begin, which may
 * disprove an "off".
 */
export class FencePoller implements Poller {
  readonly #clock: Pick<Clock, 'now'>;
  readonly #monitors: Jobs<FencePoll>;
  /** All nodes' `machineState`. A change speeds up checks: a container may have moved off its fence's hypervisor. */
  #reachability = { picture: '', since: 0 };

  constructor(lifetime: Lifetime) {
    this.#clock = lifetime.clock;
    this.#monitors = new Jobs(lifetime);
  }

  take({ nodes, seen }: Pick<PassContext, 'nodes' | 'seen'>): Pick<Observation, 'fences'> {
    const nodesWithFence = [...nodes.values()].filter(({ fence }) => fence !== undefined);
    if (nodesWithFence.length === 0) return {};
    const now = this.#clock.now();
    const picture = seen.nodes.map(machineState).join();
    if (picture !== this.#reachability.picture) this.#reachability = { picture, since: now };
    const fences: Record<string, FenceAnswer> = {};
    for (const { name, fence } of nodesWithFence) {
      const monitor = this.#monitors.of(name);
      const poll = monitor.result;
      if (poll?.answer !== undefined && poll.answer.answeredAt <= (seen.begunAt ?? now)) {
        fences[name] = poll.answer;
        poll.answer = undefined;
      }
      if (fence !== undefined && poll?.answer === undefined)
        monitor.every(poll ? this.#periodMs(poll, monitor.startedAt) : 0, () => this.#ask(fence, poll));
    }
    return Object.keys(fences).length === 0 ? {} : { fences };
  }

  #periodMs({ tookMs, changedAt }: FencePoll, askedAt: number): number {
    const unchangedMs = askedAt - Math.max(changedAt, this.#reachability.since);
    // Poll a slow fence agent less often: it would add load, and probes time out on an overloaded machine.
    return Math.min(maxPollMs, Math.max(minPollMs, unchangedMs, 3 * tookMs));
  }

  async #ask(fence: FencePort, last: FencePoll | undefined): Promise<FencePoll> {
    const askedAt = this.#clock.now();
    const outcome = await fence.isOff('routine');
    const answeredAt = this.#clock.now();
    const power = powerOf(outcome);
    const changedAt = power === last?.power ? last.changedAt : answeredAt;
    const answer = { outcome, askedAt, answeredAt };
    return { tookMs: answeredAt - askedAt, power, changedAt, answer };
  }
}
