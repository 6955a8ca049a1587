import { ApiServer } from '../../e2e/kubernetes/api-server.ts';
import { costAboveRecord, missedBesideSentinel, missedGrowth, missedMarks } from './marks.ts';
import { type ScaleOptions, ScaleStage, type ScaleStep } from './scale-stage.ts';

export interface ScaleBenchOptions extends ScaleOptions {
  /** With a tenth of the groups first, and a tenth of that. */
  readonly growth: boolean;
  /** Numbers of groups to measure first, in place of the tenths. */
  readonly after?: readonly number[];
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
  const { groups, after, real, shards, probeMs, atRest } = options;
  const growth: ScaleStep[] = [];
  for (const fewer of after ?? (options.growth ? tenfold(groups).slice(0, -1) : []))
    growth.push(await measure({ ...options, groups: fewer }));
  const last = await measure(options);
  // At rest only ratios count. The other marks are for a quiet machine.
  const missed = [
    ...(shards === 1 && !real ? costAboveRecord(last, probeMs) : []),
    ...(real ? [...growth, last].flatMap(missedBesideSentinel) : []),
    ...(after ? missedGrowth([...growth, last]) : []),
    ...(atRest ? [] : missedMarks(last)),
  ];
  return { bench: 'scale', probeMs, ...last, growth, ok: missed.length === 0, missed };
}

/** Each step has its own API server, since a controller of real pairs manages all namespaces. */
async function measure(options: ScaleOptions): Promise<ScaleStep> {
  const server = await ApiServer.start();
  try {
    await server.applyCrd();
    const stage = new ScaleStage(server, options);
    const step = await stage.measure().finally(() => stage.tearDown());
    options.progress(JSON.stringify(step));
    return step;
  } finally {
    await server.stop();
  }
}

function tenfold(groups: number): number[] {
  return [...(groups > 10 ? tenfold(Math.ceil(groups / 10)) : []), groups];
}
