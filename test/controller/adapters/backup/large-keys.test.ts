import assert from 'node:assert/strict';
import { test } from 'node:test';
import { maxKeyBytes } from '../../../../controller/adapters/backup/keys/bounded-dump.ts';
import { compareKeys } from '../../../../controller/adapters/backup/keys/compare-keys.ts';
import { LiveKeys } from '../../../../controller/adapters/backup/keys/live-keys.ts';
import { LivePrimary } from '../../../../controller/adapters/backup/keys/live-primary.ts';
import { replaceKey } from '../../../../controller/adapters/backup/keys/replace-key.ts';
import { restoreKeys } from '../../../../controller/adapters/backup/keys/restore-keys.ts';
import type { Entry } from '../../../../controller/adapters/backup/rdb/read-rdb.ts';
import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';
import { BackupStage } from './backup-stage.ts';

const progress = { step: () => undefined, advance: () => undefined };
const calls = async ({ servers }: BackupStage, command: string): Promise<number> =>
  Number(
    new RegExp(`^cmdstat_${command}:calls=(\\d+)`, 'm').exec(
      String(await servers.a.call('INFO', 'commandstats')),
    )?.[1] ?? 0,
  );

test('a key that has grown large is not read from the primary', async (t) => {
  const stage = await BackupStage.start(t);
  const { a } = stage.servers;
  const node = stage.nodes[0] as GroupNode;
  const medium = ['m1', 'm2', 'm3'];
  await a.call('MSET', ...['changed', 'gone', 'hash', 'string', ...medium].flatMap((key) => [key, 'old']));
  await stage.backUp();
  await a.withClient(async (redis) => {
    await redis.del('gone', 'hash');
    await redis.set('changed', 'new');
    await redis.setrange('string', maxKeyBytes, 'x');
    for (const key of medium) await redis.setrange(key, maxKeyBytes / 8, 'x');
    // A sample of five fields misses the large one.
    await redis.hset('hash', Object.fromEntries(Array.from({ length: 5_000 }, (_, at) => [at, 'x'])));
    await redis.hset('hash', 'large', Buffer.alloc(maxKeyBytes));
  });
  const large = ['hash', 'string'];
  const small = ['changed', ...medium];

  for (const [user, rules, otherValue, notCompared] of [
    ['may run scripts', ['+@all'], small, large],
    ['may only measure keys', ['+@all', '-eval', '-@scripting'], small, large],
    ['may not measure keys', ['+dump', '+exists', '+pttl'], [], [...small, ...large].sort()],
  ] as const)
    await t.test(`by a user who ${user}`, async () => {
      await a.call('ACL', 'SETUSER', 'reader', 'reset', 'on', '>secret', 'allkeys', ...rules);
      const primary = new LivePrimary(node, { username: 'reader', password: 'secret' });
      const dumpsBefore = await calls(stage, 'dump');
      const found = await compareKeys(
        { copy: await stage.latest(), pattern: '*', progress },
        primary,
        10,
      ).finally(() => primary.close());
      assert.deepEqual(
        [found.missing, found.otherValue, found.notCompared].map((names) => [...names.pages()].flat().sort()),
        [['gone'], otherValue, notCompared],
      );
      assert.ok((await calls(stage, 'dump')) - dumpsBefore <= small.length + 1);
    });

  await t.test('and medium keys are read one request at a time', async () => {
    const primary = new LivePrimary(node);
    const entries = medium.map((key) => ({ database: 0, key: Buffer.from(key) }) as Entry);
    const slices = await Array.fromAsync(primary.dumps(entries)).finally(() => primary.close());
    assert.equal(slices.length, medium.length);
  });

  await t.test('for a comparison with a replica', async () => {
    const keys = new LiveKeys(node, t.signal);
    await keys.open(String(await a.info('run_id')));
    await assert.rejects(
      keys.values([Buffer.from('string')]).finally(() => keys.close()),
      /too large/,
    );
  });

  await t.test('and --replace frees it in the background', async () => {
    assert.equal((await stage.restore({ replace: true })).restored, 7);
    assert.equal(await calls(stage, 'unlink'), large.length + medium.length);
    assert.deepEqual([await a.call('GET', 'hash'), await a.call('DBSIZE')], ['old', 7]);
  });

  await t.test('and a replacement that fails leaves the live value', async () => {
    const primary = new LivePrimary(node);
    const entry = { database: 0, key: Buffer.from('hash') } as Entry;
    const [reply] = await replaceKey(primary, entry, [['RESTORE', 'hash', '0', 'no payload']]).finally(() =>
      primary.close(),
    );
    assert.match(String(reply), /^-ERR/);
    assert.deepEqual([await a.call('GET', 'hash'), await a.call('DBSIZE')], ['old', 7]);
  });
});

test('a large value is restored in parts, with its content and TTL', async (t) => {
  const stage = await BackupStage.start(t);
  const { a } = stage.servers;
  const fill = `
    local pad = string.rep('\\255', ${maxKeyBytes / 256})
    for i = 1, 260 do
      redis.call('APPEND', 'string', i .. pad)
      redis.call('RPUSH', 'list', i .. pad, i)
      redis.call('SADD', 'set', i .. pad)
      redis.call('ZADD', 'zset', i == 1 and '-inf' or i / 7, i .. pad)
      redis.call('HSET', 'hash', i, pad)
    end
    redis.call('PEXPIREAT', 'list', '4000000000123')`;
  await a.call('EVAL', fill, '0');
  await stage.backUp();
  const digest = await a.call('DEBUG', 'DIGEST');
  await a.call('DEL', 'string', 'list', 'set');
  assert.partialDeepStrictEqual(await stage.restore(), { restored: 3, kept: 2 });
  assert.equal((await stage.restore({ replace: true, pattern: '[zh]*' })).restored, 2);
  assert.deepEqual([await a.call('DEBUG', 'DIGEST'), await calls(stage, 'restore')], [digest, 0]);
});

test('a user who may only read and write keys can replace a large one', async (t) => {
  const stage = await BackupStage.start(t);
  const { a } = stage.servers;
  await a.call('SET', 'grown', 'old');
  await stage.backUp();
  await a.call('SETRANGE', 'grown', '1000000', 'x');
  await a.call('ACL', 'SETUSER', 'writer', 'on', '>secret', 'allkeys', '+@read', '+@write');
  const primary = new LivePrimary(stage.nodes[0] as GroupNode, { username: 'writer', password: 'secret' });
  t.after(() => primary.close());
  await restoreKeys({ copy: await stage.latest(), pattern: '*', progress }, primary, true);
  assert.equal(await a.call('GET', 'grown'), 'old');
});
