import type { Redis } from 'ioredis';

/** The data of the recorded groups, and so of their backups. */
export const sampleData = {
  order: 'buy 5 × ACME',
  positions: { btc: '1.5', eth: '20' },
  queue: ['first', 'second'],
  expiresAt: Date.UTC(2200, 0),
};

export async function writeSampleData(redis: Redis, replicas = 1): Promise<void> {
  await redis.set('order', sampleData.order, 'PXAT', sampleData.expiresAt);
  await redis.hset('positions', sampleData.positions);
  await redis.rpush('queue', ...sampleData.queue);
  await redis.wait(replicas, 0);
}

export async function readSampleData(redis: Redis): Promise<object> {
  return {
    order: await redis.get('order'),
    positions: await redis.hgetall('positions'),
    queue: await redis.lrange('queue', 0, -1),
    // To the minute: restore sets the remaining TTL, which adds the time of the transfer.
    expiresAt: Math.round((await redis.pexpiretime('order')) / 60_000) * 60_000,
  };
}

/** Moves the replication offset past any recorded one, which would otherwise read as lost writes. */
export async function advanceOffset(redis: Redis): Promise<void> {
  await redis.set('padding', 'x'.repeat(10_000));
  await redis.wait(1, 0);
}
