import type { Status } from '../../../crd/status.ts';
import { monotonicMs } from '../../e2e/lab/bot-log.ts';
import { type NodeName, nodeNames, units } from '../../e2e/scenarios/group-document.ts';
import type { Stage } from '../../e2e/scenarios/stage.ts';
import { runningAfter } from './lab-stage.ts';

export interface Options {
  readonly runs: number;
  readonly loadSeconds: number;
}

/** Starts the controller and the writers, with programs that load for this long. */
export async function startSlowPrograms(stage: Stage, loadSeconds: number): Promise<void> {
  for (const node of nodeNames)
    for (const unit of units)
      await stage.dropIn(node, unit, `[Service]\nEnvironment=LOAD_SECONDS=${loadSeconds}\n`);
  await stage.install();
  await stage.keepRedisDown();
  stage.startController();
  await stage.settled('ct100');
  await stage.startWriters();
}

/** All is well, and each program does its work here; the warm ones wait on the other node. */
export async function ready(stage: Stage, primary: NodeName, standby: 'Warm' | 'Cold'): Promise<void> {
  await stage.settled(primary);
  await stage.written();
  const wanted = standby === 'Warm' ? 'waiting' : 'stopped';
  const isSo = ({ nodes }: Status): boolean =>
    nodes?.find(({ name }) => name !== primary)?.units?.every(({ state }) => state === wanted) === true;
  await stage.until(`the programs are ${wanted} on the standby`, isSo, 60_000);
  // The programs on this node have loaded once they log ticks.
  await runningAfter(stage.lab, primary, monotonicMs());
}
