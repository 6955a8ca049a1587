import { setTimeout as delay } from 'node:timers/promises';
import { lostKeys } from '../../controller/commands/demo/missing-keys.ts';
import { monotonicMs } from '../../controller/commands/demo/traffic/monotonic.ts';
import { Traffic } from '../../controller/commands/demo/traffic/traffic.ts';
import type { RedisPair } from '../support/redis/redis-pair.ts';
import type { BenchedRun } from './bench-run.ts';
import type { Contender } from './contender.ts';
import { within } from './contest.ts';

/** What the writers saw of one change of primary. */
export interface SwitchMeasure {
  writeGapMs: number;
  slowestWriterGapMs: number;
  /** The longest gap in the second before the trigger: what the machine does to writers without any switch. */
  noiseMs: number;
  ackedWrites: number;
  lostWrites: number;
  errors: Record<string, number>;
}

const STEADY_MS = 1_500;
/** Half before the trigger, half after: together more than the 20,000 that a run is to have. */
const STEADY_WRITES = 10_500;
/**
 * A replica acknowledges once a second, and FAILOVER waits for that, for up to 1 s. The runs of a bench spread their triggers
 * evenly over this cycle, so that the figures do not depend on luck.
 */
const REPLICATION_CYCLE_MS = 1_000;
/** A gap that begins this long after the contender said it was done still counts: reconnects, a resync's stall. */
const AFTERMATH_MS = 500;
/** Noise is measured until this long before the trigger, so that it does not include the gap of the switch. */
const APART_MS = 50;
const TRIGGER_TIMEOUT_MS = 60_000;

/**
 * Four writers in steady state, the trigger, steady state again, and then the count of acknowledged writes that
 * `pair.replica`, which must be the primary by then, does not have. `trigger` resolves when the switch is done.
 */
export async function measureSwitch(
  run: BenchedRun<Contender>,
  trigger: () => Promise<void>,
): Promise<SwitchMeasure> {
  const { pair, contender, phase } = run;
  const { discovery } = contender;
  const traffic = await Traffic.start({
    endpoints: [pair.primary.address, pair.replica.address],
    password: pair.primary.password,
    writers: 4,
    ...(discovery && { sentinels: discovery }),
  });
  try {
    await Promise.all([
      delay(STEADY_MS + phase * REPLICATION_CYCLE_MS),
      within(TRIGGER_TIMEOUT_MS, traffic.acked(STEADY_WRITES)),
    ]);
    const triggeredAt = monotonicMs();
    await within(TRIGGER_TIMEOUT_MS, trigger());
    const doneAt = monotonicMs();
    // No report before the end: it would hold the writers up just where the gap is measured.
    await within(TRIGGER_TIMEOUT_MS, Promise.all([delay(STEADY_MS), traffic.acked(2 * STEADY_WRITES)]));
    await traffic.stop();
    const whole = await traffic.report();
    const after = await traffic.report({ from: triggeredAt, to: doneAt + AFTERMATH_MS });
    const before = await traffic.report({ from: triggeredAt - 1_000, to: triggeredAt - APART_MS });
    if (after.gap.open) throw new Error('the writers had not come back when the run ended');
    await assertPrimary(pair);
    const lost = await lostKeys(whole.acked, pair.replica.address);
    return {
      writeGapMs: after.gap.gapMs,
      slowestWriterGapMs: after.slowestWriterGapMs,
      noiseMs: before.gap.gapMs,
      ackedWrites: whole.ackedWrites,
      lostWrites: lost.length,
      errors: whole.errors,
    };
  } finally {
    await traffic.close();
  }
}

async function assertPrimary(pair: RedisPair): Promise<void> {
  const admin = await pair.replica.admin();
  const [role] = await admin.role();
  if (role !== 'master') throw new Error(`the switch was said to be done, but its target says role:${role}`);
}
