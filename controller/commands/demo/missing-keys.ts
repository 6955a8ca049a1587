import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { usingTemporaryServer } from '../../adapters/backup/temporary-server.ts';
import { closeAdmin, connectAdmin, type RedisAddress } from './admin-connection.ts';
import { type AckedKeys, keysOf } from './traffic/acked-keys.ts';

const batchSize = 1_000;

/** Returns the keys that this Redis does not have. Throws if it is unreachable. */
export async function missingKeys(keys: Iterable<string>, address: RedisAddress): Promise<string[]> {
  const connection = await connectAdmin(address);
  const missing: string[] = [];
  try {
    for (const rest = [...keys]; rest.length > 0;) {
      const batch = rest.splice(0, batchSize);
      const values = await connection.mget(batch);
      missing.push(...batch.filter((_, index) => (values[index] ?? null) === null));
    }
    return missing;
  } finally {
    closeAdmin(connection);
  }
}

export function lostKeys(acked: readonly AckedKeys[], primary: RedisAddress): Promise<string[]> {
  return missingKeys(keysOf(acked), primary);
}

/** Counts how many of the keys an RDB file has, by loading it into a temporary redis-server. */
export async function countInSnapshot(keys: readonly string[], dataFile: string): Promise<number> {
  const { size } = await stat(dataFile);
  return usingTemporaryServer({ memoryBytes: size, open: () => createReadStream(dataFile) }, async (redis) =>
    keys.length === 0 ? 0 : Number(await redis.exists([...keys])),
  );
}
