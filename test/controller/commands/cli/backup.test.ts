import assert from 'node:assert/strict';
import { chmod, readdir, readFile, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { Redis } from 'ioredis';
import type { Backup } from '../../../../controller/adapters/backup/manifest.ts';
import { putRedisOnPath } from '../../../support/redis/redis-binary.ts';
import { GroupStage } from './group-stage.ts';

putRedisOnPath();

/** A running group with some keys, whose backups go to a folder of the test's. */
async function stageWithKeys(
  context: TestContext,
): Promise<{ stage: GroupStage; admin: Redis; folder: string }> {
  const stage = await GroupStage.start({ unit: true });
  context.after(() => stage.stop());
  const text = await readFile(stage.file, 'utf8');
  const backups = join(stage.folder, 'backups');
  await writeFile(stage.file, `${text}  backup: { to: { directory: ${backups} }, keep: 2 }\n`);
  const admin = await stage.pair.primary.admin();
  const batch = admin.pipeline();
  for (let key = 0; key < 500; key += 1) batch.set(`order:${key}`, `value ${key}`);
  batch.hset('positions', { btc: '1.5', eth: '20' });
  batch.set('session', 'x', 'EX', 3_600);
  await batch.exec();
  // By default a server waits 5 s for further replicas before it copies its data.
  const second = await stage.pair.replica.admin();
  for (const server of [admin, second]) await server.config('SET', 'repl-diskless-sync-delay', '0');
  second.disconnect();
  await stage.runController();
  return { stage, admin, folder: join(backups, 'stage') };
}

const said = async (stage: GroupStage, ...args: readonly string[]): Promise<Record<string, unknown>> => {
  const { code, out, err } = await stage.command(...args, '--json');
  const document = JSON.parse(out.trim().split('\n').at(-1) ?? '{}') as Record<string, unknown>;
  return { ...document, code, err };
};

test('a backup is taken from the standby, loaded again, listed, and brings single keys back', async (context) => {
  const { stage, admin, folder } = await stageWithKeys(context);
  const made = await said(stage, 'backup');
  assert.equal(made.code, 0, JSON.stringify(made));
  const backup = made.backup as Backup;
  assert.deepEqual([backup.node, backup.keys, backup.problem], ['b', 502, undefined]);
  assert.match(backup.replicationId, /^[0-9a-f]{40}$/);
  const [data = ''] = (await readdir(folder)).filter((name) => name.endsWith('.gz'));
  assert.ok(data !== '');
  await admin.del('order:7', 'order:8', 'positions');
  await admin.set('order:9', 'changed');
  const diff = await said(stage, 'diff', backup.id);
  assert.deepEqual((diff.missing as string[]).sort(), ['order:7', 'order:8', 'positions']);
  assert.deepEqual(diff.other, ['order:9']);
  const { out: values } = await stage.command('diff', backup.id, '--keys', 'order:9');
  assert.match(values, /not known which side is newer/);
  assert.doesNotMatch(values, /run:/);
  const restored = await said(stage, 'restore', backup.id, '--keys', 'order:*');
  assert.deepEqual([restored.restored, restored.kept], [2, 498]);
  assert.equal(await admin.get('order:9'), 'changed');
  await said(stage, 'restore', backup.id, '--keys', 'order:9', '--replace');
  assert.equal(await admin.get('order:9'), 'value 9');
  await said(stage, 'restore', backup.id, '--keys', 'session', '--replace');
  assert.ok((await admin.ttl('session')) > 3_000);
  const listed = await said(stage, 'backups');
  assert.equal((listed.backups as Backup[]).length, 1);
  const unknown = await stage.command('restore', 'nothing', '--keys', '*');
  assert.match(unknown.err, /There is no backup nothing.*understudy backups/s);
});

test('a damaged backup is told as such, and is no good one', async (context) => {
  const { stage, folder } = await stageWithKeys(context);
  const { backup } = (await said(stage, 'backup')) as unknown as { backup: Backup };
  const file = join(folder, `${backup.id}.rdb.gz`);
  await chmod(file, 0o600);
  await truncate(file, backup.bytes - 100);
  const torn = await stage.command('restore', backup.id, '--keys', '*');
  assert.equal(torn.code, 1);
  assert.match(torn.err, /cannot be read: unexpected end of file/);
  await writeFile(file, 'something else');
  assert.match((await stage.command('diff', backup.id)).err, /cannot be read/);
});
