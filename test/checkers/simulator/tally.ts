/** Why a promotion, or the loss reported for it, could not be judged. */
export type Unjudged = 'accepted' | 'unknownPast';

/** What the judge counted. */
export interface Tally {
  switchovers: number;
  failovers: number;
  /** Single failures after which the writes confirmed by a replica were checked. */
  singleFailures: number;
  adoptions: number;
  effects: number;
  statusWrites: number;
  copies: number;
  /** Saves that a controller started because the last one had failed. */
  retriedSaves: number;
  lostBytes: number;
  /** In orderly histories: what answers gave up. */
  givenUpBytes: number;
  overlapMs: number;
  /** While an old primary that came back by itself took writes beside the new one. */
  cameBackOverlapMs: number;
  longestOverlapMs: number;
  fencedByLease: number;
  /** Promotions by controllers, and how many of them were held against S4 and S5. */
  promotions: number;
  judgedPromotions: number;
  /** The others, by what kept them from it. */
  readonly unjudged: Record<Unjudged, number>;
  /** Judged promotions of a replica that took nothing through its link, and so lacks more than is tolerated of what nobody saw. */
  slowLinks: number;
  /** Demotions that left a frozen controller when the pause before them was over, and cost something. */
  lateOrders: number;
  /** Losses that failovers reported, and how many of them were compared with the real loss. */
  lossesTold: number;
  lossesJudged: number;
  /** Losses reported by estimate, and how many of them were too low. */
  estimates: number;
  lowEstimates: number;
  /** Terms of controllers on the nodes, and how many the succession ended. */
  terms: number;
  handOvers: number;
}

export const freshTally = (): Tally => ({
  switchovers: 0,
  failovers: 0,
  singleFailures: 0,
  adoptions: 0,
  effects: 0,
  statusWrites: 0,
  copies: 0,
  retriedSaves: 0,
  lostBytes: 0,
  givenUpBytes: 0,
  overlapMs: 0,
  cameBackOverlapMs: 0,
  longestOverlapMs: 0,
  fencedByLease: 0,
  promotions: 0,
  judgedPromotions: 0,
  unjudged: { accepted: 0, unknownPast: 0 },
  slowLinks: 0,
  lateOrders: 0,
  lossesTold: 0,
  lossesJudged: 0,
  estimates: 0,
  lowEstimates: 0,
  terms: 0,
  handOvers: 0,
});
