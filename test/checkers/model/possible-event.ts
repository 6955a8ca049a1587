import type { ModelState } from './model-state.ts';

/** Something that happens to the world or is asked for; `cost` counts against the path's bound. */
export interface ModelEvent {
  readonly name: string;
  readonly cost: 0 | 1;
  /** Whether it may happen in the middle of a pass, too. */
  readonly amidst: boolean;
  /** False: it cannot happen now, or changes nothing. */
  readonly apply: (state: ModelState) => boolean;
}
