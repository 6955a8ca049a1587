import type { Status } from '../../../crd/status.ts';
import { monotonicMs } from '../../e2e/lab/bot-log.ts';
import type { Lab } from '../../e2e/lab/lab.ts';
import type { NodeName } from '../../e2e/scenarios/group-document.ts';
import { nodeNames, redisUnit, units } from '../../e2e/scenarios/group-document.ts';
import type { Stage } from '../../e2e/scenarios/stage.ts';
import { type Percentiles, percentiles } from '../percentile.ts';
import { arrivedGap, inLab, onStage, other, runningAfter, type Seen, tally } from './lab-stage.ts';

interface WarmFigures extends Seen {
  readonly runs: number;
  /** From a program's last sign of life on the old node to its first on the new one, in a switchover; of the slower one. */
  readonly unitsGapMs: Percentiles;
  /** The same after a SIGKILL of the primary's Redis. */
  readonly unitsGapAfterKillMs: Percentiles;
}

export interface WarmResult {
  readonly bench: 'warm';
  readonly loadSeconds: number;
  readonly contenders: Readonly<Record<'warm' | 'cold', WarmFigures>>;
}

/** Programs that take long to load: how long they are gone, with and without a warm standby. */
export async function benchWarm(
  runs: number,
  loadSeconds: number,
  progress: (line: string) => void,
): Promise<WarmResult> {
  return inLab(progress, async (lab) => {
    const warm = await contend(lab, 'Warm', { runs, loadSeconds });
    progress(`warm: ${JSON.stringify(warm)}`);
    const cold = await contend(lab, 'Cold', { runs, loadSeconds });
    progress(`cold: ${JSON.stringify(cold)}`);
    return { bench: 'warm', loadSeconds, contenders: { warm, cold } };
  });
}

interface Terms {
  readonly runs: number;
  readonly loadSeconds: number;
}

function contend(lab: Lab, standby: 'Warm' | 'Cold', { runs, loadSeconds }: Terms): Promise<WarmFigures> {
  const group = { user: 'understudy', unit: { standby }, switchover: { trialSeconds: 1 } };
  return onStage(lab, group, async (stage) => {
    for (const node of nodeNames)
      for (const unit of units)
        await stage.dropIn(node, unit, `[Service]\nEnvironment=LOAD_SECONDS=${loadSeconds}\n`);
    await stage.install();
    await stage.keepRedisDown();
    stage.startController();
    await stage.settled('ct100');
    await stage.startWriters();
    const [planned, killed]: [number[], number[]] = [[], []];
    let primary: NodeName = 'ct100';
    for (let run = 0; run < 2 * runs; run += 1) {
      await ready(stage, primary, standby);
      const to = other(primary);
      const sinceMs = run % 2 === 0 ? await switchOver(stage, to) : await stage.crash(primary, redisUnit);
      (run % 2 === 0 ? planned : killed).push(await arrivedGap(lab, primary, to, sinceMs));
      await stage.tookOver(to);
      if (run % 2 === 1) await stage.on(primary, `systemctl start ${redisUnit}`);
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

/** All is well, and each program does its work here; the warm ones wait on the other node. */
async function ready(stage: Stage, primary: NodeName, standby: 'Warm' | 'Cold'): Promise<void> {
  await stage.settled(primary);
  await stage.written();
  const wanted = standby === 'Warm' ? 'waiting' : 'stopped';
  const isSo = ({ nodes }: Status): boolean =>
    nodes?.find(({ name }) => name !== primary)?.units?.every(({ state }) => state === wanted) === true;
  await stage.until(`the programs are ${wanted} on the standby`, isSo, 60_000);
  // Those here have loaded: they give signs of life.
  await runningAfter(stage.lab, primary, monotonicMs());
}
