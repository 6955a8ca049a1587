import type { Observations } from './replayed-probes.ts';
import type { Pass } from './rest-detector.ts';

/** An effect among those of its name: which of them, counted from 1. */
export interface EffectId {
  readonly name: string;
  readonly occurrence: number;
}

/** What is to happen after an effect has taken place, before its answer is had. */
export interface ChildOptions {
  readonly killAfter?: EffectId;
  /** The observation from before that effect is replayed in place of the next one. */
  readonly replayAfter?: EffectId;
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
