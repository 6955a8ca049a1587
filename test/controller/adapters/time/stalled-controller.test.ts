import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { openSession } from '../../../../controller/adapters/hosts/ssh/transport/open-session.ts';
import { SshSession } from '../../../../controller/adapters/hosts/ssh/transport/ssh-session.ts';
import { connectPostgres } from '../../../../controller/adapters/postgres/connect.ts';
import { RedisNode } from '../../../../controller/adapters/redis/redis-node.ts';
import { Database } from '../../../../controller/adapters/stores/postgres/database.ts';
import { Secret } from '../../../../controller/ports/secret.ts';
import { PostgresServer } from '../../../support/postgres/postgres-server.ts';
import { TlsAuthority } from '../../../support/redis/tls-authority.ts';
import { startTlsRedis } from '../../../support/redis/tls-redis.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { forcedNode } from '../hosts/ssh/forced-node.ts';
import { hostAt, startServer } from '../hosts/ssh/ssh-stage.ts';

const stall = (ms: number): unknown => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

/** Each of the first turns of the event loop takes `ms`, and ends with the timers. */
async function starved<T>(ms: number, work: () => Promise<T>, turns = Infinity): Promise<T> {
  await turn();
  let isOver = false;
  const result = work().finally(() => {
    isOver = true;
  });
  result.catch(() => undefined);
  // What needs no I/O is sent before the first stall.
  await new Promise((resolve) => process.nextTick(resolve));
  for (let count = 0; !isOver && count < turns; count += 1) {
    stall(ms);
    await turn();
  }
  return result;
}

async function redisOverTls(t: TestContext) {
  const authority = await TlsAuthority.create();
  t.after(() => authority.remove());
  const { server, tlsPort } = await startTlsRedis({
    authority,
    certificate: await authority.issue('IP:127.0.0.1'),
  });
  t.after(() => server.stop());
  const node = new RedisNode({
    host: '127.0.0.1',
    port: tlsPort,
    tls: { ca: await authority.pem() },
    password: new Secret(server.password),
    managedSettings: [],
    connectionName: 'understudy:test',
  });
  t.after(() => node.close());
  return { server, node };
}

test('a starved controller logs in to Redis, probes it, claims it and changes it', async (t) => {
  const { node } = await redisOverTls(t);
  assert.equal((await starved(600, () => node.observe())).state, 'answers');
  await node.observe();
  assert.equal((await starved(600, () => node.claim(1))).kind, 'done');
  assert.equal((await starved(600, () => node.resumeWrites())).kind, 'done');
});

test('a stall before the write delays a probe, and keeps a change from being sent', async (t) => {
  const { node } = await redisOverTls(t);
  await node.observe();
  await node.claim(1);
  const [probe, change] = [node.observe(), node.pauseWrites(1_000)];
  stall(2_300);
  assert.deepEqual([(await probe).state, (await change).kind], ['answers', 'refused']);
});

test('a starved controller still finds that Redis hangs', async (t) => {
  const { server, node } = await redisOverTls(t);
  await server.kill('SIGSTOP');
  const view = await starved(130, () => node.observe());
  await server.kill('SIGCONT');
  assert.equal(view.state, 'silent');
});

test('an SSH login and a command outlast stalls', async (t) => {
  const server = await startServer(t);
  const session = await starved(700, () => openSession(server.login(), 2_000), 3);
  assert.ok(session instanceof SshSession);
  t.after(() => session.close());
  const ran = await starved(1_100, () => session.run({ command: 'true', limitMs: 1_000 }), 1);
  assert.deepEqual([ran.kind, session.isOpen], ['ended', true]);
});

test('a host is not unreachable because the controller stalled in its first probe', async (t) => {
  const server = await startServer(t, {
    answer: forcedNode({ uptime: 1000, epoch: 3, lease: 'absent - -' }),
  });
  const host = hostAt(t, server.login(), { probeMs: 2_000 });
  assert.equal((await starved(2_100, () => host.observe(), 1)).state, 'answers');
});

test('PostgreSQL and a starved controller', async (t) => {
  const server = await PostgresServer.start();
  t.after(() => server.stop());
  const file = join(temporaryFolder(t), 'url');
  await writeFile(file, server.url, { mode: 0o600 });
  const database = new Database(file, 1_000);
  t.after(() => database.close());
  const session = (limitMs?: number) => database.run(() => 'SELECT pg_backend_pid()', limitMs);
  const first = await session(10_000);

  await t.test('an answer that has arrived counts', async () => {
    assert.deepEqual(await starved(1_100, session), first);
  });

  await t.test('a statement whose time ran out is not sent, and the session stays', async () => {
    const late = session(100);
    stall(150);
    await assert.rejects(late, { isUnknown: false });
    assert.deepEqual(await session(), first);
  });

  await t.test('a login succeeds, and a query without an answer still ends', async () => {
    const { client } = await starved(1_600, () => connectPostgres(`${server.url}?sslmode=disable`, 1_500), 2);
    await assert.rejects(client.query('SELECT pg_sleep(30)'), /timeout/);
    await client.end();
  });
});
