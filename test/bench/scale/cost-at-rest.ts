import { setTimeout as delay } from 'node:timers/promises';
import { percentile } from '../percentile.ts';
import { cpuSeconds, residentMb } from '../process-cost.ts';

/** What the controller costs while nothing happens, beside a Sentinel that watches the same nodes. */
export interface CostAtRest {
  /** Of one core. */
  readonly cpuPercent: number;
  readonly sentinelCpuPercent: number;
  /** The first divided by the second. */
  readonly timesSentinel: number;
  /** The memory of all controllers. */
  readonly rssMb: number;
}

interface Processes {
  readonly controllers: readonly number[];
  readonly sentinel: number;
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
  progress: (line: string) => void,
): Promise<CostAtRest> {
  const rounds: CostAtRest[] = [];
  for (let left = seconds; left > 0; left -= roundSeconds) {
    const round = await oneRound(processes, Math.min(left, roundSeconds));
    const { cpuPercent, sentinelCpuPercent, timesSentinel } = round;
    progress(
      `at rest: ${cpuPercent} % of a core, Sentinel ${sentinelCpuPercent} %: ${timesSentinel} times as much`,
    );
    rounds.push(round);
  }
  const middle = percentile(
    rounds.map(({ timesSentinel }) => timesSentinel),
    50,
  );
  const round = rounds.find(({ timesSentinel }) => timesSentinel === middle);
  if (round === undefined) throw new Error('no rounds');
  return { ...round, rssMb: Math.max(...rounds.map(({ rssMb }) => rssMb)) };
}

async function oneRound({ controllers, sentinel }: Processes, seconds: number): Promise<CostAtRest> {
  const total = (of: (pid: number) => number): number => controllers.reduce((sum, pid) => sum + of(pid), 0);
  const begun = performance.now();
  const before = { controller: total(cpuSeconds), sentinel: cpuSeconds(sentinel) };
  let rssMb = 0;
  for (let second = 0; second < seconds; second += 1) {
    await delay(1_000);
    rssMb = Math.max(rssMb, total(residentMb));
  }
  const cpu = total(cpuSeconds) - before.controller;
  const sentinelCpu = cpuSeconds(sentinel) - before.sentinel;
  const percent = 100_000 / (performance.now() - begun);
  return {
    cpuPercent: rounded(cpu * percent),
    sentinelCpuPercent: rounded(sentinelCpu * percent),
    timesSentinel: rounded(cpu / sentinelCpu),
    rssMb: rounded(rssMb),
  };
}

const rounded = (value: number): number => Math.round(value * 100) / 100;
