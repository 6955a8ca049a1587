/** A managed group without a password gets one, on real servers whose config files the controller has rewritten. */
import assert from 'node:assert/strict';
import { appendFile, readFile, rm, stat } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import { Redis } from 'ioredis';
import type { RedisServer, RedisServerOptions } from '../../support/redis/redis-server.ts';
import { RedisStage } from '../../support/redis/redis-stage.ts';

const failover = { fencing: 'BestEffort' };

async function openGroup(t: TestContext, server: RedisServerOptions = {}): Promise<RedisStage> {
  const settings = { 'repl-diskless-sync-delay': '0' };
  const stage = new RedisStage({
    server: { password: '', save: '3600 1', settings, ...server },
    probeMs: 200,
  });
  t.after(() => stage.stop());
  await stage.startServers({ inSync: true });
  stage.writeGroup({ failover });
  stage.startController();
  await stage.untilReady();
  await stage.until('the resync guard', async () => {
    const logins = await Promise.all(stage.nodes.map((node) => node.call('CONFIG', 'GET', 'masterauth')));
    return logins.every((login) => String(login).includes('understudy-group-')) || undefined;
  });
  return stage;
}

const connect = ({ endpoint }: RedisServer): Redis =>
  new Redis({ ...endpoint, protocol: 2, enableReadyCheck: false, retryStrategy: () => null }).on(
    'error',
    () => undefined,
  );

async function isOpen(server: RedisServer): Promise<boolean> {
  const client = connect(server);
  const reply = await client.dbsize().catch(String);
  client.disconnect();
  return !String(reply).includes('NOAUTH');
}

test('rotate-password sets a first password, which holds in a switchover and after restarts', async (t) => {
  const stage = await openGroup(t);
  const program = connect(stage.a);
  t.after(() => program.disconnect());
  await program.client('SETNAME', 'shop');
  const refusal = await stage.command('rotate-password');
  assert.match(refusal.err, /connected without a password.*:\n {2}shop on \S+, connected to a\nTo give/);
  assert.ok(await isOpen(stage.a));

  const resyncs = await stage.a.info('sync_full');
  const { code, out, err } = await stage.command('rotate-password', '--yes');
  assert.equal(code, 0, err);
  assert.match(out, /Every node now requires the password in \S+group\.yaml\.password/);
  assert.equal((await stat(`${stage.file}.password`)).mode & 0o777, 0o600);
  assert.equal(await program.set('order', 1), 'OK');
  for (const server of stage.nodes)
    server.password = (await readFile(`${stage.file}.password`, 'utf8')).trim();
  await stage.a.call('CLIENT', 'KILL', 'TYPE', 'replica');
  await stage.a.fill(1);
  assert.equal(await stage.a.info('sync_full'), resyncs);
  assert.equal((await stage.command('switchover', 'b')).code, 0);

  await stage.killController();
  for (const server of stage.nodes) {
    await server.kill('SIGTERM');
    await server.start();
    assert.equal(await isOpen(server), false, server.name);
  }
  stage.startController();
  await stage.untilPrimary(stage.b);
  await stage.untilReady();
  assert.equal(await stage.a.call('GET', 'order'), '1');
});

test('a requirepass that Redis ignores is reported, and a password in the spec closes that node when it is back', async (t) => {
  const stage = await openGroup(t);
  await stage.until(
    'the rewrite',
    async () => (await readFile(stage.b.configFile, 'utf8')).includes('understudy-group-') || undefined,
  );
  await stage.b.kill('SIGTERM');
  await appendFile(stage.b.configFile, 'requirepass made-up-password\n');
  await stage.b.start();
  const status = await stage.untilStatus('the finding', ({ findings }) =>
    findings?.some(({ reason }) => reason === 'PasswordOverridden'),
  );
  assert.doesNotMatch(JSON.stringify(status), /made-up-password/);
  await stage.b.kill('SIGTERM');
  stage.writeFile('password', 'made-up-password\n');
  stage.writeGroup({ failover, redis: { auth: { passwordFrom: { file: stage.passwordFile } } } });
  await stage.until('a to need the password', async () => !(await isOpen(stage.a)) || undefined);
  stage.b.spawn();
  for (const server of stage.nodes) server.password = 'made-up-password';
  await stage.until('b to need the password', async () => !(await isOpen(stage.b)) || undefined);
  await stage.untilReady();
});

test('a server without a password that is not known to be of the group is left alone', async (t) => {
  const stage = new RedisStage({ server: { password: '' }, probeMs: 200 });
  t.after(() => stage.stop());
  await stage.startServers();
  stage.writeFile('password', 'made-up-password\n');
  stage.writeGroup({ failover, redis: { auth: { passwordFrom: { file: stage.passwordFile } } } });
  stage.startController();
  await stage.untilStatus('the probes', ({ nodes }) =>
    nodes?.every(({ reason }) => reason === 'unauthorised'),
  );
  assert.ok(await isOpen(stage.a));
});

test('rotate-password sets no first password that a restart would lose', async (t) => {
  const stage = await openGroup(t, { mode: 'no config file' });
  assert.match((await stage.command('rotate-password', '--yes')).err, /Nothing was changed\..*not survive/s);
  await assert.rejects(rm(`${stage.file}.password`));
  assert.ok(await isOpen(stage.a));
});
