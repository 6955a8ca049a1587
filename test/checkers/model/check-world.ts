import { parentPort, workerData } from 'node:worker_threads';
import { Convergence } from './convergence.ts';
import type { Exploration, Progress } from './explore.ts';
import { Explorer } from './explore.ts';
import type { ModelScope } from './model-state.ts';
import { rootsOf } from './roots.ts';

/** What a worker is given. */
export interface WorldJob {
  readonly scope: ModelScope;
  readonly mostStates: number;
  readonly mostViolations: number;
  readonly oneIn?: number;
  readonly soughtFor?: string;
}

/** What came of one world. */
export interface WorldResult extends Exploration {
  readonly maxStepsToConverge: number;
  /** States whose plan was held against the shortest one. */
  readonly measured: number;
  /** Those whose plan is longer, by the reason why that is right. */
  readonly excused: Readonly<Record<string, number>>;
  readonly cpuSeconds: number;
}

export type WorkerMessage =
  | { readonly kind: 'progress'; readonly far: Progress }
  | { readonly kind: 'result'; readonly result: WorldResult };

const progressEveryMs = 5_000;

export async function checkWorld(
  { scope, mostStates, mostViolations, oneIn = 1, soughtFor }: WorldJob,
  progress?: (far: Progress) => void,
): Promise<WorldResult> {
  const before = process.threadCpuUsage();
  const convergence = new Convergence(scope);
  const explorer = new Explorer(scope, convergence);
  const found = await explorer.run(await rootsOf(scope), {
    states: mostStates,
    violations: mostViolations,
    oneIn,
    ...(soughtFor === undefined ? {} : { soughtFor }),
    ...(progress === undefined ? {} : { progress: every(progressEveryMs, progress) }),
  });
  const used = process.threadCpuUsage(before);
  return {
    ...found,
    maxStepsToConverge: convergence.longest,
    measured: convergence.measured,
    excused: Object.fromEntries(convergence.excused),
    cpuSeconds: Math.round((used.user + used.system) / 1e5) / 10,
  };
}

function every(milliseconds: number, progress: (far: Progress) => void): (far: Progress) => void {
  let reportedAt = performance.now();
  return (far) => {
    if (performance.now() - reportedAt < milliseconds) return;
    reportedAt = performance.now();
    progress(far);
  };
}

if (parentPort !== null && workerData !== null) {
  const send = (message: WorkerMessage): void => parentPort?.postMessage(message);
  const result = await checkWorld(workerData as WorldJob, (far) => send({ kind: 'progress', far }));
  send({ kind: 'result', result });
}
