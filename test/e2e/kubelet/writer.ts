/** Clients of a group: one for a single use, and one that keeps writing. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { ConnectionOptions } from 'node:tls';
import { Redis, type RedisOptions } from 'ioredis';
import { runFolder } from './cluster/layout.ts';
import type { ClusterNode } from './cluster/nodes.ts';

export type Login = Pick<RedisOptions, 'host' | 'path' | 'password'> & { readonly tls?: ConnectionOptions };

/** Resolves with a connected client. */
export type Connect = () => Promise<Redis>;

export interface Figures {
  readonly writes: number;
  /** Acknowledged, and not on the primary at the end. */
  readonly lost: number;
  /** The longest time without an acknowledged write. */
  readonly stallMs: number;
}

/** Tries each set of options in turn. */
export async function connect(candidates: readonly Login[]): Promise<Redis> {
  let failure: unknown;
  for (const options of candidates) {
    const limits = { connectTimeout: 500, commandTimeout: 2_000, retryStrategy: () => null };
    const client = new Redis({ ...limits, lazyConnect: true, ...options }).on('error', () => undefined);
    try {
      await client.connect();
      await client.ping();
      return client;
    } catch (error) {
      client.disconnect();
      failure = error;
    }
  }
  throw failure;
}

export async function withClient<T>(open: Connect, use: (client: Redis) => Promise<T>): Promise<T> {
  const client = await open();
  return use(client).finally(() => client.disconnect());
}

let writers = 0;

/** Writes keys, some with a short life, and reconnects after any error. */
export class Writer {
  /** When each write was acknowledged, by performance.now(). */
  readonly times: number[] = [];
  readonly #prefix = `${process.pid}-${++writers}`;
  readonly #startedAt = performance.now();
  readonly #writing: Promise<void>;
  #stoppedAt: number | undefined;

  constructor(open: Connect) {
    this.#writing = this.#keepWriting(open);
  }

  async #keepWriting(open: Connect): Promise<void> {
    while (this.#stoppedAt === undefined)
      await withClient(open, (client) => this.#write(client)).catch(() => delay(20));
  }

  async #write(client: Redis): Promise<void> {
    for (; this.#stoppedAt === undefined; await delay(10)) {
      const key = `${this.#prefix}:${this.times.length}`;
      const batch = client.pipeline().set(key, '').set(`${key}:brief`, '', 'PX', 1_000).incr('writes');
      for (const [error] of (await batch.exec()) ?? [[new Error('no reply')]]) if (error) throw error;
      this.times.push(performance.now());
    }
  }

  /** Whether a write was acknowledged in the last `ms`. */
  wroteWithin(ms: number): boolean {
    return this.times.length > 0 && performance.now() - (this.times.at(-1) ?? 0) < ms;
  }

  async stop(): Promise<void> {
    this.#stoppedAt ??= performance.now();
    await this.#writing;
  }

  /** Stops, and then counts and deletes its keys on the primary. */
  async finish(primary: Connect): Promise<Figures> {
    await this.stop();
    const keys = this.times.map((_, index) => `${this.#prefix}:${index}`);
    const found = keys.length === 0 ? 0 : await withClient(primary, (client) => client.del(keys));
    const moments = [this.#startedAt, ...this.times, this.#stoppedAt ?? 0];
    const stallMs = moments.reduce((most, at, index) => Math.max(most, at - (moments[index - 1] ?? at)), 0);
    return { writes: keys.length, lost: keys.length - found, stallMs: Math.round(stallMs) };
  }
}

const relay = `const net = require('node:net'), [, path, host] = process.argv;
net.createServer((near) => require('node:stream').pipeline(near, net.connect(6379, host), near, () => {}))
  .listen(path, () => console.log('listening'));`;

/** A Unix socket through which a client reaches `host` as a program on that node would. */
export async function socketOn(node: ClusterNode, host: string): Promise<{ path: string; close(): void }> {
  const path = join(runFolder, `relay-${process.pid}-${++writers}`);
  const argv = ['--pdeathsig=KILL', ...node.network, process.execPath, '-e', relay, path, host];
  const child = spawn('setpriv', argv, { stdio: ['ignore', 'pipe', 'inherit'] });
  await once(child.stdout, 'data', { signal: AbortSignal.timeout(30_000) });
  return { path, close: () => child.kill() };
}
