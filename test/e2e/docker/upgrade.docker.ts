/** Upgrades the Compose file of the latest release, with its keys in snapshots only, under a writer. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { assertNoWriteLost } from '../../support/redis/acknowledged-writes.ts';
import { until } from '../../support/redis/until.ts';
import { assertKeysKept, begin, cliOn, leaveSnapshotIn, scriptsOf } from './guide.ts';
import { buildStandIn, cloneRelease } from './release.ts';
import {
  composeFolder,
  containerOf,
  nodes,
  otherThan,
  proxy,
  publishedPassword,
  settled,
  sh,
} from './trial.ts';

const cli = (node: string, command: string): Promise<string> => cliOn(containerOf(node), command);
const fileOf = (node: string): string => `/var/lib/docker/volumes/understudy_${node}/_data/redis.conf`;
const startsFromAof = (node: string): boolean => /^appendonly yes$/m.test(readFileSync(fileOf(node), 'utf8'));
const upgrade = (): string =>
  scriptsOf('Daily life')
    .find((script) => script.includes('git pull'))
    ?.replace('docker compose build', buildStandIn) ?? '';

async function startRelease(t: TestContext, env = '') {
  const startWriter = begin(t);
  await cloneRelease(t);
  writeFileSync(join(composeFolder, '.env'), env);
  for (const node of nodes) await leaveSnapshotIn(`understudy_${node}`, node === 'redis-a');
  await sh('docker compose up -d');
  await settled();
  assert.deepEqual(nodes.filter(startsFromAof), []);
  return startWriter;
}

/** Waits for the AOF, and shows that it has every write: both servers are killed and restart. */
async function assertAofKeeps(acknowledged: readonly string[]): Promise<void> {
  await until('an AOF on both servers', async () => nodes.every(startsFromAof), { timeoutMs: 120_000 });
  const primary = await settled();
  const both = nodes.map(containerOf).join(' ');
  const written = [...acknowledged];
  await until('a written AOF', async () =>
    /aof_buffer_length:0/.test(await cli(primary, 'info persistence')),
  );
  await sh(`docker kill ${both}; docker compose restart controller; docker start ${both}`);
  await settled();
  for (const node of nodes) await assertKeysKept(containerOf(node));
  await assertNoWriteLost(written, proxy);
}

test('docker compose up after a pull keeps every write and the password of .env, and brings the AOF', async (t) => {
  const password = 'the-owners-own-password';
  const writer = (await startRelease(t, `REDIS_PASSWORD=${password}\n`))({ ...proxy, password });
  await writer.progress();
  await sh(`git pull --autostash; ${buildStandIn}; docker compose up -d`);
  await writer.progress();
  assert.equal(proxy.password, password);
  await assertAofKeeps(writer.acknowledged);

  await sh('rm .env; docker compose up -d');
  await writer.progress();
  assert.equal(proxy.password, password);
});

test("the guide's upgrade loses nothing if each Redis is killed while it writes its first AOF", async (t) => {
  const writer = (await startRelease(t))(proxy);
  await writer.progress();
  // Each rewrite now takes 100 s, until that server restarts.
  for (const node of nodes) await cli(node, 'config set rdb-key-save-delay 1000');
  await sh(upgrade());
  const isRewriting = async (node: string): Promise<boolean> =>
    /aof_rewrite_in_progress:1/.test(await cli(node, 'info persistence').catch(() => ''));
  const primary = await settled();
  for (const node of [otherThan(primary), primary]) {
    await until(`the first AOF of ${node}`, () => isRewriting(node), { everyMs: 200, timeoutMs: 120_000 });
    assert.ok(!startsFromAof(node));
    const since = new Date().toISOString();
    // Replication is asynchronous, so any crash of the primary may cost the write that is under way.
    if (node === primary) await cli(node, 'client pause 10000 write');
    await sh(`docker kill ${containerOf(node)}; sed -i /^rdb-key-save-delay/d ${fileOf(node)}`);
    await writer.progress();
    await sh(`docker start ${containerOf(node)}`);
    await until(`${node} to load its snapshot`, async () =>
      /keys loaded: \d{6}/.test(await sh(`docker logs --since ${since} ${containerOf(node)}`)),
    );
    await settled();
    await writer.progress();
  }
  await assertAofKeeps(writer.acknowledged);

  assert.equal(proxy.password, publishedPassword);
  assert.match(await sh('docker compose logs permissions'), /that password is published/);
  assert.match(await sh('docker compose exec controller understudy doctor || :'), /is\s+published/);
});

test('a server whose file asks for an AOF that it never finished starts from its snapshot', async (t) => {
  begin(t);
  await leaveSnapshotIn('understudy_redis-a');
  await sh(`cd ${join(fileOf('redis-a'), '..')}; echo appendonly yes >redis.conf
    mkdir appendonlydir; echo x >appendonlydir/temp-appendonly.aof.incr; echo x >temp-rewriteaof-7.aof; chown -R 999 .`);
  await sh('docker compose up -d redis-a');
  await assertKeysKept(containerOf('redis-a'));
});

test('a server that is stopped while it writes its first AOF saves its snapshot', async (t) => {
  begin(t);
  await leaveSnapshotIn('understudy_redis-a');
  await sh('docker compose up -d redis-a');
  await assertKeysKept(containerOf('redis-a'));
  // Only the process that writes the AOF is slow.
  for (const setting of ['rdb-key-save-delay 1000', 'appendonly yes', 'rdb-key-save-delay 0'])
    await cli('redis-a', `config set ${setting}`);
  await cli('redis-a', 'set order 1');
  await sh('docker compose restart redis-a');
  await assertKeysKept(containerOf('redis-a'));
  assert.equal(await cli('redis-a', 'get order'), '1');
});
