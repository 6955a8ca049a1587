import assert from 'node:assert/strict';
import { after, before, beforeEach, test } from 'node:test';
import { compareContent } from '../../../../controller/adapters/backup/keys/compare-content.ts';
import { directClient } from '../../../../controller/adapters/redis/direct-client.ts';
import type { RedisNodeOptions } from '../../../../controller/adapters/redis/options.ts';
import { emptyWrite } from '../../../../controller/adapters/redis/probe/write-trial.ts';
import { BulkConnection } from '../../../../controller/adapters/redis/transport/bulk-connection.ts';
import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';
import { fenceValues } from '../../../../reconcilers/facts/closed-to-writes.ts';
import { RedisServer } from '../../../support/redis/redis-server.ts';

let a: RedisServer;
let b: RedisServer;
before(async () => {
  a = await RedisServer.start({ password: '', appendonly: true });
  // Its values have other encodings than those of a.
  const settings = { 'hash-max-ziplist-entries': '0', 'set-max-intset-entries': '0', rdbcompression: 'no' };
  b = await RedisServer.start({ password: '', settings });
});
after(() => Promise.all([a.stop(), b.stop()]));

const future = Date.UTC(2200, 0);
const fill = (server: RedisServer) =>
  server.withClient(async (client) => {
    await client.flushall();
    await client.mset(
      Object.fromEntries(Array.from({ length: 3_000 }, (_, at) => [`key:${at}`, 'x'.repeat(50)])),
    );
    await client.hset('hash', { one: 1, two: 2 });
    await client.sadd('set', 3, 1, 2);
    await client.set(Buffer.from([0xff, 0]), 'binary', 'PXAT', future);
    await client.select(3);
    await client.rpush('list', 'first', 'second');
  });
beforeEach(() => Promise.all([fill(a), fill(b)]));

function nodeOf({ host, port }: RedisServer): GroupNode {
  const options = { host, port } as RedisNodeOptions;
  return { direct: () => directClient(options), bulk: () => BulkConnection.open(options) } as GroupNode;
}

async function compared(change: object = {}) {
  const [primaryRunId = '', replicaRunId = ''] = [await a.info('run_id'), await b.info('run_id')];
  const command = { primaryRunId, replicaRunId, signal: new AbortController().signal, ...change };
  const result = await compareContent(nodeOf(b), nodeOf(a), command);
  if (result.state !== 'different') return result;
  // The mean length of a random sample of the names, which have 2 to 8 bytes.
  const { nameBytes = 0, ...exact } = result;
  assert.ok(nameBytes >= 2 && nameBytes <= 8, `${nameBytes}`);
  return exact;
}

test('equal keys are equal content, whatever their encoding', async () => {
  assert.deepEqual(await compared(), { state: 'equal' });
});

const differences: readonly (readonly [string, ...string[]])[] = [
  ['a value was changed in place', 'SET', 'key:2999', 'other'],
  ['a field was changed', 'HSET', 'hash', 'one', '3'],
  ['a key was deleted', 'DEL', 'key:7'],
  ['a key was renamed', 'RENAME', 'key:7', 'other'],
  ['a key was moved to another database', 'MOVE', 'key:7', '3'],
  ['a key with a TTL was added', 'SET', 'session', 'x', 'EX', '1000'],
];
for (const [what, command = '', ...args] of differences)
  test(`the content differs if ${what} on either side`, async () => {
    for (const server of [a, b]) {
      await server.call(command, ...args);
      assert.equal((await compared()).state, 'different');
      await fill(server);
    }
  });

test('the content differs if only the time of an expiry does', async () => {
  await a.call('PEXPIREAT', 'set', future);
  await b.call('PEXPIREAT', 'set', future + 5_000);
  assert.equal((await compared()).state, 'different');
});

test('the content differs if only a function library does', async (t) => {
  if ((await b.info('redis_version'))?.startsWith('6.')) return t.skip('Redis 6.2 has no functions');
  await b.call('FUNCTION', 'LOAD', "#!lua name=own\nredis.register_function('one', function() return 1 end)");
  assert.equal((await compared()).state, 'different');
  await b.call('FUNCTION', 'FLUSH');
});

test('a primary counts as unchanged since its restart until a write runs, even one inside a script', async () => {
  await b.call('SET', 'key:1', 'newer');
  await a.restart();
  await a.call('GET', 'key:1');
  // The controller's own trial of a write, which changes nothing.
  await a.call(...emptyWrite);
  assert.deepEqual(await compared(), { state: 'different', isPrimaryUnchanged: true });
  await a.call('EVAL', "redis.call('set', 'key:2', 'later')", 0);
  assert.deepEqual(await compared(), { state: 'different', isPrimaryUnchanged: false });
});

test('there is no result for another process, after an abort, or without access to the keys', async (t) => {
  await assert.rejects(compared({ primaryRunId: 'earlier' }), /restarted/);
  await assert.rejects(compared({ signal: AbortSignal.abort() }), { name: 'AbortError' });
  t.after(() => b.call('ACL', 'SETUSER', 'default', 'allkeys'));
  await b.call('ACL', 'SETUSER', 'default', 'resetkeys');
  await assert.rejects(compared(), /DUMP was refused/);
});

test('a promoted node never counts as equal, and a rejected write leaves the primary unchanged', async (t) => {
  await a.restart();
  t.after(() => a.call('CONFIG', 'SET', 'min-replicas-to-write', fenceValues.off));
  await a.call('CONFIG', 'SET', 'min-replicas-to-write', fenceValues.closedAtStart);
  await assert.rejects(a.call('SET', 'key:1', 'late'), /NOREPLICAS/);
  assert.deepEqual(await compared({ isPromoted: true }), { state: 'different', isPrimaryUnchanged: true });
});
