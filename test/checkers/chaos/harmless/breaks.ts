import type { Mutation } from '../../mutation/mutate.ts';

/** A controller that harms its clients, the annoyance that shows it, and what the oracle must then report. */
export interface HarmfulBreak {
  readonly name: string;
  readonly mutation: Mutation;
  readonly annoyance: string;
  readonly foundAs: RegExp;
}

export const harmfulBreaks: readonly HarmfulBreak[] = [];
