/** `backup`, `diff` and `restore --keys` for each shape of data, beside `redis-cli --rdb` and `redis-cli --pipe`. */
import { createReadStream } from 'node:fs';
import { open, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Redis } from 'ioredis';
import { byteCount } from '../../../controller/adapters/backup/chunks.ts';
import { gzipped } from '../../../controller/adapters/backup/gzip.ts';
import { usingTemporaryServer } from '../../../controller/adapters/backup/temporary-server.ts';
import { GroupStage } from '../../controller/commands/cli/group-stage.ts';
import { putRedisOnPath } from '../../support/redis/redis-binary.ts';
import { type Contest, own, ratioOf } from '../contest.ts';
import { hundredths } from '../percentile.ts';
import { type Cost, costOf } from './command-cost.ts';
import { type DataShape, dataShapes } from './data-shapes.ts';

const marks = { backupTimesRdb: 3, restoreTimesPipe: 2, peakMb: 768 };
const limitMs = 1_800_000;

export interface KeysOptions {
  readonly shape: readonly DataShape[];
  readonly megabytes: readonly number[];
  /** The checkout whose commands are measured. Absent: this one. */
  readonly checkout?: string;
}

/** The steps of the commands, each timed alone, in seconds. They show how near a command is to its floor. */
interface Steps {
  /** A command that only lists the backups. */
  readonly start: number | undefined;
  /** Compressing the plain RDB, and loading it into a temporary Redis. */
  readonly gzip: number;
  readonly load: number;
  /** A restore that selects no key: its start, and the check of the backup that precedes any write. */
  readonly check: number | undefined;
}

type Costs = Partial<
  Record<'backup' | 'rdb' | 'diff' | 'restore' | 'pipe' | 'replace' | 'pipeReplace', Cost | undefined>
> & { readonly steps: Steps };
type Ratios = Record<'backupTimesRdb' | 'restoreTimesPipe' | 'replaceTimesPipe', number | undefined>;
type Row = { readonly shape: DataShape; readonly megabytes: number } & Costs & Ratios;

export async function benchKeys(
  options: KeysOptions,
  contest: Contest,
): Promise<{ ok: boolean; rows: Row[] }> {
  putRedisOnPath();
  const rows: Row[] = [];
  for (const shape of options.shape)
    for (const megabytes of options.megabytes) {
      const stage = await GroupStage.start({ server: { config: ['repl-diskless-sync-delay 0'] } });
      const costs = await measure(stage, { ...options, shape, megabytes }, contest).finally(() =>
        stage.stop(),
      );
      rows.push({
        shape,
        megabytes,
        backupTimesRdb: ratioOf(costs.backup?.seconds, costs.rdb?.seconds),
        restoreTimesPipe: ratioOf(costs.restore?.seconds, costs.pipe?.seconds),
        replaceTimesPipe: ratioOf(costs.replace?.seconds, costs.pipeReplace?.seconds),
        ...costs,
      });
      contest.progress(JSON.stringify(rows.at(-1)));
    }
  // With little data, the start of the command takes most of its time.
  const largest = rows.filter(({ megabytes }) => megabytes === Math.max(...options.megabytes));
  return { ok: largest.every(meetsMarks), rows };
}

const meetsMarks = (row: Row): boolean =>
  (row.backupTimesRdb ?? 0) <= marks.backupTimesRdb &&
  Math.max(row.restoreTimesPipe ?? 0, row.replaceTimesPipe ?? 0) <= marks.restoreTimesPipe &&
  [row.diff, row.restore, row.replace].every((cost) => (cost?.peakMb ?? 0) <= marks.peakMb);

async function measure(
  stage: GroupStage,
  {
    shape,
    megabytes,
    checkout = join(import.meta.dirname, '../../..'),
  }: Pick<Row, 'shape' | 'megabytes'> & Pick<KeysOptions, 'checkout'>,
  contest: Contest,
): Promise<Costs> {
  const { primary, replica } = stage.pair;
  // A standby would only compete for the cores.
  await replica.kill();
  const admin = await primary.admin();
  for (let part = 0; part < megabytes; part += 1) await dataShapes[shape](admin, part);
  const keys = await admin.dbsize();
  const understudy = (expected: RegExp, ...args: string[]): Promise<Cost | undefined> => {
    const command = [join(checkout, 'deploy/understudy'), '--file', stage.file];
    return contest.attempt(
      own,
      () => costOf(primary, [...args, '--to', stage.folder], { command, expected }),
      limitMs,
    );
  };
  const redisCli = (
    expected: RegExp,
    args: string[],
    input: number | 'ignore' = 'ignore',
  ): Promise<Cost | undefined> => {
    const command = ['redis-cli', '-p', String(primary.port)];
    const env = { REDISCLI_AUTH: primary.password };
    const run = () =>
      costOf(primary, args, { command, env, expected, spawn: { stdio: [input, 'pipe', 'pipe'] } });
    return contest.attempt('redis-cli', run, limitMs);
  };
  const commands = join(stage.folder, 'commands');
  // A single huge key is written in parts so as not to stall the primary, which one RESTORE cannot be compared with.
  const pipe = async (): Promise<Cost | undefined> => {
    if (keys === 1) return undefined;
    await using file = await open(commands);
    return await redisCli(/errors: 0/, ['--pipe'], file.fd);
  };
  const restore = (...args: string[]) =>
    understudy(new RegExp(`${keys} keys? \\w+ copied`), 'restore', 'latest', '--keys', '*', ...args);
  if (keys > 1) await writeFile(commands, restoreCommands(admin));
  const plainFile = join(stage.folder, 'plain.rdb');
  const plain = {
    memoryBytes: Number(await primary.info('used_memory')),
    open: () => createReadStream(plainFile, { highWaterMark: 262_144 }),
  };
  // The first command fills the compile cache.
  await understudy(/no backup yet/, 'backups');
  const costs: Costs = {
    rdb: await redisCli(/success/, ['--rdb', plainFile]),
    backup: await understudy(/It was loaded again/, 'backup', '--from', 'a'),
    steps: {
      start: (await understudy(/loaded again/, 'backups'))?.seconds,
      gzip: await secondsOf(() => byteCount(gzipped(plain.open()))),
      load: await secondsOf(() => usingTemporaryServer(plain, (redis) => redis.ping())),
      check: (await understudy(/no-such-key/, 'restore', 'latest', '--keys', 'no-such-key'))?.seconds,
    },
    diff: await understudy(/with the same value|did not compare/, 'diff', 'latest'),
    pipeReplace: await pipe(),
    replace: await restore('--replace'),
  };
  await admin.flushall();
  costs.pipe = await pipe();
  await admin.flushall();
  admin.disconnect();
  return { ...costs, restore: await restore() };
}

async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const began = performance.now();
  await work();
  return hundredths((performance.now() - began) / 1000);
}

const scanAsCommands = String.raw`
  local found, commands = redis.call('scan', ARGV[1], 'count', 2000), {}
  local function bulk(text) return '$' .. #text .. '\r\n' .. text .. '\r\n' end
  for at, key in ipairs(found[2]) do
    commands[at] = '*5\r\n' .. bulk('RESTORE') .. bulk(key) .. bulk('0') .. bulk(redis.call('dump', key)) .. bulk('REPLACE')
  end
  return {found[1], table.concat(commands)}`;

async function* restoreCommands(redis: Redis): AsyncGenerator<Buffer> {
  let cursor = '0';
  do {
    const [next, commands] = (await redis.callBuffer('EVAL', scanAsCommands, 0, cursor)) as [Buffer, Buffer];
    cursor = String(next);
    yield commands;
  } while (cursor !== '0');
}
