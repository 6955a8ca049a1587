import { setTimeout as delay } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { monotonicMs } from '../../../controller/commands/demo/traffic/monotonic.ts';
import { keyOf, WriteLog } from './write-log.ts';
import type { WriterOptions } from './writers.ts';

const waitMs = 500;

/** A writer that follows each write with WAIT 1, and logs whether a replica confirmed it. */
export async function writeConfirmed(
  writer: number,
  { file, nodes, restMs }: WriterOptions,
  stop: AbortSignal,
): Promise<void> {
  const log = new WriteLog(file);
  let seq = 0;
  const writeTo = async (client: Redis, node: string): Promise<void> => {
    await client.connect();
    while (!stop.aborted) {
      const write = { writer, seq, node, sent: monotonicMs() };
      // A key is used again only after a refusal: any other failure leaves the outcome unknown.
      seq += 1;
      await client.set(keyOf(write), write.seq).catch((error: Error) => {
        if (error.name === 'ReplyError') seq = write.seq;
        throw error;
      });
      const answered = monotonicMs();
      const replicas = await client.wait(1, waitMs).catch(() => 0);
      log.add({ ...write, answered, confirmed: replicas > 0 });
      await delay(restMs);
    }
  };
  while (!stop.aborted)
    for (const { name, ...address } of nodes) {
      const once = {
        lazyConnect: true,
        retryStrategy: () => null,
        enableReadyCheck: false,
        enableOfflineQueue: false,
      };
      const client = new Redis({ ...address, connectTimeout: 500, commandTimeout: 1_000, ...once });
      client.on('error', () => {});
      await writeTo(client, name).catch(() => delay(20));
      client.disconnect();
    }
}
