import { setTimeout as delay } from 'node:timers/promises';
import { type Contest, ratioOf } from '../contest.ts';
import { percentile } from '../percentile.ts';
import { cpuSeconds, residentMb } from '../process-cost.ts';

/** What the controller costs while nothing happens, beside a Sentinel that monitors the same nodes. */
export interface CostAtRest {
  /** Of one core. */
  readonly cpuPercent: number;
  /** Absent if the Sentinel has failed. */
  readonly sentinelCpuPercent: number | undefined;
  /** The first divided by the second. */
  readonly timesSentinel: number | undefined;
  /** The memory of all controllers. */
  readonly rssMb: number;
  readonly sentinelRssMb?: number | undefined;
}

interface Processes {
  readonly controllers: readonly number[];
  readonly sentinel: number | undefined;
}

/** Sentinel asks all nodes for INFO at once, this often (sentinel.c, sentinel_info_period): each round holds one burst. */
const roundSeconds = 10;

/**
 * Rounds in which both are measured in the same seconds, so that a busy machine slows both alike. Reports the round
 * whose ratio is in the middle, and the most memory of all rounds.
 */
export async function costAtRest(
  processes: Processes,
  seconds: number,
  contest: Contest,
): Promise<CostAtRest> {
  const rounds: CostAtRest[] = [];
  for (let left = seconds; left > 0; left -= roundSeconds) {
    const round = await oneRound(processes, Math.min(left, roundSeconds), contest);
    const { cpuPercent, sentinelCpuPercent, timesSentinel } = round;
    const beside =
      timesSentinel === undefined ? '' : `, Sentinel ${sentinelCpuPercent} %: ${timesSentinel} times as much`;
    contest.progress(`at rest: ${cpuPercent} % of a core${beside}`);
    rounds.push(round);
  }
  const ratios = rounds.flatMap(({ timesSentinel }) => timesSentinel ?? []);
  const middle = ratios.length > 0 ? percentile(ratios, 50) : undefined;
  const round = rounds.find(({ timesSentinel }) => timesSentinel === middle);
  if (round === undefined) throw new Error('no rounds');
  return { ...round, rssMb: Math.max(...rounds.map(({ rssMb }) => rssMb)) };
}

async function oneRound(
  { controllers, sentinel }: Processes,
  seconds: number,
  contest: Contest,
): Promise<CostAtRest> {
  const sentinelSeconds = async () =>
    sentinel && contest.attempt('sentinel', async () => cpuSeconds(sentinel));
  const total = (of: (pid: number) => number): number => controllers.reduce((sum, pid) => sum + of(pid), 0);
  const begun = performance.now();
  const before = { controller: total(cpuSeconds), sentinel: await sentinelSeconds() };
  let rssMb = 0;
  for (let second = 0; second < seconds; second += 1) {
    await delay(1_000);
    rssMb = Math.max(rssMb, total(residentMb));
  }
  const cpu = total(cpuSeconds) - before.controller;
  const after = await sentinelSeconds();
  const sentinelCpu =
    after === undefined || before.sentinel === undefined ? undefined : after - before.sentinel;
  const percent = 100_000 / (performance.now() - begun);
  return {
    cpuPercent: rounded(cpu * percent),
    sentinelCpuPercent: sentinelCpu && rounded(sentinelCpu * percent),
    timesSentinel: ratioOf(cpu, sentinelCpu),
    rssMb: rounded(rssMb),
    sentinelRssMb: sentinel && sentinelCpu && rounded(residentMb(sentinel)),
  };
}

const rounded = (value: number): number => Math.round(value * 100) / 100;
