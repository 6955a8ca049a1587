/** A contender's failure is a result of the benchmark: it is bounded in time and counted, and the other runs go on. */
import { inspect } from 'node:util';

export interface Failure {
  readonly contender: string;
  readonly problem: string;
}

/** The figures of the runs that succeeded. There are none if all failed. */
export type Counted<Summary> = Partial<Summary> & { readonly failedRuns: number };

/** Every attempt of Understudy's has this name. */
export const own = 'understudy';

const usualLimitMs = 300_000;

export class Contest {
  readonly progress: (line: string) => void;
  readonly #failures: Failure[] = [];

  constructor(progress: (line: string) => void) {
    this.progress = progress;
  }

  get failures(): readonly Failure[] {
    return this.#failures;
  }

  get hasOwnFailure(): boolean {
    return this.#failures.some(({ contender }) => contender === own);
  }

  /** undefined: it has failed. Work that exceeds the limit is abandoned, so the caller stops what it uses. */
  async attempt<T>(
    contender: string,
    work: () => Promise<T>,
    limitMs = usualLimitMs,
  ): Promise<T | undefined> {
    try {
      return await within(limitMs, work());
    } catch (error) {
      const [problem = ''] = (error instanceof Error ? error.message : String(error)).split('\n');
      this.#failures.push({ contender, problem });
      this.progress(`${contender} failed: ${contender === own ? inspect(error) : problem}`);
      return undefined;
    }
  }

  /** Several runs of Understudy's that share their hosts, so that they fail together. */
  async ownPart<T>(what: string, runs: number, work: () => Promise<T>): Promise<T | undefined> {
    const figures = await this.attempt(own, work, (runs + 5) * usualLimitMs);
    this.progress(`${what}: ${JSON.stringify(figures) ?? 'failed'}`);
    return figures;
  }
}

export function counted<Measure, Summary extends object>(
  runs: number,
  measures: readonly Measure[],
  summarize: (measures: readonly Measure[]) => Summary,
): Counted<Summary> {
  const figures: Partial<Summary> = measures.length > 0 ? summarize(measures) : {};
  return { ...figures, failedRuns: runs - measures.length };
}

/** Rounded to a hundredth. undefined: one side has no figure. */
export const ratioOf = (figure: number | undefined, reference: number | undefined): number | undefined =>
  figure === undefined || reference === undefined ? undefined : Math.round((100 * figure) / reference) / 100;

export async function within<T>(limitMs: number, work: Promise<T>): Promise<T> {
  const { promise: timeout, reject } = Promise.withResolvers<never>();
  const timer = setTimeout(() => reject(new Error(`timed out after ${limitMs / 1_000} s`)), limitMs);
  try {
    return await Promise.race([work, timeout]);
  } finally {
    clearTimeout(timer);
  }
}
