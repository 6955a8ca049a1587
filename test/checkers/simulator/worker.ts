import { registerHooks } from 'node:module';
import { parentPort, workerData } from 'node:worker_threads';
import type { Break } from './breaks.ts';
import type { Placement } from './setting.ts';

/** What a worker is started with: it runs the seeds that it is sent, one after the other. */
export interface WorkerTerms {
  readonly hours: number;
  readonly except: readonly string[];
  readonly placement?: Placement | undefined;
  /** Production code as it must not be. */
  readonly sabotage?: Pick<Break, 'file' | 'from' | 'to'> | undefined;
  /** The name of a scenario whose faults replace those of the seed. */
  readonly scenario?: string | undefined;
}

const { hours, except, placement, sabotage, scenario: told } = workerData as WorkerTerms;
if (sabotage !== undefined) breakSource(sabotage);
// Only now: whatever it imports is broken before it is loaded.
const { Simulation } = await import('./simulation.ts');
const { scenarios } = await import('./scenarios.ts');
const { nodeScenarios } = await import('./node-scenarios.ts');
const scenario = [...scenarios, ...nodeScenarios].find(({ name }) => name === told);
if (told !== undefined && scenario === undefined) throw new Error(`there is no scenario ${told}`);

parentPort?.on('message', (seed: number) => {
  new Simulation({ seed, hours, except, placement, ...(scenario === undefined ? {} : { scenario }) })
    .run()
    .then(
      (result) => parentPort?.postMessage(result),
      (cause: unknown) => {
        throw cause;
      },
    );
});

/** From here on that file is loaded with the text replaced. Throws when the text is not there exactly once. */
function breakSource({ file, from, to }: Pick<Break, 'file' | 'from' | 'to'>): void {
  registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context);
      if (!url.endsWith(file)) return loaded;
      const source = String(loaded.source);
      if (source.split(from).length !== 2) throw new Error(`${file} does not hold this once: ${from}`);
      return { ...loaded, source: source.replace(from, () => to) };
    },
  });
}
