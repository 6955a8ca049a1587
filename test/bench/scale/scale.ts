import { ApiServer } from '../../e2e/kubernetes/api-server.ts';
import { costAboveRecord, missedMarks } from './marks.ts';
import { type ScaleOptions, ScaleStage, type ScaleStep } from './scale-stage.ts';

export interface ScaleBenchOptions extends ScaleOptions {
  /** With a tenth of the groups first, and a tenth of that. */
  readonly growth: boolean;
}

export interface ScaleResult extends ScaleStep {
  readonly bench: 'scale';
  readonly probeMs: number;
  /** The same with a tenth of the groups, and a tenth of that. */
  readonly growth: readonly ScaleStep[];
  readonly ok: boolean;
  /** Why not, a sentence each. */
  readonly missed: readonly string[];
}

/** Figures of the smallest tenth first: 10, 100, … up to `groups`; the last is what was asked for. */
export async function benchScale(options: ScaleBenchOptions): Promise<ScaleResult> {
  const server = await ApiServer.start();
  try {
    await server.applyCrd();
    const steps: ScaleStep[] = [];
    for (const groups of options.growth ? tenfold(options.groups) : [options.groups]) {
      const stage = new ScaleStage(server, { ...options, groups });
      try {
        steps.push(await stage.measure());
      } finally {
        await stage.tearDown();
      }
      options.progress(JSON.stringify(steps.at(-1)));
    }
    const last = steps.at(-1);
    if (last === undefined) throw new Error('no groups');
    const growth = steps.slice(0, -1);
    // At rest alone is what CI runs: there only the ratio counts. The other marks are for a quiet machine.
    const aboveRecord = options.shards === 1 ? costAboveRecord(last, options.probeMs) : [];
    const missed = [...aboveRecord, ...(options.atRest ? [] : missedMarks(last))];
    return { bench: 'scale', probeMs: options.probeMs, ...last, growth, ok: missed.length === 0, missed };
  } finally {
    await server.stop();
  }
}

function tenfold(groups: number): number[] {
  return [...(groups > 10 ? tenfold(Math.ceil(groups / 10)) : []), groups];
}
