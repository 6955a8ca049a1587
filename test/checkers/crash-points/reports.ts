import type { Observations } from './replayed-probes.ts';
import type { Pass } from './rest-detector.ts';

/** An effect among those of its name: which of them, counted from 1. */
export interface EffectId {
  readonly name: string;
  readonly occurrence: number;
}

/** How the controller is disturbed. `killAfter` and `replayAfter` act when an effect has taken place, before its reply. */
export interface ChildOptions {
  readonly killAfter?: EffectId;
  /** The observation from before that effect is replayed in place of the next one. */
  readonly replayAfter?: EffectId;
  /** No periodic power check returns, as when a power-off comes before the first one. */
  readonly stallsPowerChecks?: boolean;
}

/** What the controller's process reports, one line each. */
export type Report =
  | {
      readonly kind: 'effect';
      readonly id: EffectId;
      /** When it was started: several may be under way at once, and end in any order. */
      readonly turn: number;
      readonly outcome: string;
      readonly looks: Observations;
    }
  | { readonly kind: 'pass'; readonly pass: Pass }
  /** No pass begins any more. */
  | { readonly kind: 'held' };
