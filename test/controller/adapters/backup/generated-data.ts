import * as fc from 'fast-check';
import type { Redis } from 'ioredis';

type Argument = string | number | Buffer;
type Command = readonly [name: string, ...args: Argument[]];

export interface GeneratedKey {
  readonly database: number;
  readonly name: Buffer;
  /** In these, the argument KEY stands for the name. */
  readonly commands: readonly Command[];
  readonly expiresAt: number | undefined;
}

const databases = [0, 1, 299];

const bytes = fc.uint8Array({ maxLength: 90 }).map((array) => Buffer.from(array));
const integer = fc
  .constantFrom(3n, 7n, 12n, 15n, 23n, 31n, 63n)
  .chain((bits) => fc.bigInt(-(1n << bits), (1n << bits) - 1n))
  .map(String);
/** Compressible, and around the lengths at which an encoding changes. */
const long = fc
  .constantFrom(63, 64, 125, 126, 4_095, 4_096, 16_377, 16_378, 16_379, 70_000)
  .map((length) => Buffer.alloc(length, 'ab\xff'));
const element: fc.Arbitrary<Argument> = fc.oneof(
  { arbitrary: bytes, weight: 5 },
  { arbitrary: integer, weight: 5 },
  long,
);
const some = <T>(item: fc.Arbitrary<T>): fc.Arbitrary<T[]> => fc.array(item, { minLength: 1, maxLength: 8 });
const expiry = fc.option(
  fc.integer({ min: 4e9, max: 5e9 }).map((seconds) => seconds * 1_000 + 123),
  { nil: undefined, freq: 2 },
);
const score = fc.oneof(
  fc.integer(),
  fc.double({ min: 1e-9, max: 1e30, noNaN: true }),
  fc.constantFrom('inf', '-inf'),
);

const stream = (first: string): fc.Arbitrary<Command[]> =>
  fc
    .tuple(some(fc.tuple(fc.constantFrom('a', 'b'), element)), fc.nat(8))
    .map(([entries, deleted]) => [
      ...entries.map((entry, at): Command => ['XADD', 'KEY', `${first}-${at}`, ...entry]),
      ['XGROUP', 'CREATE', 'KEY', 'group', '0'],
      ['XREADGROUP', 'GROUP', 'group', 'worker', 'COUNT', 2, 'STREAMS', 'KEY', '>'],
      ['XDEL', 'KEY', `${first}-${deleted + 1}`],
    ]);

/** Each kind of value, by the command that a server must have for it. */
const kinds: Readonly<Record<string, fc.Arbitrary<Command[]>>> = {
  set: element.map((value) => [['SET', 'KEY', value]]),
  rpush: some(element).map((items) => [['RPUSH', 'KEY', ...items]]),
  sadd: fc.oneof(some(element), some(integer)).map((items) => [['SADD', 'KEY', ...items]]),
  zadd: some(fc.tuple(score, element)).map((pairs) => [['ZADD', 'KEY', ...pairs.flat()]]),
  hset: some(fc.tuple(element, element)).map((pairs) => [['HSET', 'KEY', ...pairs.flat()]]),
  pfadd: some(bytes).map((items) => [['PFADD', 'KEY', ...items]]),
  xadd: fc.oneof(stream('1'), stream('18446744073709551001')),
  hpexpireat: some(fc.tuple(element, element, expiry)).map((fields) =>
    fields.flatMap(([field, value, at]): Command[] => [
      ['HSET', 'KEY', field, value],
      at === undefined
        ? ['HPERSIST', 'KEY', 'FIELDS', 1, field]
        : ['HPEXPIREAT', 'KEY', at, 'FIELDS', 1, field],
    ]),
  ),
  xnack: stream('1').map((commands) => [
    ...commands,
    ['XNACK', 'KEY', 'group', 'FAIL', 'IDS', 1, '1-0'],
    ['XADD', 'KEY', 'IDMP', 'producer', 'message', '*', 'a', 1],
  ]),
  arset: fc.tuple(fc.nat(20_000), some(element)).map(([at, items]) => [
    ['ARINSERT', 'KEY', 1.5],
    ['ARSET', 'KEY', at, ...items],
  ]),
  vadd: fc.nat(99).map((x) => [['VADD', 'KEY', 'VALUES', 2, x, 1, 'point']]),
};

/** Data sets with keys of every type that this server has. */
export async function dataSets(redis: Redis): Promise<fc.Arbitrary<GeneratedKey[]>> {
  const known = (await redis.call('COMMAND', 'INFO', ...Object.keys(kinds))) as unknown[];
  const name = fc.oneof(
    bytes,
    integer.map((digits) => Buffer.from(digits)),
    fc.constant(Buffer.alloc(200, 'key')),
  );
  const keys = Object.values(kinds)
    .filter((_, at) => known[at] !== null)
    .map((commands) =>
      fc.array(fc.record({ database: fc.constantFrom(...databases), name, commands, expiresAt: expiry }), {
        minLength: 1,
        maxLength: 30,
        size: 'max',
      }),
    );
  return fc.tuple(...keys).map((lists) => lists.flat());
}

export async function writeData(redis: Redis, keys: readonly GeneratedKey[]): Promise<void> {
  const batch = redis.pipeline().flushall();
  for (const { database, name, commands, expiresAt } of keys) {
    batch.select(database).del(name);
    for (const [command, ...args] of commands)
      batch.call(command, ...args.map((one) => (one === 'KEY' ? name : one)));
    if (expiresAt !== undefined) batch.pexpireat(name, expiresAt);
  }
  for (const [error] of (await batch.exec()) ?? []) if (error !== null) throw error;
}

/** Returns how many there were. */
export async function deleteVectorSets(redis: Redis): Promise<number> {
  let count = 0;
  for (const database of databases) {
    await redis.select(database);
    for (const key of await redis.keysBuffer('*'))
      if ((await redis.type(key)) === 'vectorset') count += await redis.del(key);
  }
  return count;
}

/** The server's own digest of each key, with what that digest leaves out: expiry times and consumer groups. */
export async function fingerprint(redis: Redis): Promise<Record<string, unknown>> {
  const [hasExpireTime, hasFieldTtls] = (await redis.call(
    'COMMAND',
    'INFO',
    'pexpiretime',
    'hpexpiretime',
  )) as unknown[];
  const expiryOf = async (key: Buffer): Promise<unknown> =>
    hasExpireTime
      ? redis.pexpiretime(key)
      : redis.eval(
          "local ms, now = redis.call('pttl', KEYS[1]), redis.call('time') return ms < 0 and ms or (ms + now[2] / 1000) / 1000 + now[1]",
          1,
          key,
        );
  const detailsOf = async (key: Buffer): Promise<unknown> => {
    const type = await redis.type(key);
    if (type === 'stream') return redis.xpending(key, 'group');
    if (type !== 'hash' || !hasFieldTtls) return type;
    const fields = (await redis.hkeysBuffer(key)).sort(Buffer.compare);
    return redis.call('HPEXPIRETIME', key, 'FIELDS', fields.length, ...fields);
  };
  const found: Record<string, unknown> = {};
  for (const database of databases) {
    await redis.select(database);
    const describe = async (key: Buffer): Promise<void> => {
      found[`${database} ${key.toString('hex')}`] = await Promise.all([
        redis.call('DEBUG', 'DIGEST-VALUE', key),
        expiryOf(key),
        detailsOf(key),
      ]);
    };
    await Promise.all((await redis.keysBuffer('*')).map(describe));
  }
  return found;
}
