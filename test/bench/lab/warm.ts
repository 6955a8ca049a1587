import { monotonicMs } from '../../e2e/lab/bot-log.ts';
import type { Lab } from '../../e2e/lab/lab.ts';
import type { NodeName } from '../../e2e/scenarios/group-document.ts';
import { otherThan, redisUnit } from '../../e2e/scenarios/group-document.ts';
import type { Stage } from '../../e2e/scenarios/stage.ts';
import type { Contest } from '../contest.ts';
import { type Percentiles, percentiles } from '../percentile.ts';
import { arrivedGap, inLab, onStage, type Seen, tally } from './lab-stage.ts';
import { benchRollouts, type RolloutFigures } from './rollouts.ts';
import { type Options, ready, startSlowPrograms } from './slow-programs.ts';

interface WarmFigures extends Seen {
  readonly runs: number;
  /** From a program's last tick on the old node to its first on the new one, in a switchover; of the slower one. */
  readonly unitsGapMs: Percentiles;
  /** The same after a SIGKILL of the primary's Redis. */
  readonly unitsGapAfterKillMs: Percentiles;
}

export interface WarmResult {
  readonly bench: 'warm';
  readonly loadSeconds: number;
  readonly contenders: Readonly<
    Record<'warm' | 'cold', WarmFigures | undefined> & { rollout: RolloutFigures | undefined }
  >;
}

/** Programs that take long to load: how long they are gone, with and without a warm standby, and in a rollout. */
export async function benchWarm(runs: number, loadSeconds: number, contest: Contest): Promise<WarmResult> {
  return inLab(contest.progress, async (lab) => {
    const options = { runs, loadSeconds };
    const warm = await contest.ownPart('warm', runs, () => contend(lab, 'Warm', options));
    const cold = await contest.ownPart('cold', runs, () => contend(lab, 'Cold', options));
    const rollout = await contest.ownPart('rollout', runs, () => benchRollouts(lab, options));
    return { bench: 'warm', loadSeconds, contenders: { warm, cold, rollout } };
  });
}

function contend(lab: Lab, standby: 'Warm' | 'Cold', { runs, loadSeconds }: Options): Promise<WarmFigures> {
  const group = { user: 'understudy', unit: { standby }, switchover: { trialSeconds: 1 } };
  return onStage(lab, group, async (stage) => {
    await startSlowPrograms(stage, loadSeconds);
    const [planned, killed]: [number[], number[]] = [[], []];
    let primary: NodeName = 'ct100';
    for (let run = 0; run < 2 * runs; run += 1) {
      await ready(stage, primary, standby);
      const to = otherThan(primary);
      const sinceMs = run % 2 === 0 ? await switchOver(stage, to) : await stage.crash(primary, redisUnit);
      (run % 2 === 0 ? planned : killed).push(await arrivedGap(lab, primary, to, sinceMs));
      await stage.tookOver(to);
      // The same Redis crashes in every round, so the controller's backoff grows to a minute.
      await stage.settled(to, 100_000);
      primary = to;
    }
    await stage.settled(primary);
    const seen = await tally(stage, primary);
    return { runs, unitsGapMs: percentiles(planned), unitsGapAfterKillMs: percentiles(killed), ...seen };
  });
}

async function switchOver(stage: Stage, to: NodeName): Promise<number> {
  const sinceMs = monotonicMs();
  await stage.command('switchover', to);
  return sinceMs;
}
