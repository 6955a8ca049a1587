import { setTimeout as delay } from 'node:timers/promises';
import type { Status } from '../../../crd/status.ts';
import { monotonicMs } from '../../e2e/lab/bot-log.ts';
import type { Lab } from '../../e2e/lab/lab.ts';
import type { Stage } from '../../e2e/scenarios/stage.ts';
import { until } from '../../support/redis/until.ts';
import { type Percentiles, percentiles } from '../percentile.ts';
import { onStage } from './lab-stage.ts';

export interface PartitionFigures {
  readonly runs: number;
  readonly cutSeconds: number;
  /** From healing until the standby has every write from before that moment, and FailoverReady is True. */
  readonly standbyReadyMs: Percentiles;
  /** From healing until the standby has those writes. */
  readonly caughtUpMs: Percentiles;
  readonly fullResyncs: number;
}

export type PartitionResult = Readonly<Record<'fromPrimary' | 'fromEverything', PartitionFigures>>;

export interface PartitionOptions {
  readonly runs: number;
  readonly cutSeconds: number;
}

interface Partition {
  readonly cut: (lab: Lab) => Promise<void>;
  readonly heal: (lab: Lab) => Promise<void>;
}

const [primary, standby] = ['ct100', 'ct101'] as const;
const patienceMs = 120_000;

/** Drops the standby's packets for a while, under the programs' writes, with a backlog that holds them all. */
export function benchPartitions(lab: Lab, options: PartitionOptions): Promise<PartitionResult> {
  return onStage(lab, {}, async (stage) => {
    stage.edit(['spec', 'redis', 'config', 'repl-backlog-size'], '64mb');
    await stage.keepRedisDown();
    stage.startController();
    return {
      fromPrimary: await measure(stage, options, { cut: () => lab.split(), heal: () => lab.unsplit() }),
      fromEverything: await measure(stage, options, {
        cut: () => lab.cut(standby),
        heal: () => lab.heal(standby),
      }),
    };
  });
}

async function measure(
  stage: Stage,
  options: PartitionOptions,
  { cut, heal }: Partition,
): Promise<PartitionFigures> {
  const { lab } = stage;
  const isReady = (status: Status): boolean => stage.condition('FailoverReady', status)?.status === 'True';
  const [ready, caughtUp]: [number[], number[]] = [[], []];
  await stage.settled(primary);
  const resyncsBefore = await infoNumber(lab, primary, 'sync_full');
  for (let run = 0; run < options.runs; run += 1) {
    await stage.until('a failover would succeed', isReady);
    await cut(lab);
    await delay(options.cutSeconds * 1000);
    const written = await infoNumber(lab, primary, 'master_repl_offset');
    const healedAt = monotonicMs();
    await heal(lab);
    const hasAll = async (): Promise<boolean> =>
      (await infoNumber(lab, standby, 'master_repl_offset')) >= written;
    await until(`${standby} has caught up`, hasAll, { timeoutMs: patienceMs, everyMs: 50 });
    caughtUp.push(monotonicMs() - healedAt);
    await stage.until('a failover would succeed again', isReady, patienceMs);
    ready.push(monotonicMs() - healedAt);
    await stage.settled(primary);
  }
  const fullResyncs = (await infoNumber(lab, primary, 'sync_full')) - resyncsBefore;
  return { ...options, standbyReadyMs: percentiles(ready), caughtUpMs: percentiles(caughtUp), fullResyncs };
}

async function infoNumber(lab: Lab, node: string, field: string): Promise<number> {
  return Number(new RegExp(`^${field}:(\\d+)`, 'm').exec(await lab.redis(node, 'INFO'))?.[1]);
}
