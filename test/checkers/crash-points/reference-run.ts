import { isBookkeeping } from './record-name.ts';
import type { Run } from './run-scenario.ts';

const mostRuns = 4;

const effectsOf = ({ effects }: Pick<Run, 'effects'>): string =>
  effects
    .map(({ id }) => id.name)
    .filter((name) => !isBookkeeping(name))
    .sort()
    .join();

/**
 * An undisturbed run whose effects another run had too, or else the last one. On a busy machine a pass may run out of time,
 * and the next one repeats a command. No later run would reach that repetition.
 */
export async function referenceRun<R extends Pick<Run, 'effects'>>(run: () => Promise<R>): Promise<R> {
  const seen = new Set<string>();
  for (let count = 1; ; count += 1) {
    const latest = await run();
    if (seen.has(effectsOf(latest)) || count === mostRuns) return latest;
    seen.add(effectsOf(latest));
  }
}
