import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import { attempt } from '../../../crd/attempt.ts';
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

/** As the kernel does when memory runs out. */
async function killRewrite({ pid }: RedisServer): Promise<void> {
  const children = await readFile(`/proc/${pid}/task/${pid}/children`, 'utf8');
  for (const child of children.match(/\d+/g) ?? []) attempt(() => process.kill(Number(child), 'SIGKILL'));
}

test('a primary whose first AOF fails goes on without it, and gets it once the cause is gone', async (t) => {
  const group = await withSnapshots(t);
  const { a } = group;
  await a.call('CONFIG', 'SET', 'rdb-key-save-delay', 1_000_000);
  group.writeGroup(spec);
  await group.until('the finding', async ({ findings }) => {
    await killRewrite(a);
    return findings?.some(({ subject }) => subject === 'a/appendonly');
  });
  assert.equal(await a.info('aof_enabled'), '0');
  assert.equal(await isSaved(a), false);
  await a.fill(1, { prefix: 'later' });

  await a.call('CONFIG', 'SET', 'rdb-key-save-delay', 0);
  await untilSaved(group);
});
