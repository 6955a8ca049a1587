import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { type FeedOptions, serveRdb } from '../../../../controller/adapters/restore/rdb-feed.ts';
import { Secret } from '../../../../controller/ports/secret.ts';
import { RedisServer } from '../../../support/redis/redis-server.ts';
import { until } from '../../../support/redis/until.ts';

async function feeding(context: TestContext, rdb: FeedOptions['rdb']) {
  const server = await RedisServer.start();
  const abort = new AbortController();
  context.after(() => {
    abort.abort();
    return server.stop();
  });
  const failures: string[] = [];
  const port = await serveRdb({
    listen: { host: '127.0.0.1', port: 0 },
    passwords: [new Secret(server.password)],
    replicationId: 'f'.repeat(40),
    offset: 1,
    rdb,
    signal: abort.signal,
    onFailure: (cause) => failures.push(String(cause)),
  });
  const admin = await server.admin();
  await admin.set('today', '1');
  const untilFailed = async () => {
    await admin.replicaof('127.0.0.1', port);
    await until('the second request', async () => failures.includes('notLoaded'));
  };
  return { admin, port, failures, untilFailed };
}

test('an RDB that the replica cannot read is sent once, and only with the password', async (context) => {
  let transfers = 0;
  const { port, untilFailed } = await feeding(context, async function* () {
    transfers += 1;
    yield Buffer.from('REDIS0999');
  });
  for (const login of ['', 'AUTH wrong\r\n'])
    assert.equal(await text(connect(port, '127.0.0.1').end(`${login}PSYNC ? -1\r\n`)), '');
  assert.equal(transfers, 0);
  await untilFailed();
  assert.equal(transfers, 1);
});

test('a replica keeps its data if the backup turns out to be damaged', async (context) => {
  const { admin, failures, untilFailed } = await feeding(context, async function* () {
    yield Buffer.concat([Buffer.from('REDIS0009\xff', 'latin1'), Buffer.alloc(8)]);
    throw new Error('wrong checksum');
  });
  await untilFailed();
  assert.equal(failures[0], 'Error: wrong checksum');
  assert.equal(await admin.get('today'), '1');
});
