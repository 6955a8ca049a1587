import { setTimeout as delay } from 'node:timers/promises';
import { failedRepairs } from '../../../reconcilers/facts/repairs.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { monotonicMs } from '../../e2e/lab/bot-log.ts';
import type { Lab } from '../../e2e/lab/lab.ts';
import { redisUnit } from '../../e2e/scenarios/group-document.ts';
import { leadsWith } from '../../e2e/scenarios/installation.ts';
import { until } from '../../support/redis/until.ts';
import { type Percentiles, percentiles } from '../percentile.ts';
import { onStage } from './lab-stage.ts';

export interface CrashedStandbyFigures {
  readonly runs: number;
  /** From SIGKILL until status says that the standby is in sync and that a failover would succeed. */
  readonly inSyncMs: Percentiles;
  readonly goalMs: number;
}

const goalMs = 10_000;
const repair = { kind: 'crashedRedis', node: 'ct101' } as const;

const isProtected = leadsWith('ct100', 'ReplicaInSync', 'FailoverReady');

/** SIGKILL of the standby's Redis under writers, on hosts as `setup` leaves them. Nobody but the controller starts it. */
export async function benchCrashedStandby(lab: Lab, runs: number): Promise<CrashedStandbyFigures> {
  return onStage(lab, { user: 'understudy' }, async (stage) => {
    await stage.install();
    await stage.keepRedisDown();
    stage.startController();
    await stage.settled('ct100');
    await stage.startWriters();
    // Each run is a first crash: one that follows a repair closely would measure the backoff.
    const hasLasted = async () =>
      failedRepairs({ status: stage.status, now: Date.now(), wall: agreedWall }, repair) === 0;
    const times: number[] = [];
    for (let run = 0; run < runs; run += 1) {
      await until('the last repair has lasted', hasLasted, { timeoutMs: 120_000, everyMs: 250 });
      await stage.until('a failover would succeed', isProtected);
      await stage.written();
      // Spread over the second between two probes.
      await delay((run * 1000) / runs);
      const noticed = stage.until('the crash is noticed', (status) => !isProtected(status));
      const [killedAt] = await Promise.all([stage.crash(repair.node, redisUnit), noticed]);
      await stage.until('the standby is in sync again', isProtected);
      times.push(monotonicMs() - killedAt);
    }
    return { runs, inSyncMs: percentiles(times), goalMs };
  });
}
