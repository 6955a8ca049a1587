import { setTimeout as delay } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import { closeAdmin, connectAdmin } from '../../../controller/commands/demo/admin-connection.ts';
import type { RedisServer } from '../../support/redis/redis-server.ts';
import { steadyBits, steadyWrite, type Write } from './writes.ts';

/** The writer soon makes Redis evict, but only keys with a TTL. A rewrite on Redis 6.2 takes 10 MB for itself. */
export const evictingSettings = { maxmemory: '16mb', 'maxmemory-policy': 'volatile-ttl' } as const;

/** Sends a transaction every 10 ms to the server that `target` names. Each sets one bit, so any data set shows which it has. */
export class SteadyWriter {
  /** Those that were acknowledged or got no answer. */
  readonly writes: Write[] = [];
  readonly #clients = new Map<RedisServer, Redis>();
  readonly #target: () => Promise<RedisServer>;
  #running: Promise<void> | undefined;
  #isStopped = false;

  constructor(target: () => Promise<RedisServer>) {
    this.#target = target;
  }

  start(): void {
    this.#running = this.#run();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
    for (const server of this.#clients.keys()) this.#disconnect(server);
  }

  async #run(): Promise<void> {
    for (; !this.#isStopped; await delay(10)) {
      const server = await this.#target();
      await this.#write(server).catch(() => this.#disconnect(server));
    }
  }

  async #write(server: RedisServer): Promise<void> {
    const client = this.#clients.get(server) ?? (await connectAdmin(server.address, { timeoutMs: 0 }));
    this.#clients.set(server, client);
    if (client.status !== 'ready') throw new Error('the connection is closed');
    const number = this.writes.length;
    const transaction = client.multi().setbit(steadyBits, number, 1).set(`lease:${number}`, '1', 'PX', 300);
    // It takes much memory, but few bytes of the replication stream.
    if (number % 2 === 0)
      transaction.setrange(`cache:${number}`, 400_000, '1').expire(`cache:${number}`, 3600);
    this.writes.push(steadyWrite(number));
    try {
      await transaction.exec();
    } catch (error) {
      if ((error as Error).name !== 'ReplyError') throw error;
      this.writes.pop();
    }
  }

  #disconnect(server: RedisServer): void {
    const client = this.#clients.get(server);
    if (client !== undefined) closeAdmin(client);
    this.#clients.delete(server);
  }
}
