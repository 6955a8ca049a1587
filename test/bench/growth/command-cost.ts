import { runCommand, shippedCommand } from '../../support/controller/controller-process.ts';
import { percentile } from '../percentile.ts';

export interface CommandCost {
  readonly wallMs: number;
  readonly cpuMs: number;
}

/** The last line of the shell's `times` has the user and system time of its children. */
const timed: readonly string[] = ['sh', '-c', '"$@" && times', 'sh', shippedCommand];

/** Runs `understudy` as an operator does. Throws unless it exits with 0. */
export async function commandCost(args: readonly string[]): Promise<CommandCost> {
  const startedAt = performance.now();
  const { code, out, err } = await runCommand(args, { command: timed });
  if (code !== 0) throw new Error(`understudy ${args.join(' ')} exited with ${code}: ${out}${err}`);
  const spans = [...(out.trimEnd().split('\n').at(-1) ?? '').matchAll(/(\d+)m([\d.]+)s/g)];
  const seconds = spans.reduce((sum, [, minutes, rest]) => sum + Number(minutes) * 60 + Number(rest), 0);
  return { wallMs: performance.now() - startedAt, cpuMs: seconds * 1_000 };
}

/** The rounded median of each figure. */
export function medianOf<Cost extends Record<keyof Cost, number>>(costs: readonly Cost[]): Cost {
  const figures = Object.keys(costs[0] ?? {}) as (keyof Cost)[];
  const median = (figure: keyof Cost): number =>
    Math.round(
      percentile(
        costs.map((cost) => cost[figure]),
        50,
      ),
    );
  return Object.fromEntries(figures.map((figure) => [figure, median(figure)])) as Cost;
}
