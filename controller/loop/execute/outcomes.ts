import type { Outcome } from '../../../reconcilers/action.ts';

export const done: Outcome = { kind: 'done' };

/** Runs the steps in order and stops at the first that is not done; the outcome is that of the last one run. */
export async function inOrder(steps: readonly (() => Promise<Outcome>)[]): Promise<Outcome> {
  let last = done;
  for (const step of steps) {
    last = await step();
    if (last.kind !== 'done') return last;
  }
  return last;
}
