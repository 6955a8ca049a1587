/** Before Redis 7.2, a child process keeps the sockets of killed clients open. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { type TestContext, test } from 'node:test';
import { RedisNode } from '../../../controller/adapters/redis/redis-node.ts';
import { Secret } from '../../../controller/ports/secret.ts';
import { RedisServer } from '../../support/redis/redis-server.ts';
import { until } from '../../support/redis/until.ts';

const done = { kind: 'done' };

async function waitingClient(t: TestContext, server: RedisServer, command: string) {
  const socket = connect(server.port, server.host).on('error', () => undefined);
  t.after(() => socket.destroy());
  const client = { hasError: false, isClosed: false };
  socket.on('data', (reply) => (client.hasError ||= /^-/m.test(String(reply))));
  socket.on('close', () => (client.isClosed = true));
  socket.write(`AUTH ${server.password}\r\n${command}\r\n`);
  await once(socket, 'data');
  return client;
}

for (const child of ['BGSAVE', 'BGREWRITEAOF'])
  test(`a worker notices a demotion during ${child}, and a subscriber is disconnected after it`, async (t) => {
    const server = await RedisServer.start();
    t.after(() => server.stop());
    const node = new RedisNode({
      ...server.endpoint,
      password: new Secret(server.password),
      connectionName: 'understudy:test',
      managedSettings: [],
      commandTimeoutMs: 10_000,
    });
    t.after(() => node.close());
    const worker = await waitingClient(t, server, 'BLPOP jobs 0');
    const subscriber = await waitingClient(t, server, 'SUBSCRIBE news');
    await node.observe();
    assert.deepEqual(await node.claim(1), done);
    await server.call('SET', 'slow', 'to save');
    await server.call('CONFIG', 'SET', 'rdb-key-save-delay', '600000000');
    await server.call(child);
    const pid = Number(await until('the child', async () => /started by pid (\d+)/.exec(server.log)?.[1]));
    try {
      await node.position();
      assert.partialDeepStrictEqual(await node.follow({ host: '127.0.0.1', port: 1 }), done);
      const isHeld = /^(6|7\.0)\./.test((await server.info('redis_version')) ?? '');
      assert.deepEqual(await node.dropClients(), isHeld ? done : { ...done, detail: { subscribers: 1 } });
      await until('the worker to notice', async () => worker.hasError || worker.isClosed);
    } finally {
      process.kill(pid, 'SIGKILL');
    }
    await until(
      'the subscriber to be disconnected',
      async () => (await node.observe()) && subscriber.isClosed,
    );
  });
