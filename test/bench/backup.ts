import { execFileSync } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import type { Backup } from '../../controller/adapters/backup/manifest.ts';
import { GroupStage } from '../controller/commands/cli/group-stage.ts';
import { fill } from '../e2e/maintenance/keys.ts';
import { runCommand } from '../support/controller/controller-process.ts';
import { putRedisOnPath } from '../support/redis/redis-binary.ts';
import type { RedisServer } from '../support/redis/redis-server.ts';
import { type Percentiles, percentile, percentiles } from './percentile.ts';

const keyBytes = 5_000;
const restMs = 4;
/** More than this between with and without: the backup disturbs. */
const mark = 1.2;

interface Latency extends Percentiles {
  readonly writes: number;
}

export interface BackupBench {
  readonly bench: 'backup';
  readonly ok: boolean;
  readonly gigabytes: number;
  readonly backupSeconds: number;
  /** Milliseconds that a write at the primary took. */
  readonly without: Latency;
  readonly during: Latency;
  readonly ratioOfP99: number;
}

/** The primary and its client have a core of their own, as on a machine of their own; the standby and the backup the others. */
const apart = (pid: number | undefined, cores: string): void =>
  void execFileSync('taskset', ['-a', '-c', '-p', cores, String(pid)], { stdio: 'ignore' });

/** How long writes at the primary take while the whole data is backed up from its standby, and before and after that. */
export async function benchBackup(gigabytes: number, report: (line: string) => void): Promise<BackupBench> {
  putRedisOnPath();
  const stage = await GroupStage.start();
  try {
    const { primary, replica } = stage.pair;
    report(`writing ${gigabytes} GB`);
    await fill(primary, Math.round((gigabytes * 1e9) / keyBytes), keyBytes);
    await stage.runController();
    apart(primary.pid, '0');
    apart(process.pid, '0');
    apart(replica.pid, '1');
    apart(stage.controllerPid, '1');
    const measure = meter(primary);
    const seconds = 15;
    report(`${seconds} s without a backup`);
    const before = await measure(() => delay(seconds * 1_000));
    report('a backup');
    let backupSeconds = 0;
    const during = await measure(async () => {
      const began = performance.now();
      const { keys, problem } = await backUp(stage);
      if (problem !== undefined) throw new Error(`the backup is no good one: ${problem} (${keys} keys)`);
      backupSeconds = Math.round((performance.now() - began) / 100) / 10;
    });
    report(`${seconds} s without a backup`);
    const after = await measure(() => delay(seconds * 1_000));
    const without = [...before, ...after];
    const ratioOfP99 = Math.round((percentile(during, 99) / percentile(without, 99)) * 100) / 100;
    return {
      bench: 'backup',
      ok: ratioOfP99 <= mark,
      gigabytes,
      backupSeconds,
      without: { writes: without.length, ...percentiles(without) },
      during: { writes: during.length, ...percentiles(during) },
      ratioOfP99,
    };
  } finally {
    await stage.stop();
  }
}

/** Writes one key after the other while `work` is done, and says how long each took (ms). */
const meter =
  (server: RedisServer) =>
  async (work: () => Promise<unknown>): Promise<number[]> => {
    const client = await server.admin();
    const took: number[] = [];
    let isOver = false;
    const done = work().finally(() => {
      isOver = true;
    });
    while (!isOver) {
      const began = performance.now();
      await client.set(`metered:${took.length % 1_000}`, 'x'.repeat(100));
      took.push(performance.now() - began);
      await delay(restMs);
    }
    client.disconnect();
    await done;
    return took;
  };

async function backUp(stage: GroupStage): Promise<Backup> {
  const args = ['--file', stage.file, 'backup', '--to', `${stage.folder}/backups`, '--json'];
  const { out } = await runCommand(args, { wrap: (argv) => ['taskset', '-c', '1', ...argv] });
  return (JSON.parse(out) as { backup: Backup }).backup;
}
