import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { RedisNodeOptions } from '../../../../controller/adapters/redis/options.ts';
import { RedisNode } from '../../../../controller/adapters/redis/redis-node.ts';
import { Secret } from '../../../../controller/ports/secret.ts';
import { fenceValues } from '../../../../reconcilers/facts/closed-to-writes.ts';
import { startPair } from '../../../support/redis/redis-pair.ts';
import { RedisServer } from '../../../support/redis/redis-server.ts';
import { TlsAuthority } from '../../../support/redis/tls-authority.ts';
import { startTlsRedis } from '../../../support/redis/tls-redis.ts';

type Address = Pick<RedisNodeOptions, 'port' | 'tls'>;

function node(t: TestContext, { port, tls }: Address, password?: string): RedisNode {
  const made = new RedisNode({
    host: '127.0.0.1',
    port,
    ...(tls && { tls }),
    ...(password !== undefined && { password: new Secret(password) }),
    managedSettings: [],
    connectionName: 'understudy:test',
    connectTimeoutMs: 5_000,
    commandTimeoutMs: 1_000,
  });
  t.after(() => made.close());
  return made;
}

/** The replica hangs while it is promoted. When it goes on, the controller has given up and closed the connection. */
async function promoteWhileHung(t: TestContext, replica: RedisServer, address: Address): Promise<string> {
  const controller = node(t, address, replica.password);
  await controller.observe();
  assert.deepEqual(await controller.claim(1), { kind: 'done' });
  await replica.kill('SIGSTOP');
  assert.equal((await controller.promote()).kind, 'unknown');
  await replica.kill('SIGCONT');
  const admin = await replica.admin();
  // Redis has read all that was in its sockets before it closes one: the controller's is gone by then.
  for (;;) if (!String(await admin.client('LIST')).includes('understudy:test')) break;
  return String(await admin.info('replication')).match(/role:(\w+)/)?.[1] ?? '';
}

test('an order to promote that a hung replica finds when it goes on is not carried out', async (t) => {
  const { replica, stop } = await startPair();
  t.after(stop);
  assert.equal(await promoteWhileHung(t, replica, replica), 'slave');
});

test('the same holds with TLS', async (t) => {
  const authority = await TlsAuthority.create();
  t.after(() => authority.remove());
  const certificate = await authority.issue('IP:127.0.0.1');
  const primary = await startTlsRedis({ authority, certificate });
  t.after(() => primary.server.stop());
  const replica = await startTlsRedis({ authority, certificate, primary });
  t.after(() => replica.server.stop());
  const address = { port: replica.tlsPort, tls: { ca: await authority.pem() } };
  assert.equal(await promoteWhileHung(t, replica.server, address), 'slave');
});

const harmful: Readonly<Record<string, (controller: RedisNode) => Promise<{ kind: string }>>> = {
  'role change': (controller) => controller.follow({ host: '127.0.0.1', port: 1 }),
  pause: (controller) => controller.pauseWrites(600_000),
  'write fence': (controller) => controller.setConfig({ 'min-replicas-to-write': fenceValues.fenced }),
};

for (const [name, send] of Object.entries(harmful))
  test(`a ${name} that arrives after its controller has died is not carried out`, async (t) => {
    const redis = await RedisServer.start();
    t.after(() => redis.stop());
    const closed = Promise.withResolvers<unknown>();
    // The kernel of a dead process delivers what was sent, and closes the connection without a reset.
    const kernel = createServer((client) => {
      const server = connect(redis.port, '127.0.0.1').on('close', closed.resolve);
      client.on('error', () => server.destroy());
      client.pipe(server).pipe(client);
    }).listen(0, '127.0.0.1');
    t.after(() => kernel.close());
    await once(kernel, 'listening');
    const controller = node(t, kernel.address() as AddressInfo, redis.password);
    assert.deepEqual(await controller.claim(1), { kind: 'done' });
    await redis.kill('SIGSTOP');
    assert.equal((await send(controller)).kind, 'unknown');
    await closed.promise;
    await redis.kill('SIGCONT');
    const admin = await redis.admin();
    for (;;) if (!String(await admin.client('LIST')).includes('understudy:test')) break;
    assert.equal(
      await Promise.race([admin.set('accepted', 1), sleep(10_000, 'paused', { ref: false })]),
      'OK',
    );
  });

/** How the controller ends a connection to a hung Redis, as a kernel between them sees it. */
async function endAtHung(t: TestContext, redis: RedisServer, { port, tls }: Address): Promise<string> {
  const between = createServer().listen(0, '127.0.0.1');
  t.after(() => between.close());
  await once(between, 'listening');
  const address = between.address();
  assert.ok(address !== null && typeof address !== 'string');
  const ended = Promise.withResolvers<string>();
  between.on('connection', (client) => {
    const server = connect(port, '127.0.0.1');
    server.on('error', () => undefined);
    t.after(() => server.destroy());
    client.pipe(server).pipe(client);
    client.once('end', () => ended.resolve('an ordinary end'));
    client.on('error', (error: NodeJS.ErrnoException) => ended.resolve(error.code ?? ''));
  });
  const controller = node(t, { port: address.port, ...(tls && { tls }) }, redis.password);
  assert.equal((await controller.observe()).state, 'answers');
  await redis.kill('SIGSTOP');
  assert.equal((await controller.observe()).state, 'silent');
  return ended.promise;
}

test('a connection that gives no answer is reset, so that the kernel sends nothing more of it', async (t) => {
  const redis = await RedisServer.start();
  t.after(() => redis.stop());
  assert.equal(await endAtHung(t, redis, redis), 'ECONNRESET');
});

test('a TLS connection is reset as well', async (t) => {
  const authority = await TlsAuthority.create();
  t.after(() => authority.remove());
  const certificate = await authority.issue('IP:127.0.0.1');
  const { server, tlsPort } = await startTlsRedis({ authority, certificate });
  t.after(() => server.stop());
  const address = { port: tlsPort, tls: { ca: await authority.pem() } };
  assert.equal(await endAtHung(t, server, address), 'ECONNRESET');
});
