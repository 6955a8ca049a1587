import { setTimeout as delay } from 'node:timers/promises';
import { lanFailover } from '../../../reconcilers/adopt/group-draft.ts';
import { endingMs, leaseTimes } from '../../../reconcilers/fencing/watchdog-times.ts';
import { monotonicMs } from '../../e2e/lab/bot-log.ts';
import type { Lab } from '../../e2e/lab/lab.ts';
import {
  type GroupOptions,
  type NodeName,
  otherThan,
  redisUnit,
} from '../../e2e/scenarios/group-document.ts';
import type { Stage } from '../../e2e/scenarios/stage.ts';
import { type Percentiles, percentiles } from '../percentile.ts';
import { onStage, runningAfter } from './lab-stage.ts';

export interface DeathFigures {
  readonly runs: number;
  /** From the death to the first tick of the last bot on the other node. */
  readonly unitsElsewhereMs: Percentiles;
}

export interface PowerLossFigures extends DeathFigures {
  readonly unreachableAfterSeconds: number;
  /** How long fencing took, as the controller reports it. With a lease: the time until its expiry counts as proof. */
  readonly fenceSeconds: number;
}

/** SIGKILL of the primary's Redis, whose unit restarts itself as Debian has it. */
export async function benchCrashes(lab: Lab, runs: number): Promise<DeathFigures> {
  return onStage(lab, {}, async (stage) => {
    stage.startController();
    await stage.settled('ct100');
    await stage.startWriters();
    const times: number[] = [];
    let primary: NodeName = 'ct100';
    for (let run = 0; run < runs; run += 1) {
      await stage.written();
      const killedAt = await stage.crash(primary, redisUnit);
      primary = otherThan(primary);
      times.push(await runningAfter(lab, primary, killedAt));
      await stage.settled(primary);
    }
    return { runs, unitsElsewhereMs: percentiles(times) };
  });
}

const { unreachableAfterSeconds, leaseSeconds, killAfterSeconds } = lanFailover;

/** The time until a lease has provably ended, beyond the lease itself: the drift of a clock, and the watchdog's own work. */
const endingSeconds = (leaseTimes.slackMs + endingMs({ seconds: leaseSeconds, killAfterSeconds })) / 1000;

/** Power loss of the primary's machine; it comes back before the next one. The settings are those that `setup` writes. */
export async function benchPowerLosses(
  lab: Lab,
  runs: number,
  by: 'fence' | 'lease',
): Promise<PowerLossFigures> {
  const options: GroupOptions = {
    isFencedOutOfBand: by === 'fence',
    failover: lanFailover,
  };
  return onStage(lab, options, async (stage) => {
    await stage.keepRedisDown();
    stage.startController();
    await stage.settled('ct100');
    const times: number[] = [];
    const fences: number[] = [];
    let primary: NodeName = 'ct100';
    for (let run = 0; run < runs; run += 1) {
      await stage.until('a failover would succeed', isReadyToFailOver(stage));
      // Spread over the second between two probes.
      await delay((run * 1000) / runs);
      const cutAt = monotonicMs();
      await lab.kill(primary);
      const dead = primary;
      primary = otherThan(primary);
      times.push(await runningAfter(lab, primary, cutAt));
      const { lastTransition } = await stage.tookOver(primary);
      fences.push(by === 'lease' ? leaseSeconds + endingSeconds : (lastTransition?.fenceSeconds ?? 0));
      await lab.boot(dead);
      await stage.settled(primary, 60_000);
    }
    return {
      runs,
      unreachableAfterSeconds,
      fenceSeconds: Math.max(...fences),
      unitsElsewhereMs: percentiles(times),
    };
  });
}

const isReadyToFailOver = (stage: Stage) => (status: Stage['status']) =>
  stage.condition('FailoverReady', status)?.status === 'True';
