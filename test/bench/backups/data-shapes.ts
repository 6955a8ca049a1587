import { randomBytes } from 'node:crypto';
import type { Redis } from 'ioredis';

/** Adds about a megabyte of Redis's memory. `part` counts the megabytes before it. */
type Fill = (redis: Redis, part: number) => Promise<unknown>;

/** Runs a Lua statement for `count` values of `i`. `hex` has 40 digits, and `json` compresses well. */
const each =
  (count: number, statement: string): Fill =>
  (redis, part) =>
    redis.eval(
      `for i = ARGV[1] * ${count} + 1, (ARGV[1] + 1) * ${count} do
        local hex = redis.sha1hex(i)
        local json = '{"id":' .. i .. ',"side":"buy","state":"open","symbol":"BTC-USD","price":' .. i % 9973 .. '}'
        ${statement}
      end`,
      0,
      part,
    );

/** Each shape but the last two is a single key. */
export const dataShapes = {
  stream: each(7_000, "redis.call('xadd', 'big', i .. '-0', 'order', json, 'token', hex)"),
  hash: each(6_000, "redis.call('hset', 'big', hex, json)"),
  list: each(13_000, "redis.call('rpush', 'big', json)"),
  set: each(12_000, "redis.call('sadd', 'big', hex)"),
  zset: each(7_000, "redis.call('zadd', 'big', i % 99991, hex)"),
  text: each(9_000, "redis.call('append', 'big', json .. hex)"),
  random: (redis) => redis.append('big', randomBytes(1_000_000)),
  blobs: (redis, part) =>
    redis.mset(Array.from({ length: 100 }, (_, at) => [`blob:${part}:${at}`, randomBytes(10_000)]).flat()),
  keys: each(6_250, "redis.call('set', 'order:' .. i, hex .. redis.sha1hex(-i))"),
} as const satisfies Record<string, Fill>;

export type DataShape = keyof typeof dataShapes;
