/** `teardown` for a controller that is no systemd service, on real servers with data in snapshots only. */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { existsSync, readdirSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { DatabaseStage, postgresForFile } from '../../controller/adapters/stores/postgres/database-stage.ts';
import { ControllerProcess, runCommand } from '../../support/controller/controller-process.ts';
import type { RedisServer, RedisServerOptions } from '../../support/redis/redis-server.ts';
import { RedisStage } from '../../support/redis/redis-stage.ts';

const keys = 2_000;
const postgres = postgresForFile('directly');

const setting = async (server: RedisServer, name: string) =>
  ((await server.call('CONFIG', 'GET', name)) as string[])[1];

async function servers(t: TestContext, server: RedisServerOptions = {}): Promise<RedisStage> {
  const stage = new RedisStage({
    server: { save: '3600 1', settings: { 'repl-diskless-sync-delay': '0' }, ...server },
    probeMs: 200,
  });
  t.after(() => stage.stop());
  await stage.startServers({ inSync: true });
  await stage.a.fill(keys);
  stage.writeGroup({ failover: { fencing: 'BestEffort' } });
  return stage;
}

const untilFenced = (stage: RedisStage, primary: RedisServer) =>
  stage.until('the write fence and the resync guard', async () => {
    const isGuarded = (await setting(primary, 'masteruser'))?.startsWith('understudy-');
    return (isGuarded && (await setting(primary, 'min-replicas-to-write')) === '1') || undefined;
  });

async function managed(t: TestContext, server?: RedisServerOptions): Promise<RedisStage> {
  const stage = await servers(t, server);
  stage.startController();
  await stage.untilReady();
  await untilFenced(stage, stage.a);
  return stage;
}

async function tearDown(stage: RedisStage): Promise<string> {
  const { code, out, err } = await stage.command('teardown', '--yes');
  assert.equal(code, 0, err);
  return out;
}

/** The primary restarts alone and accepts writes, and the standby then replicates them. */
async function assertOrdinary(primary: RedisServer, standby: RedisServer): Promise<void> {
  await standby.kill('SIGTERM');
  await primary.restart();
  assert.equal(await primary.call('SET', 'alone', 1), 'OK');
  await standby.start();
  await standby.untilLinked();
  await primary.fill(1, { prefix: 'together' });
  for (const server of [primary, standby]) {
    assert.equal(await server.keys(), keys + 2);
    assert.equal(await setting(server, 'masteruser'), '');
    assert.equal(await setting(server, 'repl-backlog-ttl'), '3600');
  }
}

test('a teardown beside the controller leaves the roles of the last switchover, also after restarts', async (t) => {
  const stage = await managed(t);
  assert.equal((await stage.command('switchover', 'b')).code, 0);
  await untilFenced(stage, stage.b);
  assert.match(await tearDown(stage), /stage is no longer managed\. b stays primary/);
  await stage.killController();
  await assertOrdinary(stage.b, stage.a);
  assert.deepEqual(
    readdirSync(stage.folder).filter((name) => name.startsWith('group.')),
    ['group.yaml.removed'],
  );
  assert.match(await tearDown(stage), /nothing to undo/);
  assert.match((await runCommand(['teardown', '--file', stage.folder])).out, /nothing to undo/);
});

test('a teardown needs no controller', async (t) => {
  const stage = await managed(t);
  await stage.killController();
  await tearDown(stage);
  await assertOrdinary(stage.a, stage.b);
});

test('a teardown lifts the write fence even if the status is lost', async (t) => {
  const stage = await managed(t);
  await stage.killController();
  await rm(join(stage.folder, 'group.status.json'));
  const empty = join(stage.folder, 'empty');
  const { code, err } = await stage.command('--state-dir', empty, 'teardown', '--yes');
  assert.equal(code, 0, err);
  await stage.b.kill('SIGTERM');
  await stage.a.restart();
  assert.equal(await stage.a.call('SET', 'alone', 1), 'OK');
  await stage.b.start();
  await stage.b.untilLinked();
});

test('a teardown frees the primary while the standby is down, and continues when that is back', async (t) => {
  const stage = await managed(t);
  await stage.killController();
  await stage.b.kill('SIGTERM');
  const first = await stage.command('teardown', '--yes');
  assert.equal(first.code, 1);
  assert.match(first.err, /b did not confirm the change/);
  assert.equal(await stage.a.call('SET', 'key:0', 1), 'OK');
  await stage.b.start();
  await stage.b.untilLinked();
  await tearDown(stage);
  await assertOrdinary(stage.a, stage.b);
});

test('a teardown changes nothing while the primary is down, nor without --yes', async (t) => {
  const stage = await managed(t);
  await stage.killController();
  assert.match((await stage.command('teardown')).err, /Nothing was changed.*--yes/);
  assert.equal(await setting(stage.a, 'min-replicas-to-write'), '1');
  await stage.a.kill();
  const { code, err } = await stage.command('teardown', '--yes');
  assert.notEqual(code, 0);
  assert.match(err, /Nothing was changed, because no node answers as the primary/);
  assert.ok(existsSync(stage.file));
  assert.match((await setting(stage.b, 'masteruser')) ?? '', /^understudy-/);
});

test('a teardown names a server that cannot save its role, and finds the group by UNDERSTUDY_FILE', async (t) => {
  const stage = await managed(t, { mode: 'no config file' });
  const env = { UNDERSTUDY_FILE: stage.file };
  const { code, out } = await runCommand(['teardown', '--yes', '--json'], { env });
  assert.equal(code, 0);
  assert.match(JSON.parse(out).advice, /Redis on b cannot save its settings.* makes a the primary/);
  assert.equal(await setting(stage.a, 'min-replicas-to-write'), '0');
});

test('a teardown of a group that no controller has run writes no config file', async (t) => {
  const stage = await servers(t);
  await tearDown(stage);
  assert.doesNotMatch(String(await stage.a.call('INFO', 'commandstats')), /config\|rewrite/);
});

test('a teardown takes a group out of its database, and keeps its spec in a file', async (t) => {
  const stage = await servers(t);
  const database = await DatabaseStage.raise(postgres());
  t.after(() => database.dispose());
  const store = ['--database-from', database.file, '--state-dir', database.folder];
  assert.equal((await runCommand(['apply', '-f', stage.file, ...store])).code, 0);
  stage.controllers.push(new ControllerProcess(['run', ...store]));
  await untilFenced(stage, stage.a);
  const { code, err } = await runCommand(['teardown', '--yes', ...store]);
  assert.equal(code, 0, err);
  assert.match((await runCommand(['status', ...store])).err, /The database has no group/);
  assert.ok(existsSync(join(database.folder, 'stage.database.yaml.removed')));
  await stage.killController();
  await assertOrdinary(stage.a, stage.b);
});

test('a teardown waits for the end of a password rotation, and ends it itself without a controller', async (t) => {
  const stage = await managed(t);
  const previous = stage.a.password;
  assert.equal((await stage.command('rotate-password')).code, 0);
  const refusal = await stage.command('teardown', '--yes');
  assert.match(refusal.err, /Nothing was changed.*rotation is unfinished.*rotate-password --finish/s);
  assert.equal(await stage.a.call('PING'), 'PONG');
  const plan = await stage.command('teardown', '--dry-run');
  assert.match(plan.out, /ordinary replication.*would be refused.*rotate-password --finish.*Dry run/s);

  await stage.killController();
  assert.match(Object.values(await stage.command('teardown')).join('\n'), /previous password is revoked/);
  await tearDown(stage);
  for (const server of stage.nodes) server.password = (await readFile(stage.passwordFile, 'utf8')).trim();
  await assertOrdinary(stage.a, stage.b);
  for (const server of stage.nodes)
    assert.doesNotMatch(String(await server.call('ACL', 'LIST')), new RegExp(hash('sha256', previous)));
});
