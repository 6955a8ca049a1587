import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { monotonicMs } from '../../../controller/commands/demo/traffic/monotonic.ts';
import { putRedisOnPath } from '../../support/redis/redis-binary.ts';
import type { RedisServer } from '../../support/redis/redis-server.ts';
import { isReady, RedisStage } from '../../support/redis/redis-stage.ts';
import { peakMb } from '../process-cost.ts';
import { RolePoller } from '../role-poller.ts';

interface Row {
  readonly megabytes: number;
  /** The controller's peak resident memory before the first snapshot, and after all runs. */
  readonly peakMb: { readonly before: number; readonly after: number };
  readonly comparisonSeconds: number[];
  /** From SIGKILL to the replica's first answer as a primary. */
  readonly failoverMs: { readonly comparing: number[]; readonly idle: number[] };
}

const patiently = { timeoutMs: 600_000, everyMs: 50 };
const fillMegabyte = `for i = 1, 1000 do
  redis.call('set', ARGV[1] .. ':' .. i, string.rep(redis.sha1hex(ARGV[1] .. ':' .. i), 25))
end`;

/** Preserving and comparing at each size, and failovers with and without a running comparison, in turn. */
export async function benchSnapshot(
  { megabytes, runs }: { readonly megabytes: readonly number[]; readonly runs: number },
  report: (line: string) => void,
): Promise<{ rows: Row[] }> {
  putRedisOnPath();
  const rows: Row[] = [];
  for (const size of megabytes) {
    // Without hosts, the snapshot passes through the controller too.
    const stage = new RedisStage({ server: { config: ['rdbcompression no'] } });
    try {
      rows.push(await measure(stage, size, runs, report));
    } finally {
      await stage.stop();
    }
  }
  return { rows };
}

async function measure(
  stage: RedisStage,
  megabytes: number,
  runs: number,
  report: (line: string) => void,
): Promise<Row> {
  await stage.startServers({ inSync: true });
  const { a, b } = stage;
  await a.withClient(async (client) => {
    for (let done = 0; done < megabytes; done += 1) await client.eval(fillMegabyte, 0, done);
  });
  stage.writeGroup({
    failover: { cooldownSeconds: 0, stoppedGraceSeconds: 0 },
    redis: {
      auth: { passwordFrom: { file: stage.passwordFile } },
      config: { 'repl-diskless-sync-delay': '0' },
    },
  });
  const { pid } = stage.startController();
  await untilSettled(stage, b);
  const before = peakMb(pid);
  const comparisonSeconds: number[] = [];
  const failoverMs = { comparing: [] as number[], idle: [] as number[] };
  for (let run = 1; run <= runs; run += 1) {
    report(`${megabytes} MB, run ${run} of ${runs}`);
    const poller = await diverge(stage, run);
    failoverMs.comparing.push(await failOver(a, poller));
    assert.ok(
      (await stage.status()).preserved?.some(({ comparison }) => !comparison),
      'the comparison had ended',
    );
    await startEmpty(stage, a);
    await untilDumps(stage, b);
    const began = performance.now();
    await untilSettled(stage, a);
    comparisonSeconds.push(Math.round((performance.now() - began) / 100) / 10);
    failoverMs.idle.push(await failOver(b, await RolePoller.start(a)));
    report(JSON.stringify({ peakMb: peakMb(pid), comparisonSeconds, failoverMs }));
    if (run === runs) break;
    await startEmpty(stage, b);
    await untilSettled(stage, b);
  }
  return { megabytes, peakMb: { before, after: peakMb(pid) }, comparisonSeconds, failoverMs };
}

/** Gives b a write of its own. Returns a poller of its role once its snapshot is being compared. */
async function diverge(stage: RedisStage, run: number): Promise<RolePoller> {
  const { a, b } = stage;
  await b.withClient((client) => client.pipeline().replicaof('NO', 'ONE').set(`own:${run}`, '1').exec());
  await stage.until(
    'b to be demoted',
    async () => (await b.info('role').catch(() => '')) === 'slave',
    patiently,
  );
  const poller = await RolePoller.start(b);
  await untilDumps(stage, a);
  return poller;
}

/** The file of its last resync would bring old data back. */
async function startEmpty(stage: RedisStage, server: RedisServer): Promise<void> {
  await rm(join(stage.folder, `redis-${server.name}`, 'dump.rdb'), { force: true });
  await server.start();
}

async function untilDumps(stage: RedisStage, primary: RedisServer): Promise<void> {
  const stats = async () =>
    /cmdstat_dump:calls=\d+/.exec(String(await primary.call('INFO', 'commandstats')))?.[0];
  const before = await stats();
  await stage.until('a comparison', async () => (await stats()) !== before, patiently);
}

async function failOver(primary: RedisServer, poller: RolePoller): Promise<number> {
  try {
    const killedAt = monotonicMs();
    await primary.kill('SIGKILL');
    return Math.round((await poller.promotedAt) - killedAt);
  } finally {
    await poller.close();
  }
}

async function untilSettled(stage: RedisStage, replica: RedisServer): Promise<void> {
  await stage.until(
    'the group to settle',
    async (status) =>
      isReady(status) &&
      status.currentPrimary !== replica.name &&
      (status.preserved ?? []).every(({ comparison }) => comparison !== undefined) &&
      (await replica.info('master_link_status')) === 'up',
    patiently,
  );
}
