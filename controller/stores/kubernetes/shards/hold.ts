import type { Leadership } from '../../../leadership/leadership.ts';
import type { Stopwatch } from '../../../leadership/stopwatch.ts';
import { holdMs } from './contest.ts';

type Elapsed = Pick<Stopwatch, 'elapsedMs'>;

/** A shard's right to act on one group. Once over, it stays over: a pass that was frozen must not resume under a later claim. */
export class Hold implements Leadership {
  readonly #term: Leadership;
  readonly #isClaimed: () => boolean;
  #since: Elapsed;
  #isOver = false;

  /** `since` runs from before the request that confirmed the claim. `isClaimed` asks the mirror, which can only end a hold early. */
  constructor(term: Leadership, since: Elapsed, isClaimed: () => boolean) {
    this.#term = term;
    this.#since = since;
    this.#isClaimed = isClaimed;
  }

  get isOver(): boolean {
    this.#isOver ||= this.#since.elapsedMs >= holdMs || !this.#isClaimed();
    return this.#isOver;
  }

  leftMs(): number {
    return this.isOver ? 0 : Math.min(this.#term.leftMs(), holdMs - this.#since.elapsedMs);
  }

  renew(since: Elapsed): void {
    if (!this.isOver && since.elapsedMs < this.#since.elapsedMs) this.#since = since;
  }

  end(): void {
    this.#isOver = true;
  }
}
