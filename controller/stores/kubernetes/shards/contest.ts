import type { Claim } from './claim.ts';

/** A shard may act on a group for this long (ms) after it sent a request that confirmed its claim. */
export const holdMs = 20_000;
/** An unanswered challenge wins after this long (ms). The margin covers requests in flight and clock drift. */
export const takeoverMs = holdMs + 5_000;
/** A live shard releases, takes or answers for a group within this time (ms), so a shorter wait stays out of status. */
export const quietMs = 2_000;
/** Limits the writes that overlapping selectors cause. */
const challengeAgainMs = 30_000;

/** `overlap`: the holder has answered the challenge, so its selector matches too. */
export type Move = 'challenge' | 'wait' | 'report' | 'take' | 'overlap';

/** One shard's attempt to get a group that another may still manage. */
export class Contest {
  #challenge: string | undefined;
  #seenAt = Number.NEGATIVE_INFINITY;

  /** `now`: monotonic (ms). Any shard's challenge counts, since each one keeps the holder from renewing. */
  next({ challenge }: Pick<Claim, 'challenge'>, now: number): Move {
    const before = this.#challenge;
    this.#challenge = challenge;
    if (challenge !== before) this.#seenAt = now;
    const waitedMs = now - this.#seenAt;
    if (challenge === undefined) {
      if (before !== undefined) return 'overlap';
      return waitedMs >= challengeAgainMs ? 'challenge' : 'wait';
    }
    if (waitedMs >= takeoverMs) return 'take';
    return waitedMs >= quietMs ? 'report' : 'wait';
  }
}
