import assert from 'node:assert/strict';
import { mkdir, readdir, readFile, rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { gunzipSync } from 'node:zlib';
import { backupsIn } from '../../../controller/adapters/backup/backups.ts';
import { DirectoryStore } from '../../../controller/adapters/backup/directory-store.ts';
import { joinParts } from '../../../controller/adapters/backup/join-parts.ts';
import { hasTwoParts } from '../../../controller/adapters/backup/manifest.ts';
import { keysOf } from '../../../controller/commands/demo/traffic/acked-keys.ts';
import { Traffic } from '../../../controller/commands/demo/traffic/traffic.ts';
import { writeDataSet } from '../../bench/sizes/data-set.ts';
import { ControllerProcess } from '../../support/controller/controller-process.ts';
import { assertNoWriteLost } from '../../support/redis/acknowledged-writes.ts';
import { putRedisOnPath } from '../../support/redis/redis-binary.ts';
import { RedisStage } from '../../support/redis/redis-stage.ts';

const patiently = { timeoutMs: 60_000, everyMs: 20 };

for (const [when, hasRoom, isJoined] of [
  ['the backlog has them', true, true],
  ['the backlog has lost them', false, true],
  ['its parts cannot be joined', true, false],
] as const)
  test(`an undo brings back the writes during its backup, if ${when}`, async (t) => {
    putRedisOnPath();
    const stage = new RedisStage({
      server: { config: hasRoom ? [] : ['maxmemory 100mb'], settings: { 'repl-backlog-size': '1mb' } },
    });
    t.after(() => stage.stop());
    await stage.startServers({ inSync: true });
    const { a, b } = stage;
    const directory = join(stage.folder, 'backups');
    const run = async (...args: string[]) => {
      const { code, out, err } = await stage.command(...args);
      assert.equal(code, 0, out + err);
      return err;
    };
    stage.writeGroup({ backup: { to: { directory } } });
    await run('backup');
    await writeDataSet(a, { shape: 'values', megabytes: 70 });
    stage.startController();
    await stage.untilReady();
    const traffic = await Traffic.start({ endpoints: [a], password: a.password, writers: 1, restMs: 2 });
    t.after(() => traffic.close());
    const isSplit = (await a.info('redis_version'))?.startsWith('6.') === false;

    const inStore = (name = '') => join(directory, 'stage', name);
    const named = async (part: string) => (await readdir(inStore())).filter((name) => name.includes(part));

    const restored = run('restore', 'latest', '--yes');
    if (isSplit) {
      await stage.until('the first part', async () => (await named('.base.gz')).length > 0, patiently);
      const [first = ''] = await named('.base.gz');
      if (!isJoined) await mkdir(inStore(first.replace(/base.*/, 'rdb.gz')));
      const script = "for _ = 1, ARGV[1] do redis.call('set', 'late', string.rep('x', 1000000)) end";
      await a.call('EVAL', script, 0, hasRoom ? 3 : 12);
    }
    const said = await restored;
    await traffic.stop();
    const undo = (await stage.status()).restores?.undo?.backup ?? '';
    const isInParts = isSplit && !isJoined;
    assert.equal(said.includes('stays in two parts'), isInParts, said);
    assert.equal((await named('.gz')).length, isInParts ? 4 : 2);
    assert.equal(await b.keys(), 0);

    await stage.untilReady();
    await run('restore', undo, '--keys', 'late');
    assert.equal(await b.keys(), Number(isSplit));
    await run('restore', '--undo', '--yes');
    const { acked } = await traffic.report();
    for (const node of [a, b]) await assertNoWriteLost(keysOf(acked), node.address);
    await stage.until('the usual settings', async ({ internal }) => {
      const delay = String(await a.call('CONFIG', 'GET', 'repl-diskless-sync-delay'));
      return internal?.temporarySettings === undefined && delay.endsWith(',5');
    });
    assert.equal(await a.info('repl_backlog_size'), '1048576');
    assert.doesNotMatch(JSON.stringify(await stage.status()), /ManualChangeUndone/);

    if (isInParts) await rmdir(inStore(`${undo}.rdb.gz`)).then(() => run('backup'));
    assert.deepEqual(
      (await named(undo)).sort(),
      ['json', 'rdb.gz', 'undo'].map((end) => `${undo}.${end}`),
    );
    assert.equal(JSON.parse(await readFile(inStore(`${undo}.json`), 'utf8')).format, 1);
    assert.equal(gunzipSync(await readFile(inStore(`${undo}.rdb.gz`))).includes('\x00\x04late'), isSplit);
  });

test('writes that exceed the backlog during the load are saved for the undo, with their expiry times', async (t) => {
  putRedisOnPath();
  // Leaves room for a backlog of about 20 MB.
  const stage = new RedisStage({
    server: { config: ['maxmemory 160mb'], settings: { 'repl-backlog-size': '1mb' } },
  });
  t.after(() => stage.stop());
  await stage.startServers({ inSync: true });
  const { a, b } = stage;
  const directory = join(stage.folder, 'backups');
  stage.writeGroup({ backup: { to: { directory } } });
  await a.fill(1_000);
  await stage.command('backup');
  await writeDataSet(a, { shape: 'values', megabytes: 70 });
  await b.call('CONFIG', 'SET', 'key-load-delay', 10_000);
  stage.startController();
  await stage.untilReady();

  const restored = stage.command('restore', 'latest', '--yes');
  await stage.untilStatus('the load', ({ restores }) => restores?.open?.step === 'Load', patiently);
  const backlogBytes = Number(await a.info('repl_backlog_size'));
  const fullResyncs = await a.info('sync_full');
  // No script: before Redis 6.2.7, those pass the write fence.
  const write = async (key: string) => {
    await a.call('SET', 'big', 'x'.repeat(500_000), 'PX', 50);
    return a.call('SET', key, 1, 'EX', 600);
  };
  const acknowledged: string[] = [];
  for (let key = 'ack:0'; await write(key).catch(() => false); key = `ack:${acknowledged.length}`) {
    acknowledged.push(key);
    await delay(50);
  }
  const stoppedAt = Date.now();
  await b.call('CONFIG', 'SET', 'key-load-delay', 0);
  assert.equal((await restored).code, 0);
  assert.ok(acknowledged.length * 500_000 > backlogBytes, `${acknowledged.length} writes`);
  // A whole backup during the stop would count as one.
  const isSplit = (await a.info('redis_version'))?.startsWith('6.') === false;
  assert.equal((await a.info('sync_full')) === fullResyncs, isSplit);

  assert.equal((await stage.command('restore', '--undo', '--yes')).code, 0);
  await assertNoWriteLost(acknowledged, a.address);
  const leftMs = 600_000 - (Date.now() - stoppedAt);
  assert.ok(Number(await a.call('PTTL', 'ack:0')) < leftMs);
});

test('the data and the later writes stay as a backup when the primary crashes during the load', async (t) => {
  putRedisOnPath();
  const stage = new RedisStage();
  t.after(() => stage.stop());
  await stage.startServers({ inSync: true });
  const { a, b } = stage;
  stage.writeGroup({ backup: { to: { directory: join(stage.folder, 'backups') } } });
  await a.fill(1_000);
  await stage.command('backup');
  await writeDataSet(a, { shape: 'values', megabytes: 70 });
  await b.call('CONFIG', 'SET', 'key-load-delay', 10_000);
  stage.startController();
  await stage.untilReady();
  const [keys, server] = [await a.keys(), await a.info('redis_version')];

  const command = new ControllerProcess(['--file', stage.file, 'restore', 'latest', '--yes']);
  t.after(() => command.child.kill('SIGKILL'));
  await stage.untilStatus('the load', ({ restores }) => restores?.open?.step === 'Load', patiently);
  // Redis 6.2 has no second part.
  const isSplit = server?.startsWith('6.') === false;
  const reads = await a.info('sync_partial_ok');
  await a.call('SET', 'late', 1);
  if (isSplit)
    await stage.until('a read', async () => (await a.info('sync_partial_ok')) !== reads, patiently);
  process.kill(Number(await a.info('process_id')), 'SIGKILL');
  await stage.untilStatus('the end', ({ restores }) => restores?.last?.failure !== undefined, patiently);
  const store = new DirectoryStore(join(stage.folder, 'backups', 'stage'));
  const newest = async () => (await backupsIn(store))[0] ?? assert.fail('no backup');
  await stage.until('the second part', async () => (await newest()).isFirstPart !== true, patiently);
  const backup = await newest();
  assert.equal(backup.id, (await stage.status()).restores?.last?.ahead);
  if (hasTwoParts(backup)) await joinParts({ store }, backup);
  assert.equal((await newest()).keys, keys + Number(isSplit));
});

test("a small restore does not keep clients waiting for Redis's delay before a copy", async (t) => {
  const stage = new RedisStage({ server: { config: ['repl-diskless-sync yes'] } });
  t.after(() => stage.stop());
  await stage.startServers({ inSync: true });
  const { a } = stage;
  stage.writeGroup({ backup: { to: { directory: join(stage.folder, 'backups') } } });
  assert.equal((await stage.command('backup')).code, 0);
  stage.startController();
  await stage.untilReady();
  const delayOnA = async () => ((await a.call('CONFIG', 'GET', 'repl-diskless-sync-delay')) as string[])[1];
  assert.equal(await delayOnA(), '5');
  const restored = stage.command('restore', 'latest', '--yes');
  await stage.until('the delay to be ended', async () => (await delayOnA()) === '0', patiently);
  assert.equal((await restored).code, 0);
  await stage.until('the delay to be back', async () => (await delayOnA()) === '5', patiently);
});
