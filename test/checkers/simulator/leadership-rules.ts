import type { SimTime } from './sim-time.ts';

/** A lease, a second one after a handover to a controller that has just died, and the requests to a slow database (ms). */
const longestElectionMs = 20_000;
/** One change can explain this many: to the primary's side, away from a failed primary, and off the new one. */
const mostHandOvers = 3;
const flappingMs = 120_000;

/** The rules `leaderless` and `flapping`, for controllers on the nodes. */
export class LeadershipRules {
  readonly #time: SimTime;
  readonly #accuse: (rule: string, words: string) => void;
  #leaderlessSince: number | undefined;
  /** When (ms) the lease was handed over since the last fault or repair. */
  #handOvers: number[] = [];

  constructor(time: SimTime, accuse: (rule: string, words: string) => void) {
    this.#time = time;
    this.#accuse = accuse;
  }

  /** A fault has begun or ended. */
  disturbed(): void {
    this.#handOvers = [];
    this.#leaderlessSince = undefined;
  }

  /** A freeze explains further handovers, but no time without a leader. */
  frozeOrResumed(): void {
    this.#handOvers = [];
  }

  handedOver(): void {
    const { now } = this.#time;
    this.#handOvers = [...this.#handOvers.filter((at) => now - at < flappingMs), now];
    if (this.#handOvers.length > mostHandOvers)
      this.#accuse('flapping', `the lease was handed over ${this.#handOvers.length} times with no new fault`);
  }

  settled({ isLed, couldBeLed }: { isLed: boolean; couldBeLed: boolean }): void {
    const { now } = this.#time;
    if (now - (this.#leaderlessSince ?? now) > longestElectionMs)
      this.#accuse('leaderless', 'no controller leads, though one reaches the database');
    this.#leaderlessSince = isLed || !couldBeLed ? undefined : (this.#leaderlessSince ?? now);
  }
}
