import { setTimeout as sleep } from 'node:timers/promises';
import type { RedisServer } from '../../support/redis/redis-server.ts';

type Command = readonly [string, ...(string | number)[]];

interface Kind {
  /** The commands of write number `n`. */
  write(n: number): readonly Command[];
  /** A Lua condition that holds once write `n` is applied. `r` is redis.call. */
  readonly holds: string;
}

/** Most change a key that exists, so that the number of keys does not show a dropped write. */
const kinds: Readonly<Record<string, Kind>> = {
  string: { write: (n) => [['SETRANGE', 'string', n, 'x']], holds: "r('GETRANGE', 'string', n, n) == 'x'" },
  float: { write: (n) => [['INCRBYFLOAT', `float:${n}`, 1.5]], holds: "r('GET', 'float:' .. n) == '1.5'" },
  hash: { write: (n) => [['HSET', 'hash', n, 1]], holds: "r('HEXISTS', 'hash', n) == 1" },
  hashFloat: { write: (n) => [['HINCRBYFLOAT', 'floats', n, 1.5]], holds: "r('HGET', 'floats', n) == '1.5'" },
  fieldTtl: {
    write: (n) => [
      ['HSET', 'fields', n, 1],
      ['HEXPIRE', 'fields', 86_400, 'FIELDS', 1, n],
    ],
    holds: "r('HTTL', 'fields', 'FIELDS', 1, n)[1] > 0",
  },
  list: { write: (n) => [['RPUSH', 'list', n]], holds: "r('LPOS', 'list', n)" },
  set: { write: (n) => [['SADD', 'set', n]], holds: "r('SISMEMBER', 'set', n) == 1" },
  sortedSet: { write: (n) => [['ZINCRBY', 'sorted', 2.5, n]], holds: "r('ZSCORE', 'sorted', n) == '2.5'" },
  stream: {
    write: (n) => [
      ['XADD', 'stream', `${n}-1`, 'field', n],
      ['XREADGROUP', 'GROUP', 'workers', 'one', 'STREAMS', 'stream', '>'],
    ],
    holds: "#r('XPENDING', 'stream', 'workers', n .. '-1', n .. '-1', 1) == 1",
  },
  hyperLogLog: { write: (n) => [['PFADD', `hll:${n}`, 'a', 'b']], holds: "r('PFCOUNT', 'hll:' .. n) == 2" },
  bitmap: { write: (n) => [['SETBIT', 'bits', n, 1]], holds: "r('GETBIT', 'bits', n) == 1" },
  geo: { write: (n) => [['GEOADD', 'places', 13.4, 52.5, n]], holds: "r('ZSCORE', 'places', n)" },
  expiring: {
    write: (n) => [
      ['SET', `brief:${n}`, 1, 'PX', 50],
      ['SET', `session:${n}`, 1, 'EX', 86_400],
    ],
    holds: "r('TTL', 'session:' .. n) > 0",
  },
  script: {
    write: (n) => [['EVAL', "return redis.call('HINCRBYFLOAT', KEYS[1], ARGV[1], 0.5)", 1, 'scripted', n]],
    holds: "r('HGET', 'scripted', n) == '0.5'",
  },
};

/** Writes every data type to whichever server accepts it. It repeats no write, and remembers the acknowledged ones. */
export class EveryTypeWriter {
  readonly #acknowledged = new Map(Object.keys(kinds).map((name) => [name, [] as number[]]));
  readonly #rounds = new Map<RedisServer, number>();
  #running: Promise<void> | undefined;
  #isStopped = false;
  #servers: readonly RedisServer[] = [];
  #next = 1;

  async start(primary: RedisServer, others: readonly RedisServer[]): Promise<void> {
    await primary.call('XGROUP', 'CREATE', 'stream', 'workers', '$', 'MKSTREAM');
    this.#servers = [primary, ...others];
    this.#running = this.#run();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
  }

  async pausedFor(work: () => Promise<void>): Promise<void> {
    await this.stop();
    await work();
    this.#isStopped = false;
    this.#running = this.#run();
  }

  /** How often this server has accepted writes. */
  roundsOn(server: RedisServer): number {
    return this.#rounds.get(server) ?? 0;
  }

  /** For each kind, the acknowledged writes that the server lacks. A kind that was never written counts too. */
  async missingOn(server: RedisServer): Promise<string[]> {
    const missing: string[] = [];
    for (const [name, { holds }] of Object.entries(kinds)) {
      const written = this.#acknowledged.get(name) ?? [];
      const script = `local r, lost = redis.call, {} for _, n in ipairs(ARGV) do if not (${holds}) then lost[#lost + 1] = n end end return lost`;
      const lost = (await server.call('EVAL', script, 0, ...written)) as string[];
      if (written.length === 0 || lost.length > 0)
        missing.push(`${name}: ${lost.join(' ') || 'never written'}`);
    }
    return missing;
  }

  async #run(): Promise<void> {
    while (!this.#isStopped) {
      for (const server of this.#servers) await this.#round(server, this.#next++).catch(() => undefined);
      await sleep(25);
    }
  }

  async #round(server: RedisServer, n: number): Promise<void> {
    const accepted = await server.withClient((client) =>
      Promise.allSettled(
        Object.entries(kinds).map(async ([name, { write }]) => {
          await Promise.all(write(n).map(([command, ...args]) => client.call(command, ...args)));
          this.#acknowledged.get(name)?.push(n);
        }),
      ),
    );
    if (accepted.some(({ status }) => status === 'fulfilled'))
      this.#rounds.set(server, this.roundsOn(server) + 1);
  }
}
