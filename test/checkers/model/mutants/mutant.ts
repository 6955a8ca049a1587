import type { ModelScope } from '../model-state.ts';

/** A planner or an executor with one fault built in: exact texts of a file, each there once, and what they become. */
export interface Mutant {
  readonly name: string;
  /** The rule that it is caught by. */
  readonly breaks: string;
  readonly edits: readonly { readonly file: string; readonly find: string; readonly replace: string }[];
  /** The part of the checker's world that brings it to light. */
  readonly world: Partial<ModelScope>;
}
