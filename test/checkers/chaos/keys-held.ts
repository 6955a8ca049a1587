import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { missingKeys } from '../../../controller/commands/demo/missing-keys.ts';
import { RedisServer } from '../../support/redis/redis-server.ts';

/** Those of the keys that are in a copy of a data file (RDB), as a redis-server that starts on it says. */
export async function keysHeld(keys: readonly string[], dataFile: string): Promise<Set<string>> {
  if (keys.length === 0) return new Set();
  const server = await RedisServer.prepare({ password: '' });
  try {
    await copyFile(dataFile, join(server.directory, 'dump.rdb'));
    await server.start();
    const missing = new Set(await missingKeys(keys, { host: server.host, port: server.port }));
    return new Set(keys.filter((key) => !missing.has(key)));
  } finally {
    await server.stop();
  }
}
