import { randomBytes, randomInt, randomUUID } from 'node:crypto';
import type { RedisServer } from '../../support/redis/redis-server.ts';

/** The command that writes one key. */
type Write = (name: string) => string[];

const oneOf = (...words: string[]): string => words[randomInt(words.length)] ?? '';
const someTime = (): string => new Date(Date.now() - randomInt(2 ** 34)).toISOString();
const token = (bytes: number): string => randomBytes(bytes).toString('base64url');

const order: Write = (name) => {
  const items = Array.from({ length: randomInt(5, 40) }, () => ({
    sku: `SKU-${randomInt(100_000)}`,
    title: `${oneOf('Blue', 'Large', 'Organic', 'Wireless')} ${oneOf('shirt', 'desk lamp', 'coffee', 'keyboard')}`,
    quantity: randomInt(1, 5),
    price: randomInt(20_000) / 100,
    updatedAt: someTime(),
  }));
  return ['set', `order:${name}`, JSON.stringify({ id: randomUUID(), state: oneOf('open', 'paid'), items })];
};

const user: Write = (name) => {
  const fields = {
    id: randomUUID(),
    email: `${token(6)}@example.com`,
    plan: oneOf('free', 'team'),
    seenAt: someTime(),
  };
  return ['hset', `user:${name}`, ...Object.entries(fields).flat()];
};

const session =
  (bytes: number): Write =>
  (name) => ['set', `session:${name}`, token(bytes), 'ex', '86400'];
const counter: Write = (name) => ['set', `views:${name}`, String(randomInt(1_000_000))];
const stock: Write = (name) => [
  'hset',
  `stock:${name}`,
  'left',
  String(randomInt(500)),
  'site',
  oneOf('east', 'west'),
];

/** Either shape takes about a megabyte of Redis's memory for so many keys. */
export const shapes = {
  values: { keysPerMegabyte: 1_000, writes: [order, user, session(450), counter] },
  keys: { keysPerMegabyte: 10_000, writes: [session(18), stock, counter, counter] },
} as const;

export interface DataSet {
  readonly shape: keyof typeof shapes;
  readonly megabytes: number;
}

const runAll = 'for _, command in ipairs(cjson.decode(ARGV[1])) do redis.call(unpack(command)) end';

/** The values are mixed as an application's are, since the time of a backup depends on how they compress. */
export async function writeDataSet(server: RedisServer, { shape, megabytes }: DataSet): Promise<void> {
  const { keysPerMegabyte, writes } = shapes[shape];
  await server.withClient(async (client) => {
    for (let done = 0; done < megabytes; done += 1) {
      const commands = Array.from({ length: keysPerMegabyte }, (_, at) =>
        writes[at % writes.length]?.(`${done}:${at}`),
      );
      await client.eval(runAll, 0, JSON.stringify(commands));
    }
  });
}
