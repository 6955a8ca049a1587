import type { RedisPair } from '../support/redis/redis-pair.ts';
import type { Contender, Contenders } from './contender.ts';
import { type Contest, type Counted, counted } from './contest.ts';

export interface BenchOptions<C extends Contender> {
  runs: number;
  contenders: Contenders<C>;
  contest: Contest;
  /** Begins each line of progress. */
  label?: string;
}

/** One run of one contender. */
export interface BenchedRun<C extends Contender> {
  pair: RedisPair;
  contender: C;
  /** From 0 to 1: where in a cycle this run acts; the same for all contenders, evenly spread over the runs. */
  phase: number;
}

/** How to do one run: creates a new pair, and measures it while the contender manages it. */
export interface RunSteps<C extends Contender, M> {
  startPair: () => Promise<RedisPair>;
  measure: (run: BenchedRun<C>) => Promise<M>;
}

/** Runs the contenders in turn, so that a change in the machine's load affects all of them. Gives the summaries by name. */
export async function runInTurn<C extends Contender, M, S extends object>(
  { runs, contenders, contest, label = '' }: BenchOptions<C>,
  steps: RunSteps<C, M>,
  summarize: (measures: readonly M[]) => S,
): Promise<Record<string, Counted<S>>> {
  const entrants = Object.entries(contenders).map(([name, make]) => ({ name, make, measures: [] as M[] }));
  for (let run = 1; run <= runs; run += 1) {
    for (const { name, make, measures } of entrants) {
      const measured = await runOnce(contest, name, { contender: make(), phase: (run - 0.5) / runs }, steps);
      if (measured !== undefined) measures.push(measured);
      contest.progress(`${label}run ${run}/${runs} ${name}: ${JSON.stringify(measured) ?? 'failed'}`);
    }
  }
  return Object.fromEntries(entrants.map(({ name, measures }) => [name, counted(runs, measures, summarize)]));
}

async function runOnce<C extends Contender, M>(
  contest: Contest,
  name: string,
  { contender, phase }: Omit<BenchedRun<C>, 'pair'>,
  steps: RunSteps<C, M>,
): Promise<M | undefined> {
  const pair = await contest.attempt(name, steps.startPair);
  if (pair === undefined) return undefined;
  const measured = await contest.attempt(name, async () => {
    await contender.setUp(pair);
    return steps.measure({ pair, contender, phase });
  });
  await contest.attempt(name, () => contender.tearDown());
  await pair.stop();
  return measured;
}
