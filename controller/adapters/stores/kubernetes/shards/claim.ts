import type { KubeObject } from '../kube-access.ts';

const holderAnnotation = 'shard.understudy.dev/holder';
const challengeAnnotation = 'shard.understudy.dev/challenge';

/** The holder value of a released group. A missing annotation does not prove a release: `kubectl replace` drops it. */
export const released = '';

/** Says which shard (the controllers with one label selector) may manage a group (docs/design/kubernetes.md#shards). */
export interface Claim {
  readonly uid: string;
  readonly version: string;
  readonly holder: string | undefined;
  /** A unique token of a shard that wants the group. The holder cannot renew its claim without removing it. */
  readonly challenge: string | undefined;
}

export type Annotations = Readonly<Record<string, string | null>>;

export function claimOn({ metadata }: KubeObject): Claim {
  return {
    uid: metadata.uid ?? '',
    version: metadata.resourceVersion ?? '',
    holder: metadata.annotations?.[holderAnnotation],
    challenge: metadata.annotations?.[challengeAnnotation],
  };
}

export const isUncontested = (claim: Claim, shard: string): boolean =>
  claim.holder === shard && claim.challenge === undefined;

export const claimedBy = (holder: string): Annotations => ({
  [holderAnnotation]: holder,
  [challengeAnnotation]: null,
});

export const challengedWith = (token: string): Annotations => ({ [challengeAnnotation]: token });

/** A shard may act on a group for this long (ms) after it sent a request that confirmed its claim. */
export const holdMs = 20_000;
/**
 * An unanswered challenge wins after this long (ms): `holdMs`, plus a margin for requests in flight and clock drift.
 */
export const takeoverMs = holdMs + 5_000;
/**
 * A live shard releases a group, takes it or answers a challenge within this time (ms). Status shows only longer waits.
 */
export const quietMs = 2_000;
/** The delay (ms) after an answered challenge. It limits the writes that overlapping selectors cause. */
const challengeAgainMs = 30_000;

/** `report`: show the wait in status. `overlap`: the holder has removed the challenge, so its selector matches too. */
type ContestStep = 'challenge' | 'wait' | 'report' | 'take' | 'overlap';

/** Decides how to take a group from another shard: write a challenge, and take over unless the holder removes it. */
export class Contest {
  #challenge: string | undefined;
  #seenAt = Number.NEGATIVE_INFINITY;

  /**
   * Returns the next step. `now`: monotonic (ms). Any shard's challenge counts: each keeps the holder from renewing.
   */
  next({ challenge }: Pick<Claim, 'challenge'>, now: number): ContestStep {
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
