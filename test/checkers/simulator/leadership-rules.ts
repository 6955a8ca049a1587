import type { Breach } from './bench.ts';
import type { SimTime } from './sim-time.ts';

/** A lease, a second one after a handover to a controller that has just died, and the requests to a slow database (ms). */
const longestElectionMs = 20_000;
/** One change can explain this many: to the primary's side, away from a failed primary, and off the new one. */
const mostHandOvers = 3;
const flappingMs = 120_000;

/** The rules `leaderless` and `flapping`, for controllers on the nodes. */
export class LeadershipRules {
  readonly #time: SimTime;
  readonly #breach: (breach: Breach) => void;
  #leaderlessSince: number | undefined;
  /** The same, counted from the last fault or repair. */
  #undisturbedSince: number | undefined;
  /** When (ms) the lease was handed over since the last fault or repair. */
  #handOvers: number[] = [];

  constructor(time: SimTime, breach: (breach: Breach) => void) {
    this.#time = time;
    this.#breach = breach;
  }

  /** A fault has begun or ended. */
  disturbed(): void {
    this.#handOvers = [];
    this.#undisturbedSince = undefined;
  }

  /** A freeze explains further handovers, but no time without a leader. */
  frozeOrResumed(): void {
    this.#handOvers = [];
  }

  handedOver(): void {
    const { now } = this.#time;
    this.#handOvers = [...this.#handOvers.filter((at) => now - at < flappingMs), now];
    if (this.#handOvers.length <= mostHandOvers) return;
    const text = `the lease was handed over ${this.#handOvers.length} times with no new fault`;
    this.#breach({ rule: 'flapping', words: text, excuse: undefined });
  }

  settled({ isLed, couldBeLed }: { isLed: boolean; couldBeLed: boolean }): void {
    const { now } = this.#time;
    const isOverdue = (since: number | undefined): boolean => now - (since ?? now) > longestElectionMs;
    if (isOverdue(this.#leaderlessSince))
      this.#breach({
        rule: 'leaderless',
        words: 'no controller leads, though one reaches the database',
        excuse: isOverdue(this.#undisturbedSince) ? undefined : 'election-restarted',
        incident: String(this.#leaderlessSince),
      });
    const isLeaderless = !isLed && couldBeLed;
    this.#leaderlessSince = isLeaderless ? (this.#leaderlessSince ?? now) : undefined;
    this.#undisturbedSince = isLeaderless ? (this.#undisturbedSince ?? now) : undefined;
  }
}
