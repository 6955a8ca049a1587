import assert from 'node:assert/strict';
import { globSync, readFileSync, readlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Lab } from '../../e2e/lab/lab.ts';
import { units } from '../../e2e/scenarios/group-document.ts';
import { hundredths } from '../percentile.ts';
import { cpuSeconds } from '../process-cost.ts';

/** The parts of a breakdown, each with a glob of its control groups. */
export type Parts = Readonly<Record<string, string>>;

export interface CpuCost {
  /** The whole machine, without Redis and the programs. */
  readonly cpuMsPerSecond: number;
  /** Adds up to `cpuMsPerSecond`. */
  readonly breakdown: Readonly<Record<string, number>>;
  readonly excluded: { readonly redis: number; readonly programs: number };
}

export interface MemoryCost {
  /** The proportional set size of the whole machine, without Redis and the programs. */
  readonly memoryMb: number;
  readonly nodeProcesses: number;
  readonly nodeResidentMb: number;
}

interface Process {
  readonly pid: number;
  readonly isRedis: boolean;
  readonly isNode: boolean;
  readonly residentMb: number;
  readonly proportionalMb: number;
}

const programGroups = `system.slice/{${units.join(',')}}`;

export const sum = (values: readonly number[]): number => values.reduce((total, one) => total + one, 0);

/** Measures a lab host from outside. Its control groups also count the processes that have exited. */
export class MachineMeter {
  readonly #root: string;

  constructor(lab: Lab, machine: string) {
    // Its sibling holds systemd-nspawn, which a real machine does not have.
    this.#root = join(lab.controlGroup(machine), 'payload');
  }

  /** The result gives the cost since this call. */
  start(parts: Parts): () => CpuCost {
    const whole = rateOf(() => this.#cpuMs('.'));
    const programs = rateOf(() => this.#cpuMs(programGroups));
    // Pacemaker's agent gives Redis no control group of its own.
    const servers = this.#processes().filter(({ isRedis }) => isRedis);
    const redis = rateOf(() => sum(servers.map(({ pid }) => cpuSeconds(pid) * 1_000)));
    const rates = Object.entries(parts).map(
      ([name, glob]) => [name, rateOf(() => this.#cpuMs(glob))] as const,
    );
    return () => {
      const excluded = { redis: redis(), programs: programs() };
      const cpuMsPerSecond = hundredths(whole() - excluded.redis - excluded.programs);
      const named = Object.fromEntries(rates.map(([name, rate]) => [name, rate()]));
      const rest = hundredths(cpuMsPerSecond - sum(Object.values(named)));
      return { cpuMsPerSecond, breakdown: { ...named, rest }, excluded };
    };
  }

  memory(): MemoryCost {
    const programs = this.#pids(programGroups);
    const counted = this.#processes().filter(({ pid, isRedis }) => !isRedis && !programs.includes(pid));
    const node = counted.filter(({ isNode }) => isNode);
    return {
      memoryMb: Math.round(sum(counted.map(({ proportionalMb }) => proportionalMb))),
      nodeProcesses: node.length,
      nodeResidentMb: Math.round(sum(node.map(({ residentMb }) => residentMb))),
    };
  }

  #cpuMs(groups: string): number {
    return sum(
      this.#read(`${groups}/cpu.stat`).map((text) => Number(/usage_usec (\d+)/.exec(text)?.[1]) / 1_000),
    );
  }

  #pids(groups: string): number[] {
    return this.#read(`${groups}/cgroup.procs`).flatMap((text) => text.match(/\d+/g)?.map(Number) ?? []);
  }

  #processes(): Process[] {
    return this.#pids('**').flatMap((pid) => unlessGone(() => describe(pid)));
  }

  #read(glob: string): string[] {
    return globSync(join(this.#root, glob)).flatMap((file) => unlessGone(() => readFileSync(file, 'utf8')));
  }
}

/** The result gives the counter's growth per second since this call. */
function rateOf(counter: () => number): () => number {
  const [first, startMs] = [counter(), performance.now()];
  return () => {
    const growth = counter() - first;
    assert.ok(growth >= 0, 'a service stopped or restarted during the measurement');
    return hundredths((growth * 1_000) / (performance.now() - startMs));
  };
}

function describe(pid: number): Process {
  const rollup = readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8');
  const megabytes = (field: RegExp) => Number(field.exec(rollup)?.[1] ?? 0) / 1024;
  return {
    pid,
    isRedis: readFileSync(`/proc/${pid}/comm`, 'utf8') === 'redis-server\n',
    isNode: basename(readlinkSync(`/proc/${pid}/exe`)) === 'node',
    residentMb: megabytes(/^Rss: +(\d+)/m),
    proportionalMb: megabytes(/^Pss: +(\d+)/m),
  };
}

/** A process or control group may disappear between the listing and the read. */
function unlessGone<T>(read: () => T): T[] {
  try {
    return [read()];
  } catch (error) {
    if (['ENOENT', 'ESRCH', 'ENODEV'].includes((error as NodeJS.ErrnoException).code ?? '')) return [];
    throw error;
  }
}
