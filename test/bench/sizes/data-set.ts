import { randomBytes } from 'node:crypto';
import type { RedisServer } from '../../support/redis/redis-server.ts';

/** Either shape takes about a megabyte of Redis's memory for so many keys. */
export const shapes = {
  values: { keysPerMegabyte: 1_000, valueBytes: 1_000 },
  keys: { keysPerMegabyte: 10_000, valueBytes: 24 },
} as const;

export interface DataSet {
  readonly shape: keyof typeof shapes;
  readonly megabytes: number;
}

const writeMegabyte = `local size = tonumber(ARGV[2])
for at = 1, #ARGV[3], size do
  redis.call('set', 'key:' .. ARGV[1] .. ':' .. at, string.sub(ARGV[3], at, at + size - 1))
end`;

/** The values are random hex digits, which gzip halves and Redis's own compression does not shorten. */
export async function writeDataSet(server: RedisServer, { shape, megabytes }: DataSet): Promise<void> {
  const { keysPerMegabyte, valueBytes } = shapes[shape];
  await server.withClient(async (client) => {
    for (let done = 0; done < megabytes; done += 1) {
      const digits = randomBytes((keysPerMegabyte * valueBytes) / 2).toString('hex');
      await client.eval(writeMegabyte, 0, done, valueBytes, digits);
    }
  });
}
