import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import type { RedisServer, RedisServerOptions } from '../../support/redis/redis-server.ts';
import { RedisStage } from '../../support/redis/redis-stage.ts';

/** Two servers with snapshots and no host. The file of b has `replicaof`. */
async function staged(t: TestContext, server: RedisServerOptions = {}): Promise<RedisStage> {
  const settings = { 'repl-diskless-sync-delay': '0' };
  const stage = new RedisStage({ server: { save: '3600 1', settings, ...server }, probeMs: 200 });
  t.after(() => stage.stop());
  await stage.startServers({ inSync: true });
  await stage.a.call('SET', 'before', 1);
  stage.writeGroup();
  return stage;
}

function dropReplicaOf({ configFile }: RedisServer): void {
  writeFileSync(configFile, readFileSync(configFile, 'utf8').replace(/^replicaof .*$/m, ''));
}

/** Fails over to b, writes there, and restarts both servers before the controller. `args` are those of b. */
async function assertRebootKeepsWrites(stage: RedisStage, args: readonly string[] = []): Promise<void> {
  const { a, b } = stage;
  await a.kill();
  await stage.untilPrimary(b);
  await stage.until('a write', () => b.call('SET', 'after', 1).catch(() => undefined));
  await stage.killController('SIGTERM');
  await b.kill('SIGTERM');
  await a.start();
  const logged = b.log.length;
  await b.start(args);
  if (args.length > 0)
    await stage.until('a refused login', () => b.log.includes('WRONGPASS', logged) || undefined);
  stage.startController();
  await stage.until('the write on the old primary', () => a.call('GET', 'after').catch(() => undefined));
  assert.equal(await b.call('EXISTS', 'before', 'after'), 2);
}

test('a standby that would start as a replica again takes over only after its restart without replicaof', async (t) => {
  const stage = await staged(t, { mode: 'no config file' });
  stage.startController();
  await stage.untilCondition('FailoverReady', 'CandidateStartsAsReplica');
  const refused = await stage.command('switchover', 'b');
  assert.match(refused.err.replace(/\s+/g, ' '), /b was started with replicaof/);

  dropReplicaOf(stage.b);
  await stage.b.restart();
  await stage.untilCondition('FailoverReady', 'ConfigFileNotWritten');
  await stage.b.untilLinked();
  await stage.untilReady();
  await assertRebootKeepsWrites(stage);
});

test('such a standby replaces a dead primary only on request, also under the next controller', async (t) => {
  // The controller does not rewrite the file of a server with ACL users that it cannot inspect.
  const stage = await staged(t, { config: ['user shop on nopass ~* +@all'] });
  stage.startController();
  await stage.untilCondition('FailoverReady', 'CandidateStartsAsReplica');
  await stage.killController();
  await stage.a.kill();
  stage.startController();
  await stage.untilStatus('the offer', (status) =>
    /anyway, run: understudy .*switchover b/.test(JSON.stringify(status)),
  );
  assert.match(String(await stage.b.call('ROLE')), /^slave/);
  await stage.command('switchover', 'b');
  await stage.untilPrimary(stage.b);
});

test('replicaof on the command line loses nothing beside a file that holds the resync guard', async (t) => {
  const stage = await staged(t, { appendonly: true });
  const args = ['--replicaof', stage.a.host, String(stage.a.port)];
  dropReplicaOf(stage.b);
  await stage.b.kill();
  await stage.b.start(args);
  stage.startController();
  await stage.untilReady();
  await assertRebootKeepsWrites(stage, args);
});
