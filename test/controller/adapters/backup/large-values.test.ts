import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { inBlocks } from '../../../../controller/adapters/backup/chunks.ts';
import type { Copy } from '../../../../controller/adapters/backup/find-copy.ts';
import { LivePrimary } from '../../../../controller/adapters/backup/keys/live-primary.ts';
import { restoreInParts } from '../../../../controller/adapters/backup/keys/restore-in-parts.ts';
import { ValueReader } from '../../../../controller/adapters/backup/keys/value-reader.ts';
import { RdbReader } from '../../../../controller/adapters/backup/rdb/read-rdb.ts';
import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';
import { BackupStage } from './backup-stage.ts';

const megabyte = 1_000_000;

test('a stream that is written in parts has its entries, counters, groups and pending entries', async (t) => {
  const stage = await BackupStage.start(t);
  const { a, b } = stage.servers;
  const fill = `
    for i = 1, 9000 do
      if i % 7 == 0 then redis.call('XADD', 'busy', i .. '-' .. i % 3, 'other\\255', -i, '', '')
      else redis.call('XADD', 'busy', i .. '-0', 'order', i, 'note', string.rep('\\200x', i % 40)) end
    end
    redis.call('XADD', 'busy', '18446744073709551615-7', 'last', 1)
    for _, group in ipairs({'workers', 'audit\\255'}) do
      redis.call('XGROUP', 'CREATE', 'busy', group, 0)
      redis.call('XREADGROUP', 'GROUP', group, 'one', 'COUNT', 30, 'STREAMS', 'busy', '>')
      redis.call('XGROUP', 'CREATECONSUMER', 'busy', group, 'idle')
    end
    redis.call('XCLAIM', 'busy', 'workers', 'two', 0, '25-0', 'RETRYCOUNT', 9)
    -- Only Redis 8.8 and later have both of these.
    redis.pcall('XNACK', 'busy', 'workers', 'FAIL', 'IDS', 1, '26-0')
    if redis.pcall('XADD', 'once', 'IDMP', 'producer', 'first', '*', 'a', 1).err then redis.call('XADD', 'once', 1, 'a', 1) end
    redis.call('XTRIM', 'busy', 'MINID', 10)
    redis.call('XDEL', 'busy', '20-0', '18446744073709551615-7')
    redis.call('PEXPIREAT', 'busy', '4000000000123')
    redis.call('XGROUP', 'CREATE', 'empty', 'workers', '$', 'MKSTREAM')`;
  await a.call('EVAL', fill, 0);
  await stage.backUp();
  // What a server makes of one RESTORE is the reference. Only the layout in memory may differ.
  const described = async (server: typeof a): Promise<unknown[]> => {
    const streams = ['busy', 'empty', 'once'].map(async (key) => {
      const info = (await server.call('XINFO', 'STREAM', key, 'FULL', 'COUNT', 0)) as unknown[];
      return info.filter((_, at) => !String(info[at - (at % 2)]).startsWith('radix-tree'));
    });
    return [await server.call('DEBUG', 'DIGEST'), ...(await Promise.all(streams))];
  };
  await stage.restore({ replace: true });
  const expected = await described(a);
  await a.call('FLUSHALL');

  const copy = await stage.latest();
  await using values = new ValueReader(copy);
  const primary = new LivePrimary(stage.nodes[0] as GroupNode);
  t.after(() => primary.close());
  for (const entry of new RdbReader(() => true).feed(await buffer(copy.open())))
    assert.equal(await restoreInParts(primary, entry, values, false), '+OK');
  await stage.replicated();
  assert.deepEqual([await described(a), await described(b)], [expected, expected]);
});

test('values that are too large to hold', async (t) => {
  const stage = await BackupStage.start(t);
  const { a } = stage.servers;
  const noise = randomBytes(megabyte);
  await a.withClient(async (redis) => {
    for (let part = 0; part < 17; part += 1) await redis.rpush('list', noise);
    for (let part = 0; part < 33; part += 1) await redis.append('noise', noise);
    await redis.set('small', 1);
  });
  await stage.backUp();
  const digest = await a.call('DEBUG', 'DIGEST');
  const copy = await stage.latest();
  const rdb = await buffer(copy.open());
  let reads = 0;
  /** `third` is the file from the third read on. */
  const counted = (third = rdb): Copy => {
    reads = 0;
    return { ...copy, open: () => inBlocks([++reads < 3 ? rdb : third], 100_000) };
  };

  await t.test('are left out by the reader', async () => {
    const reader = new RdbReader(() => true);
    const entries = (await Array.fromAsync(counted().open())).flatMap((chunk) => reader.feed(chunk));
    assert.deepEqual(entries.map(({ body }) => body.length).sort(), [0, 0, 2]);
  });

  await t.test('are compared with a live value that is small enough to read', async () => {
    await a.call('SET', 'noise', 'shrunk');
    assert.deepEqual(await stage.diff({ copy: counted() }), {
      missing: [],
      otherValue: ['noise'],
      otherExpiry: [],
    });
  });

  await t.test('are restored in one further pass over the file', async () => {
    assert.equal((await stage.restore({ copy: counted(), replace: true })).restored, 3);
    assert.deepEqual([await a.call('DEBUG', 'DIGEST'), reads], [digest, 3]);
  });

  await t.test('replace nothing if that pass gives other bytes', async () => {
    const spoiled = Buffer.from(rdb);
    for (let at = megabyte / 2; at < rdb.length; at += megabyte) spoiled.fill(0, at, at + 8);
    for (const pattern of ['list', 'noise'])
      await assert.rejects(
        stage.restore({ copy: counted(spoiled), pattern, replace: true }),
        /is damaged: two reads/,
      );
    assert.equal(await a.call('DEBUG', 'DIGEST'), digest);
  });
});

test('a value that cannot be split within the memory limit is refused before anything is written', async (t) => {
  const stage = await BackupStage.start(t);
  const { a } = stage.servers;
  const fill = `
    local element = string.rep(string.rep('x', 1000), 33000)
    for i = 1, 4 do redis.call('HSET', 'hash', i, element) end
    redis.call('SET', 'small', 1)`;
  await a.call('EVAL', fill, 0);
  await stage.backUp();
  await a.call('FLUSHALL');
  t.mock.method(process, 'constrainedMemory', () => 256 * megabyte);
  await assert.rejects(stage.restore(), /hash has .* needs a memory limit of 396 MB.*\nNothing was changed/);
  assert.equal(await a.keys(), 0);
});
