import { monotonicMs } from '../../e2e/lab/bot-log.ts';
import type { Lab } from '../../e2e/lab/lab.ts';
import { nodeNames } from '../../e2e/scenarios/group-document.ts';
import { type Percentiles, percentiles } from '../percentile.ts';
import { arrivedGap, onStage, runningAfter, type Seen, tally } from './lab-stage.ts';
import { type Options, ready, startSlowPrograms } from './slow-programs.ts';

export interface RolloutFigures extends Seen {
  readonly runs: number;
  /** Downtime of the slower program in one deployment: the sum over both switchovers. */
  readonly unitsGapMs: Percentiles;
  /** How long the command runs. */
  readonly commandMs: Percentiles;
}

const check = 'quantshift-check.service';

/** Deployments with `understudy rollout`, of programs that have a check. */
export function benchRollouts(lab: Lab, { runs, loadSeconds }: Options): Promise<RolloutFigures> {
  return onStage(lab, { user: 'understudy', unit: { standby: 'Warm', check } }, async (stage) => {
    for (const node of nodeNames)
      await stage.on(
        node,
        `printf '[Service]\\nType=oneshot\\nExecStart=/bin/true\\n' >/etc/systemd/system/${check}`,
      );
    await startSlowPrograms(stage, loadSeconds);
    const [gaps, durations]: [number[], number[]] = [[], []];
    for (let run = 0; run < runs; run += 1) {
      await ready(stage, 'ct100', 'Warm');
      const sinceMs = monotonicMs();
      await stage.command('rollout');
      durations.push(monotonicMs() - sinceMs);
      const awayMs = sinceMs + (await runningAfter(lab, 'ct101', sinceMs));
      const there = await arrivedGap(lab, 'ct100', 'ct101', sinceMs);
      gaps.push(there + (await arrivedGap(lab, 'ct101', 'ct100', awayMs)));
    }
    await stage.settled('ct100');
    const seen = await tally(stage, 'ct100');
    return { runs, unitsGapMs: percentiles(gaps), commandMs: percentiles(durations), ...seen };
  });
}
