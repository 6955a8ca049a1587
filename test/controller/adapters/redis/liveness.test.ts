import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RedisNode } from '../../../../controller/adapters/redis/redis-node.ts';
import { Secret } from '../../../../controller/ports/secret.ts';
import { RedisServer } from '../../../support/redis/redis-server.ts';

test("a program's key in Redis is as old as the time in it, or as young as now", async (t) => {
  const server = await RedisServer.start();
  t.after(() => server.stop());
  const node = new RedisNode({
    host: '127.0.0.1',
    port: server.port,
    password: new Secret(server.password),
    managedSettings: [],
    connectionName: 'understudy:test',
  });
  t.after(() => node.close());
  const admin = await server.admin();
  const ago = Date.now() - 30_000;
  const iso = new Date(ago).toISOString();
  for (const written of [
    String(ago),
    String(ago / 1000),
    iso,
    iso.replace('Z', '+00:00'),
    iso.slice(0, 19),
  ]) {
    await admin.set('alive', written);
    const reply = await node.liveness('alive');
    assert.ok(reply.kind === 'done', JSON.stringify(reply));
    assert.equal(Math.round((reply.value.ageSeconds ?? 0) / 5), 6, written);
  }
  for (const write of [
    () => admin.set('alive', 'yes', 'EX', 60),
    () => admin.del('alive').then(() => admin.hset('alive', 'a', '1')),
  ]) {
    await write();
    assert.deepEqual(await node.liveness('alive'), { kind: 'done', value: { ageSeconds: 0 } });
  }
  await admin.del('alive');
  assert.deepEqual(await node.liveness('alive'), { kind: 'done', value: {} });
});
