import assert from 'node:assert/strict';
import { join } from 'node:path';
import { GroupStage } from '../../controller/commands/cli/group-stage.ts';
import { runCommand } from '../../support/controller/controller-process.ts';
import { putRedisOnPath } from '../../support/redis/redis-binary.ts';
import { type Contest, own } from '../contest.ts';

/** The speed-up over c86ff7c that a million keys should show. */
const mark = 5;
const limitMs = 1_800_000;

interface Cost {
  readonly seconds: number;
  readonly cpuSeconds: number;
  readonly peakMb: number;
}

interface Row {
  readonly own: Cost | undefined;
  readonly reference?: Cost | undefined;
  readonly cpuRatio?: number | undefined;
}

const reportUsage =
  'data:text/javascript,process.on("exit",()=>console.error(JSON.stringify(process.resourceUsage())))';
const rounded = (value: number): number => Math.round(value * 10) / 10;

/** `diff` and `restore --keys`, in turn with the reference, if any. CPU and memory are those of the command's own process. */
export async function benchKeys(
  { keys, reference }: { readonly keys: number; readonly reference?: string },
  contest: Contest,
): Promise<{ ok: boolean; keys: number; diff: Row; restore: Row }> {
  putRedisOnPath();
  const stage = await GroupStage.start();
  const run = async (checkout: string, args: readonly string[], expected: string): Promise<Cost> => {
    contest.progress(`${args[0]} in ${checkout}`);
    const command = [process.execPath, '--import', reportUsage, join(checkout, 'controller/main.ts')];
    const began = performance.now();
    const { out, err } = await runCommand(['--file', stage.file, ...args, '--to', stage.folder, '--json'], {
      command,
    });
    assert.ok(out.includes(`"${expected}":${keys}`), out + err);
    const usage = JSON.parse(err.trim().split('\n').at(-1) ?? '') as NodeJS.ResourceUsage;
    return {
      seconds: rounded((performance.now() - began) / 1e3),
      cpuSeconds: rounded((usage.userCPUTime + usage.systemCPUTime) / 1e6),
      peakMb: Math.round(usage.maxRSS / 1024),
    };
  };
  const here = join(import.meta.dirname, '../../..');
  const inTurn = async (measure: (checkout: string) => Promise<Cost>): Promise<Row> => {
    const ours = await contest.attempt(own, () => measure(here), limitMs);
    if (reference === undefined) return { own: ours };
    const theirs = await contest.attempt('reference', () => measure(reference), limitMs);
    return {
      own: ours,
      reference: theirs,
      cpuRatio: ours && theirs && rounded(theirs.cpuSeconds / ours.cpuSeconds),
    };
  };
  try {
    await stage.runController();
    await stage.endController();
    const admin = await stage.pair.primary.admin();
    const fill =
      "for i = ARGV[1], ARGV[2] do redis.call('set', 'order:' .. i, redis.sha1hex(i) .. redis.sha1hex(-i)) end";
    for (let done = 0; done < keys; done += 10_000)
      await admin.eval(fill, 0, done + 1, Math.min(keys, done + 10_000));
    await run(here, ['backup', '--from', 'a'], 'keys');
    const diff = await inTurn((checkout) => run(checkout, ['diff', 'latest'], 'compared'));
    const restore = await inTurn(async (checkout) => {
      await admin.flushall('ASYNC');
      return run(checkout, ['restore', 'latest', '--keys', '*'], 'restored');
    });
    const ok = [diff, restore].every(({ cpuRatio }) => cpuRatio === undefined || cpuRatio >= mark);
    return { ok, keys, diff, restore };
  } finally {
    await stage.stop();
  }
}
