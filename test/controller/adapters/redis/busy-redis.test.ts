import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RedisNode } from '../../../../controller/adapters/redis/redis-node.ts';
import { Secret } from '../../../../controller/ports/secret.ts';
import { RedisServer } from '../../../support/redis/redis-server.ts';
import { until } from '../../../support/redis/until.ts';

/** A server that runs this script until somebody ends it, and our connection to it. */
async function busyWith(script: string): Promise<{ server: RedisServer; node: RedisNode }> {
  const server = await RedisServer.start({ settings: { 'lua-time-limit': '50' } });
  const { host, port, password } = server;
  const node = new RedisNode({
    host,
    port,
    password: new Secret(password),
    connectionName: 'understudy:busy',
    managedSettings: [],
  });
  const client = await server.admin();
  client.eval(script, 0).then(
    () => undefined,
    () => undefined,
  );
  await until('Redis to say BUSY', async () => (await node.observe()).state === 'busy');
  return { server, node };
}

test('a script that has written nothing is ended, and Redis answers again', async () => {
  const { server, node } = await busyWith('while true do end');
  try {
    assert.deepEqual(await node.endScript(), { kind: 'done' });
    await until('Redis to answer', async () => (await node.observe()).state === 'answers');
  } finally {
    node.close();
    await server.stop();
  }
});

test('a script that has written something is left alone', async () => {
  const { server, node } = await busyWith("redis.call('set', 'x', 1) while true do end");
  try {
    const outcome = await node.endScript();
    assert.ok(outcome.kind === 'refused' && outcome.message.startsWith('UNKILLABLE'));
    assert.equal((await node.observe()).state, 'busy');
  } finally {
    node.close();
    await server.kill('SIGKILL');
    await server.stop();
  }
});
