import type { Lab } from '../../e2e/lab/lab.ts';
import { type Contest, type Counted, own } from '../contest.ts';
import { benchCrashedStandby, type CrashedStandbyFigures } from './crashed-standby.ts';
import { benchCrashes, benchPowerLosses, type DeathFigures, type PowerLossFigures } from './deaths.ts';
import { inLab } from './lab-stage.ts';
import { benchPartitions, type PartitionOptions, type PartitionResult } from './partitions.ts';
import { benchSwitchovers, type SwitchoverFigures } from './switchovers.ts';

export interface LabResult {
  readonly bench: 'lab';
  readonly contenders: Readonly<Record<string, Counted<SwitchoverFigures>>>;
  // These are absent after a failure.
  readonly crash: DeathFigures | undefined;
  readonly crashedStandby: CrashedStandbyFigures | undefined;
  readonly powerLoss: Readonly<Record<'withFence' | 'withLease', PowerLossFigures>> | undefined;
  readonly partition: PartitionResult | undefined;
}

/** Real hosts: switchovers beside a manual script, the deaths of Redis and of a machine, and partitions. */
export async function benchLab({ runs, cutSeconds }: PartitionOptions, contest: Contest): Promise<LabResult> {
  const { progress } = contest;
  return inLab(progress, async (lab) => {
    const contenders: Record<string, Counted<SwitchoverFigures>> = {};
    for (const name of [own, 'runbook-script'] as const) {
      contenders[name] = await benchSwitchovers(lab, name, runs, contest);
      progress(`${name}: ${JSON.stringify(contenders[name])}`);
    }
    const part = <T>(what: string, work: () => Promise<T>) => contest.ownPart(what, runs, work);
    const losses = Math.min(runs, 2);
    const crash = await part('crash', () => benchCrashes(lab, runs));
    const crashedStandby = await part('crashed standby', () => benchCrashedStandby(lab, Math.min(runs, 3)));
    const powerLoss = await part('power loss', () => powerLosses(lab, losses, progress));
    const partition = await part('partition', () => benchPartitions(lab, { runs: losses, cutSeconds }));
    return { bench: 'lab', contenders, crash, crashedStandby, powerLoss, partition };
  });
}

export function benchLabPartitions(
  options: PartitionOptions,
  { progress }: Contest,
): Promise<Pick<LabResult, 'bench' | 'partition'>> {
  return inLab(progress, async (lab) => ({ bench: 'lab', partition: await benchPartitions(lab, options) }));
}

export function benchLabCrashedStandby(
  { runs }: PartitionOptions,
  { progress }: Contest,
): Promise<Pick<LabResult, 'bench' | 'crashedStandby'>> {
  return inLab(progress, async (lab) => ({
    bench: 'lab',
    crashedStandby: await benchCrashedStandby(lab, runs),
  }));
}

export function benchLabPowerLosses(
  { runs }: PartitionOptions,
  { progress }: Contest,
): Promise<Pick<LabResult, 'bench' | 'powerLoss'>> {
  return inLab(progress, async (lab) => ({
    bench: 'lab',
    powerLoss: await powerLosses(lab, runs, progress),
  }));
}

async function powerLosses(
  lab: Lab,
  runs: number,
  progress: (line: string) => void,
): Promise<LabResult['powerLoss']> {
  const withLease = await benchPowerLosses(lab, runs, 'lease');
  progress(`power loss, lease: ${JSON.stringify(withLease)}`);
  const withFence = await benchPowerLosses(lab, runs, 'fence');
  progress(`power loss, fenced: ${JSON.stringify(withFence)}`);
  return { withFence, withLease };
}
