import assert from 'node:assert/strict';
import { mkdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { RedisServer } from '../../support/redis/redis-server.ts';
import { RealGroup } from './real-group.ts';

const spec = { redis: { config: { appendonly: 'yes' } } };

async function withSnapshots(t: TestContext): Promise<RealGroup> {
  const group = await RealGroup.start(t, { config: { all: ['save 900 1'] } });
  await group.a.fill(100);
  return group;
}

const isSaved = async ({ configFile }: RedisServer): Promise<boolean> =>
  /^appendonly yes$/m.test(await readFile(configFile, 'utf8'));

const untilSaved = (group: RealGroup): Promise<unknown> =>
  group.until('appendonly yes in each file', async () => (await isSaved(group.a)) && isSaved(group.b));

test('a node that is promoted and killed during its first rewrite restarts from its RDB, not an earlier AOF', async (t) => {
  const group = await withSnapshots(t);
  const { a, b } = group;
  await b.call('CONFIG', 'SET', 'appendonly', 'yes');
  await group.until('the earlier AOF', async () => Number(await b.info('aof_base_size')) > 0);
  await b.call('CONFIG', 'SET', 'appendonly', 'no');
  await a.fill(100, { prefix: 'later' });
  await b.call('SAVE');
  await b.call('CONFIG', 'SET', 'rdb-key-save-delay', 1_000_000);
  group.writeGroup(spec);
  await group.until('the rewrite', async () => (await b.info('aof_rewrite_in_progress')) === '1');

  await group.killController();
  group.writeGroup({ ...spec, primary: 'b' });
  group.startController();
  await group.untilPrimary(b);
  await group.until('its new role', async () => !/^replicaof/m.test(await readFile(b.configFile, 'utf8')));
  await group.killController();
  await b.kill();
  await b.start(['--rdb-key-save-delay', '0']);
  assert.equal(await b.keys(), 200);

  group.startController();
  await untilSaved(group);
});

test('a primary whose first AOF fails goes on without it, and gets it once the cause is gone', async (t) => {
  const group = await withSnapshots(t);
  const { a } = group;
  await a.call('CONFIG', 'SET', 'rdb-key-save-delay', 10_000);
  group.writeGroup(spec);
  await group.until('the rewrite', async () => (await a.info('aof_rewrite_in_progress')) === '1');
  // Redis cannot rename its new file to that of a folder.
  const blockers = ['appendonly.aof', 'appendonlydir/appendonly.aof.manifest'].map((name) =>
    join(a.directory, name),
  );
  for (const blocker of blockers) {
    await rm(blocker, { force: true });
    await mkdir(blocker, { recursive: true });
  }
  await group.until('the finding', ({ findings }) =>
    findings?.some(({ subject }) => subject === 'a/appendonly'),
  );
  assert.equal(await a.info('aof_enabled'), '0');
  assert.equal(await isSaved(a), false);
  await a.fill(1, { prefix: 'later' });

  for (const blocker of blockers) await rm(blocker, { recursive: true });
  await untilSaved(group);
});
