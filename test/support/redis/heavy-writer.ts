import { setTimeout as delay } from 'node:timers/promises';
import { EndpointClient } from '../../../controller/commands/demo/traffic/endpoint-client.ts';
import type { RedisPair } from './redis-pair.ts';

const everyMs = 20;

/** Overwrites one key on whichever server is the primary, for as long as `work` takes. */
export async function underHeavyWrites<T>(
  { primary, replica }: RedisPair,
  megabytesPerSecond: number,
  work: () => Promise<T>,
): Promise<T> {
  const client = new EndpointClient({
    endpoints: [primary.endpoint, replica.endpoint],
    password: primary.password,
    backoffMs: [5],
    connectTimeoutMs: 1_000,
    commandTimeoutMs: 10_000,
  });
  const value = 'x'.repeat(megabytesPerSecond * everyMs * 1_000);
  let isOver = false;
  const writing = (async () => {
    while (!isOver) await Promise.all([client.set('heavy', value), delay(everyMs)]);
    client.close();
  })();
  try {
    return await work();
  } finally {
    isOver = true;
    await writing;
  }
}
