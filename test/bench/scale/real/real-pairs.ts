import { setTimeout as delay } from 'node:timers/promises';
import { RedisServer } from '../../../support/redis/redis-server.ts';
import { type Percentiles, percentiles } from '../../percentile.ts';

/** `machine` also freezes the standbys of another third, as the loss of one machine in three would. */
export const faults = ['freeze', 'crash', 'machine'] as const;
export type Fault = (typeof faults)[number];

export interface Pair {
  readonly a: RedisServer;
  readonly b: RedisServer;
}

export interface Promotions {
  readonly failed: number;
  readonly promoted: number;
  /** From the fault. Absent unless all were promoted. */
  readonly promotionMs?: Percentiles;
}

const patienceMs = 60_000;
const startsAtOnce = 10;

/** Pairs of real servers, each with a password of its own. `a` is the first primary. */
export class RealPairs {
  readonly pairs: Pair[] = [];
  readonly #servers: RedisServer[] = [];

  async start(count: number): Promise<void> {
    for (let left = count; left > 0; left -= startsAtOnce)
      await Promise.all(Array.from({ length: Math.min(left, startsAtOnce) }, () => this.#add()));
    for (const { b } of this.pairs) await b.untilLinked();
  }

  /** Fails the primaries of one third at once. The standbys' logs show the promotions, so polling costs them nothing. */
  async fail(third: 0 | 1, fault: Fault): Promise<Promotions> {
    const part = (which: number): Pair[] => this.pairs.filter((_, at) => at % 3 === which);
    const waiting = new Set(part(third).map(({ b }) => b));
    const failed = waiting.size;
    for (const standby of waiting) standby.log = '';
    const begun = performance.now();
    for (const { a } of part(third)) void a.kill(fault === 'crash' ? 'SIGKILL' : 'SIGSTOP');
    if (fault === 'machine') for (const { b } of part(2)) void b.kill('SIGSTOP');
    const times: number[] = [];
    while (waiting.size > 0 && performance.now() - begun < patienceMs) {
      await delay(20);
      for (const standby of waiting) {
        if (!standby.log.includes('MASTER MODE enabled')) continue;
        waiting.delete(standby);
        times.push(performance.now() - begun);
      }
    }
    return { failed, promoted: times.length, ...(waiting.size === 0 && { promotionMs: percentiles(times) }) };
  }

  async heal(): Promise<void> {
    for (const server of this.#servers)
      await (server.pid === undefined ? server.start() : server.kill('SIGCONT'));
  }

  async stop(): Promise<void> {
    await Promise.all(this.#servers.splice(0).map((server) => server.stop()));
  }

  async #add(): Promise<void> {
    const options = { save: '900 1', config: ['repl-diskless-sync-delay 0'] };
    const a = await RedisServer.start(options);
    this.#servers.push(a);
    await a.fill(100, { replicas: 0 });
    const b = await RedisServer.start({ ...options, password: a.password, replicaOf: a.endpoint });
    this.#servers.push(b);
    this.pairs.push({ a, b });
  }
}
