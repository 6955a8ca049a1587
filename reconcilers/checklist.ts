import type { Finding } from './reasons.ts';

/** Checks for one obstacle. Gives the finding, or undefined when there is no obstacle. */
export type Check<Input> = (input: Input) => Finding | undefined;

/** Runs the checks in order, and returns the first finding. List the most important check first. */
export function firstFinding<Input>(checks: readonly Check<Input>[], input: Input): Finding | undefined {
  return firstAmong(checks, (check) => check(input));
}

export function firstAmong<Input>(inputs: readonly Input[], check: Check<Input>): Finding | undefined {
  for (const input of inputs) {
    const finding = check(input);
    if (finding !== undefined) return finding;
  }
  return undefined;
}

/** Splits a finding into the part that is reported and the delay until the next check. */
export function blockedBy({ retryInMs, ...blocked }: Finding): {
  readonly blocked: Finding;
  readonly retryInMs?: number;
} {
  return retryInMs === undefined ? { blocked } : { blocked, retryInMs };
}
