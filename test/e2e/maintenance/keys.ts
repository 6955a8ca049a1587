import { randomBytes } from 'node:crypto';
import type { RedisServer } from '../../support/redis/redis-server.ts';

const portion = 2_000;

/** Keys that do not pack: a backup of them takes as long as its size says. */
export async function fill(server: RedisServer, count: number, bytes: number): Promise<void> {
  const admin = await server.admin();
  for (let from = 0; from < count; from += portion) {
    const batch = admin.pipeline();
    for (let key = from; key < Math.min(count, from + portion); key += 1)
      batch.set(`order:${key}`, randomBytes(bytes));
    await batch.exec();
  }
  admin.disconnect();
}
