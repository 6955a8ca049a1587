import assert from 'node:assert/strict';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { inBlocks } from '../../../../controller/adapters/backup/chunks.ts';
import type { Copy } from '../../../../controller/adapters/backup/find-copy.ts';
import { keyPattern } from '../../../../controller/adapters/backup/keys/key-pattern.ts';
import { Crc64 } from '../../../../controller/adapters/backup/rdb/crc64.ts';
import { propertyRuns } from '../../../properties/property-runs.ts';
import { until } from '../../../support/redis/until.ts';
import { BackupStage } from './backup-stage.ts';

async function send({ servers }: BackupStage, commands: string): Promise<void> {
  await servers.a.withClient(async (redis) => {
    for (const [name = '', ...args] of commands.split(/;\s*/).map((line) => line.split(' ')))
      await redis.call(name, ...args);
  });
}

async function edited(copy: Copy, edit: (rdb: Buffer) => Buffer): Promise<Copy> {
  const rdb = edit(await buffer(copy.open()));
  return { ...copy, open: () => inBlocks([rdb], 4_096) };
}

test('diff sees values, TTLs, consumer groups and pending entries', async (t) => {
  const stage = await BackupStage.start(t);
  for (const key of ['acked', 'claimed', 'ungrouped', 'untouched'])
    await send(stage, `XADD ${key} 1 a 1; XGROUP CREATE ${key} g 0; XREADGROUP GROUP g c STREAMS ${key} >`);
  await send(stage, 'SET persisted 1 EX 900; SET extended 1 EX 900; SET expiring 1; SET gone 1');
  await send(stage, 'RPUSH list a b; HSET hash a 1 b 2; ZADD zset 1 a; SADD set a');
  await stage.backUp();
  await send(stage, 'XACK acked g 1; XCLAIM claimed g d 0 1; XGROUP DESTROY ungrouped g');
  await send(stage, 'PERSIST persisted; EXPIRE extended 9000; EXPIRE expiring 900; DEL gone');
  await send(stage, 'RPOPLPUSH list list; HSET hash a 2 b 1; ZADD zset 2 a; DEL set; RPUSH set a');
  assert.deepEqual(await stage.diff(), {
    missing: ['gone'],
    otherValue: ['acked', 'claimed', 'hash', 'list', 'set', 'ungrouped', 'zset'],
    otherExpiry: ['expiring', 'extended', 'persisted'],
  });
});

test('keys that have expired spoil no backup, and replace no live key', async (t) => {
  const stage = await BackupStage.start(t);
  await stage.replicated();
  await send(stage, 'DEBUG SET-ACTIVE-EXPIRE 0; SET lock old PX 50');
  await until(
    'the key to expire',
    async () => (await stage.servers.b.call('EXISTS', 'lock')) === 0 && (await stage.servers.b.keys()) === 1,
  );
  assert.equal((await stage.backUp()).backup.problem, undefined);
  await send(stage, 'SET lock new');
  assert.deepEqual(await stage.restore({ replace: true }), { restored: 0, kept: 0, expired: 1 });
  assert.equal(await stage.servers.a.call('GET', 'lock'), 'new');
});

test('a restore stops asking for keys that keep being absent, and still replaces no live one', async (t) => {
  const stage = await BackupStage.start(t);
  const { a } = stage.servers;
  await a.call('EVAL', "for i = 1, 8000 do redis.call('set', 'k' .. i, 'old') end", 0);
  await stage.backUp();
  await send(stage, 'FLUSHALL; CONFIG RESETSTAT');
  assert.deepEqual(await stage.restore(), { restored: 8000, kept: 0, expired: 0 });
  assert.match(String(await a.call('INFO', 'commandstats')), /cmdstat_exists:calls=2,/);
  await send(stage, 'FLUSHALL; MSET k1 new k2 new k3 new k4 new');
  assert.deepEqual(await stage.restore(), { restored: 7996, kept: 4, expired: 0 });
  assert.deepEqual(await a.call('MGET', 'k1', 'k2', 'k3', 'k4'), ['new', 'new', 'new', 'new']);
});

test('a restore that cannot succeed is refused before it writes', async (t) => {
  const stage = await BackupStage.start(t, ['rdbcompression no']);
  const { a } = stage.servers;
  await a.call('EVAL', "for i = 1, 300 do redis.call('setrange', 'old:' .. i, 20000, 'x') end", 0);
  await send(stage, 'SETRANGE large 1100000 x');
  await stage.backUp();
  await send(stage, 'FLUSHALL; SET live 1');
  const copy = await edited(await stage.latest(), (rdb) => rdb.fill(1, rdb.length - 100, rdb.length - 99));
  await assert.rejects(stage.restore({ copy }), /is damaged.*\nNothing was changed/);
  await send(stage, 'CONFIG SET proto-max-bulk-len 1mb');
  await assert.rejects(stage.restore(), /large has .* Raise proto-max-bulk-len.*\nNothing was changed/);
  await send(
    stage,
    `CONFIG SET maxmemory-policy allkeys-lru; CONFIG SET maxmemory ${Number(await a.info('used_memory')) + 2e6}`,
  );
  await assert.rejects(stage.restore({ pattern: 'old:*' }), /Raise maxmemory.*\nNothing was changed/);
  assert.deepEqual(await a.call('KEYS', '*'), ['live']);
  assert.equal((await stage.restore({ pattern: 'old:?' })).restored, 9);

  await a.call('EVAL', "for i = 1, 300 do redis.call('set', 'old:' .. i, 1) end", 0);
  await assert.rejects(stage.restore({ pattern: 'old:*', replace: true }), /Raise maxmemory/);
  assert.deepEqual([await a.info('evicted_keys'), await a.keys()], ['0', 301]);
});

test('a primary that dies during a restore is reported with counts', async (t) => {
  const stage = await BackupStage.start(t);
  const { a } = stage.servers;
  await a.fill(3_000);
  await stage.backUp();
  await a.call('FLUSHALL');
  const whole = await stage.latest();
  let reads = 0;
  async function* open(): AsyncGenerator<Buffer> {
    reads += 1;
    // The first read only checks the backup. Half of the second one holds one batch.
    let bytesToKill = reads === 1 ? Number.POSITIVE_INFINITY : whole.rdbBytes / 2;
    for await (const chunk of inBlocks(whole.open(), 1_024)) {
      bytesToKill -= chunk.length;
      if (bytesToKill < 0) {
        await until('the first batch', async () => (await a.keys()) === 1_000);
        await a.kill();
        bytesToKill = Number.POSITIVE_INFINITY;
      }
      yield chunk;
    }
  }
  await assert.rejects(stage.restore({ copy: { ...whole, open } }), {
    name: 'UnderstudyError',
    message: /\n1000 of 3000 keys were copied to a/,
  });
});

test('a format that only the server knows is read through a temporary one', async (t) => {
  const stage = await BackupStage.start(t);
  await send(stage, 'SET plain 1 PXAT 4000000000123');
  await stage.backUp();
  await send(stage, 'FLUSHALL');
  const copy = await edited(await stage.latest(), (rdb) => {
    // Type 1 is a list as Redis 2 wrote it.
    const file = Buffer.concat([rdb.subarray(0, -9), Buffer.from('\x01\x04list\x01\x01x'), rdb.subarray(-9)]);
    return new Crc64().update(file, file.length - 8).seal(file);
  });
  assert.deepEqual((await stage.diff({ copy })).missing, ['list', 'plain']);
  assert.equal((await stage.restore({ copy })).restored, 2);
  assert.equal(await stage.servers.a.call('PEXPIRETIME', 'plain'), 4_000_000_000_123);
});

test('a pattern selects the keys that KEYS selects, and can name any byte', async (t) => {
  const { servers } = await BackupStage.start(t);
  const text = (...units: string[]): fc.Arbitrary<string> =>
    fc.string({ unit: fc.constantFrom(...units), minLength: 1, maxLength: 4 });
  const keys = [...new Set(await fc.sample(text(...'abc*]-é\\'), { seed: 1, numRuns: 300 }))].sort();
  const patterns = text(...'ab*?é-]', '\\*', '\\\\', '[ab]', '[^a]', '[c-a]', '[\\]a]');
  await servers.a.withClient(async (redis) => {
    await redis.mset(keys.flatMap((key) => [key, '1']));
    const property = fc.property(patterns, async (pattern) => {
      const matches = keyPattern(pattern);
      assert.deepEqual(
        keys.filter((key) => matches(Buffer.from(key))),
        (await redis.keys(pattern)).sort(),
      );
    });
    await fc.assert(property, { ...propertyRuns(), numRuns: 300 });
  });
  assert.ok(keyPattern('\\xac\\x00*')(Buffer.from([0xac, 0, 1])));
});

test('the commands escape key names, list them all in JSON, and explain a primary that is down', async (t) => {
  const stage = await BackupStage.start(t);
  const { servers } = stage;
  servers.startController();
  await servers.untilReady();
  await servers.killController();
  await servers.a.call(
    'EVAL',
    "for i = 1, 6000 do redis.call('set', i, 1) end redis.call('mset', 'x\\27\\n', 1, 'x\\255', 1)",
    0,
  );
  await stage.backUp();
  await servers.a.call('FLUSHALL');
  const { out } = await servers.command('diff', 'latest', '--keys', 'x*');
  assert.deepEqual(out.split('\n').slice(1, 3).sort(), ['  x\\x1b\\n', '  x\\xff']);
  const { missing } = JSON.parse((await servers.command('diff', 'latest', '--json')).out) as {
    missing: string[];
  };
  assert.deepEqual([new Set(missing).size, missing.includes('x\x1b\n')], [6_002, true]);
  const unmatched = await servers.command('restore', 'latest', '--keys', 'y*');
  assert.equal(unmatched.code, 0);
  assert.match(unmatched.out, /^No key of \S+ matches y\*, so nothing was copied/);
  await servers.a.kill();
  const { err } = await servers.command('restore', 'latest', '--keys', '*');
  assert.match(
    err,
    /Cannot connect to the primary a: it has no running Redis.*Nothing was changed.*understudy status/s,
  );
});
