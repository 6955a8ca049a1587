/** Write downtime after `docker kill` of the primary. It runs beside the engine of test/e2e/docker/main.ts. */
import { setTimeout as delay } from 'node:timers/promises';
import { cliOn } from '../e2e/docker/guide.ts';
import {
  addressOf,
  containerOf,
  freshClone,
  nodes,
  proxy,
  removeAll,
  settled,
  sh,
} from '../e2e/docker/trial.ts';
import { Writer } from '../e2e/docker/writer.ts';
import { until } from '../support/redis/until.ts';
import { type Contest, counted, own } from './contest.ts';
import { percentiles } from './percentile.ts';

const sentinelDownAfterMs = 1_000;

async function withUnderstudy(): Promise<Writer> {
  await sh('docker compose up -d');
  await settled();
  return new Writer(proxy);
}

/** The same two servers, with three Sentinels in place of the controller and the proxy. */
async function withSentinels(): Promise<Writer> {
  await sh(`docker compose up -d ${nodes.join(' ')}`);
  const { password } = proxy;
  const redis = (node: string, command: string) => cliOn(containerOf(node), command);
  const primary = await addressOf('understudy-redis-a-1');
  await redis('redis-b', `config set masterauth ${password}`);
  await redis('redis-b', `replicaof ${primary} 6379`);
  await until('replication', async () => (await redis('redis-b', 'role')).includes('connected'));
  const config = `sentinel monitor bench ${primary} 6379 2
sentinel auth-pass bench ${password}
sentinel down-after-milliseconds bench ${sentinelDownAfterMs}`;
  const names = ['sentinel-1', 'sentinel-2', 'sentinel-3'];
  const start = `sh -c 'echo "${config}" >sentinel.conf; exec redis-server sentinel.conf --sentinel'`;
  for (const name of names)
    await sh(`docker run -d --name ${name} --network understudy_default redis:8-alpine ${start}`);
  const infoOf = (name: string) => sh(`docker exec ${name} redis-cli -p 26379 info sentinel`);
  for (const name of names)
    await until(name, async () => (await infoOf(name)).includes('slaves=1,sentinels=3'));
  const sentinels = (await Promise.all(names.map(addressOf))).map((host) => ({ host, port: 26379 }));
  return new Writer({ sentinels, name: 'bench', password });
}

async function downtimeMs(start: () => Promise<Writer>): Promise<number> {
  const writer = await start();
  try {
    await writer.progress();
    // Spread the kills over the second in which both contenders probe.
    await delay(2_000 + Math.random() * 1_000);
    writer.longestGapMs = 0;
    await sh('docker kill understudy-redis-a-1');
    await writer.progress();
    return writer.longestGapMs;
  } finally {
    await writer.stop();
  }
}

export async function benchDocker(runs: number, contest: Contest) {
  freshClone();
  const starts = Object.entries({ [own]: withUnderstudy, sentinel: withSentinels });
  const measures = starts.map((): number[] => []);
  for (let run = 1; run <= runs; run += 1)
    for (const [at, [name, start]] of starts.entries()) {
      const ms = await contest.attempt(name, () => downtimeMs(start));
      await removeAll();
      if (ms === undefined) continue;
      measures[at]?.push(ms);
      contest.progress(`${name}, run ${run}: ${Math.round(ms)} ms`);
    }
  const figuresOf = (at: number) =>
    counted(runs, measures[at] ?? [], (all) => ({ writeDowntimeMs: percentiles(all) }));
  const contenders = Object.fromEntries(starts.map(([name], at) => [name, figuresOf(at)]));
  return { bench: 'docker', runs, sentinelDownAfterMs, contenders };
}
