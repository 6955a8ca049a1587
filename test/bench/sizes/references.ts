/** What Redis alone needs for the same data, in seconds. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { RedisServer } from '../../support/redis/redis-server.ts';
import type { RedisStage } from '../../support/redis/redis-stage.ts';
import { until } from '../../support/redis/until.ts';
import { hundredths } from '../percentile.ts';

export const patiently = { timeoutMs: 900_000, everyMs: 50 };

export async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const began = performance.now();
  await work();
  return hundredths((performance.now() - began) / 1000);
}

/** The standby replaces its own copy of the data, as a previous primary does. No controller may run. */
export async function plainResync({ a, b }: RedisStage): Promise<number> {
  await b.call('REPLICAOF', 'NO', 'ONE');
  return secondsOf(async () => {
    await b.call('REPLICAOF', a.host, a.port);
    const isOnline = async () => /state=online,offset=[1-9]/.test((await a.info('slave0')) ?? '');
    await until('the resync', isOnline, patiently);
  });
}

/** `redis-cli --rdb`, and then a new server that loads this file. */
export async function copyAndLoad(source: RedisServer): Promise<{ rdbSeconds: number; loadSeconds: number }> {
  const server = await RedisServer.prepare();
  try {
    const args = ['-p', String(source.port), '--rdb', join(server.directory, 'dump.rdb')];
    const env = { ...process.env, REDISCLI_AUTH: source.password };
    const rdbSeconds = await secondsOf(() => promisify(execFile)('redis-cli', args, { env }));
    server.spawn();
    const loaded = async () => /DB loaded from disk: ([\d.]+)/.exec(server.log)?.[1];
    return { rdbSeconds, loadSeconds: Number(await until('the load', loaded, patiently)) };
  } finally {
    await server.stop();
  }
}
