import { parentPort, workerData } from 'node:worker_threads';
import { loadMutated } from '../mutation/load-mutated.ts';
import type { Break } from './breaks.ts';
import type { Placement } from './setting.ts';
import type { SetupChoice } from './setups.ts';

/** What a worker is started with: it runs the seeds that it is sent, one after the other. */
export interface WorkerOptions {
  readonly hours: number;
  readonly except: readonly string[];
  readonly placement?: Placement | undefined;
  readonly setup?: SetupChoice | undefined;
  /** Production code as it must not be. */
  readonly sabotage?: Pick<Break, 'mutation'> | undefined;
  /** The name of a scenario whose faults replace those of the seed. */
  readonly scenario?: string | undefined;
  /** Each seed draws an orderly history instead of faults. */
  readonly isOrderly?: boolean | undefined;
}

const { hours, except, placement, setup, sabotage, scenario: given, isOrderly } = workerData as WorkerOptions;
if (sabotage !== undefined) loadMutated(sabotage.mutation);
// Only now: whatever it imports is broken before it is loaded.
const { Simulation } = await import('./simulation.ts');
const { historyOfSeed, playOrderly } = await import('./orderly-histories.ts');
const { scenarios } = await import('./scenarios.ts');
const { nodeScenarios } = await import('./node-scenarios.ts');
const scenario = [...scenarios, ...nodeScenarios].find(({ name }) => name === given);
if (given !== undefined && scenario === undefined) throw new Error(`there is no scenario ${given}`);

parentPort?.on('message', (seed: number) => {
  const run = isOrderly
    ? historyOfSeed(seed, setup).then((history) => playOrderly(history, { except }))
    : new Simulation({ seed, hours, except, placement, setup, ...(scenario && { scenario }) }).run();
  run.then(
    (result) => parentPort?.postMessage(result),
    (cause: unknown) => {
      throw cause;
    },
  );
});
