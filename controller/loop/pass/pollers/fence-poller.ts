import type { FenceAnswer, NodeObservation, Observation } from '../../../../reconcilers/facts/observation.ts';
import { powerOf } from '../../../../reconcilers/fencing/fence-answers.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { FencePort } from '../../../ports/fence.ts';
import type { GroupNode } from '../../../ports/group-nodes.ts';
import { Jobs, type Lifetime } from './jobs.ts';

/** The time (ms) between two checks of a fence. It doubles from the shortest to the longest while nothing changes. */
const minPollMs = 1_000;
const maxPollMs = 30_000;

/** A change of this value speeds up fence checks. It omits Redis on a live host: a check would only slow the failover. */
const machineState = ({ redis, host }: NodeObservation): string =>
  host.state === 'answers' ? host.state : `${redis.state} ${host.state}`;

interface FencePoll {
  /** How long (ms) its last answer took. */
  tookMs: number;
  /** When (ms) its answer last changed. */
  changedAt: number;
  power: string;
  /** The last answer, until a probe has included it. */
  answer?: FenceAnswer | undefined;
}

/**
 * Asks each fence whether its node is off, so that a broken one is known before it is needed. No probe waits for the
 * answer: the first one that begins after it includes it.
 */
export class FencePoller {
  readonly #clock: Pick<Clock, 'now'>;
  readonly #monitors: Jobs<FencePoll>;
  /** Which machines answered the last probe, and since when (ms). A moved container comes back with a wrong fence. */
  #nodes = { picture: '', since: 0 };

  constructor(lifetime: Lifetime) {
    this.#clock = lifetime.clock;
    this.#monitors = new Jobs(lifetime);
  }

  /** The answers that have come before this probe began. Asks again where it is time. */
  take(nodes: ReadonlyMap<string, GroupNode>, seen: Observation): Pick<Observation, 'fences'> {
    const fenced = [...nodes.values()].filter(({ fence }) => fence !== undefined);
    if (fenced.length === 0) return {};
    const now = this.#clock.now();
    const picture = seen.nodes.map(machineState).join();
    if (picture !== this.#nodes.picture) this.#nodes = { picture, since: now };
    const fences: Record<string, FenceAnswer> = {};
    for (const { name, fence } of fenced) {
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
    const unchangedMs = askedAt - Math.max(changedAt, this.#nodes.since);
    // Probes time out on an overloaded machine, and an agent that ran all the time would add to that.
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
