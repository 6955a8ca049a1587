import type { Mutation } from '../../mutation/mutate.ts';
import type { ModelScope } from '../model-state.ts';

/** A planner or an executor with one fault built in. */
export interface Mutant {
  readonly name: string;
  /** The rule that it is caught by. */
  readonly breaks: string;
  readonly mutation: Mutation;
  /** The part of the checker's world that brings it to light. */
  readonly world: Partial<ModelScope>;
}
