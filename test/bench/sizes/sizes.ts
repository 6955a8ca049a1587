import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { isGood } from '../../../controller/adapters/backup/manifest.ts';
import { monotonicMs } from '../../../controller/commands/demo/traffic/monotonic.ts';
import { Traffic } from '../../../controller/commands/demo/traffic/traffic.ts';
import { conditionOf } from '../../../reconcilers/facts/condition-of.ts';
import { putRedisOnPath } from '../../support/redis/redis-binary.ts';
import type { RedisServer } from '../../support/redis/redis-server.ts';
import { RedisStage } from '../../support/redis/redis-stage.ts';
import { type Contest, own, ratioOf } from '../contest.ts';
import { hundredths } from '../percentile.ts';
import { peakMb } from '../process-cost.ts';
import { type DataSet, writeDataSet } from './data-set.ts';
import { copyAndLoad, patiently, plainResync, secondsOf } from './references.ts';

/** Absent after a failure, or if it was not asked for. */
type Figure = number | undefined;
type Ratios = Record<'protectedTimesResync' | 'restoreTimesLoad' | 'backupTimesRdb', Figure>;
type Work = 'protected' | 'resync' | 'restore' | 'load' | 'backup' | 'rdb';

interface Row extends DataSet, Ratios, Record<`${Work}Seconds`, Figure> {
  readonly controllerPeakMb: Figure;
}

export const measures = ['backup', 'restore', 'crash'] as const;
export type Measure = (typeof measures)[number];

interface Options {
  readonly megabytes: readonly number[];
  readonly shape: readonly DataSet['shape'][];
  /** Absent: all. */
  readonly only?: readonly Measure[];
}

export const unit = 'redis-server.service';

/** Small keys are measured at the largest size only. The ratios are those of that size, for the shape that does worse. */
export async function benchSizes(
  options: Options,
  contest: Contest,
): Promise<Ratios & { bench: 'sizes'; rows: Row[] }> {
  putRedisOnPath();
  const largest = Math.max(...options.megabytes);
  const rows: Row[] = [];
  for (const shape of options.shape)
    for (const megabytes of shape === 'values' ? options.megabytes : [largest]) {
      const stage = new RedisStage({ redisUnit: { name: unit, settings: [] } });
      rows.push(await measure(stage, { shape, megabytes }, options, contest).finally(() => stage.stop()));
      contest.progress(JSON.stringify(rows.at(-1)));
    }
  const worst = (ratio: keyof Ratios): Figure => {
    const figures = rows.filter(({ megabytes }) => megabytes === largest).map((row) => row[ratio]);
    return figures.every((figure) => figure !== undefined) ? Math.max(...figures) : undefined;
  };
  return {
    bench: 'sizes',
    protectedTimesResync: worst('protectedTimesResync'),
    restoreTimesLoad: worst('restoreTimesLoad'),
    backupTimesRdb: worst('backupTimesRdb'),
    rows,
  };
}

async function measure(
  stage: RedisStage,
  data: DataSet,
  { only = measures }: Options,
  contest: Contest,
): Promise<Row> {
  const report = (line: string): void => contest.progress(`${data.megabytes} MB of ${data.shape}: ${line}`);
  const step = <T>(contender: string, what: string, work: () => Promise<T>): Promise<T | undefined> => {
    report(what);
    return contest.attempt(contender, work, 2 * patiently.timeoutMs);
  };
  await stage.startServers({ inSync: true });
  const { a, b } = stage;
  report('writing the data');
  await writeDataSet(a, data);
  await a.fill(1);
  const writer = { writers: 1, restMs: 2, client: { backoffMs: [25] } };
  const traffic = await Traffic.start({ ...writer, endpoints: [a, b], password: a.password });
  try {
    const wants = (...some: Measure[]): boolean => some.some((one) => only.includes(one));
    const resyncSeconds = wants('crash')
      ? await step('redis', 'a resync by Redis alone', () => plainResync(stage))
      : undefined;
    const copied = wants('backup', 'restore')
      ? await step('redis', 'a copy by Redis alone', () => copyAndLoad(b))
      : undefined;
    const { rdbSeconds, loadSeconds } = copied ?? {};
    const pid = await step(own, 'the controller starts', () => manage(stage));
    const managed = async (isDue: boolean, what: string, work: () => Promise<number>): Promise<Figure> =>
      isDue && pid !== undefined ? step(own, what, work) : undefined;
    const backupSeconds = await managed(wants('backup', 'restore'), 'a backup', () =>
      secondsOf(() => backUp(stage)),
    );
    const restoreSeconds = await managed(wants('restore'), 'a restore', () => restore(stage, traffic));
    // A restore makes b the primary. After one that failed, the primary is unknown.
    const isRestored = restoreSeconds !== undefined;
    const protectedSeconds = await managed(
      wants('crash') && isRestored === wants('restore'),
      'a crash',
      () => (isRestored ? crash(stage, b, a) : crash(stage, a, b)),
    );
    return {
      ...data,
      ...{ protectedSeconds, resyncSeconds, restoreSeconds, loadSeconds, backupSeconds, rdbSeconds },
      protectedTimesResync: ratioOf(protectedSeconds, resyncSeconds),
      restoreTimesLoad: ratioOf(restoreSeconds, loadSeconds),
      backupTimesRdb: ratioOf(backupSeconds, rdbSeconds),
      controllerPeakMb: pid && (await contest.attempt(own, async () => peakMb(pid))),
    };
  } finally {
    await traffic.close();
  }
}

/** Returns the controller's pid. */
async function manage(stage: RedisStage): Promise<number> {
  stage.writeGroup({
    redis: { unit, auth: { passwordFrom: { file: stage.passwordFile } } },
    failover: { cooldownSeconds: 0, leaseSeconds: 0 },
    backup: { to: { directory: join(stage.folder, 'backups') } },
  });
  const { pid } = stage.startController();
  await untilProtected(stage, 'a');
  return pid;
}

async function backUp(stage: RedisStage): Promise<void> {
  const { out } = await stage.command('backup', '--json');
  const { backup } = JSON.parse(out);
  assert.ok(isGood(backup) && backup.notLoaded === undefined, out);
}

/** Returns the writer's longest gap. */
async function restore(stage: RedisStage, traffic: Traffic): Promise<number> {
  const from = monotonicMs();
  const { code, out } = await stage.command('restore', 'latest', '--yes', '--json');
  assert.equal(code, 0, out);
  await untilProtected(stage, 'b');
  await delay(1_000);
  const { gap } = await traffic.report({ from });
  assert.ok(!gap.open, 'the writer is not back');
  return hundredths(gap.gapMs / 1000);
}

/** The primary has a snapshot on disk, and more writes since than a backlog holds. */
export async function crash(
  stage: RedisStage,
  primary: RedisServer,
  standby: RedisServer,
  beforeKill?: () => void,
): Promise<number> {
  await primary.call('BGSAVE');
  const isSaved = async () => (await primary.info('rdb_bgsave_in_progress')) === '0';
  await stage.until('the snapshot', isSaved, patiently);
  await writeDataSet(primary, { shape: 'values', megabytes: 3 });
  await primary.fill(1);
  await delay(2_000);
  beforeKill?.();
  process.kill(Number(await primary.info('process_id')), 'SIGKILL');
  return secondsOf(() => untilProtected(stage, standby.name));
}

export async function untilProtected(stage: RedisStage, primary: string): Promise<void> {
  await stage.untilStatus(
    `a standby that can take over from ${primary}`,
    (status) =>
      status.currentPrimary === primary &&
      status.transition === undefined &&
      conditionOf(status, 'ReplicaInSync')?.status === 'True',
    patiently,
  );
}
