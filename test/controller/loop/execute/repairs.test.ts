import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdir, rm } from 'node:fs/promises';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { RedisNode } from '../../../../controller/adapters/redis/redis-node.ts';
import { acceptsConnection } from '../../../../controller/adapters/redis/transport/port-checks.ts';
import {
  reconnectReplica,
  resyncReplica,
  saveSnapshot,
} from '../../../../controller/loop/execute/repairs.ts';
import { promote } from '../../../../controller/loop/execute/roles.ts';
import { Secret } from '../../../../controller/ports/secret.ts';
import { fenceValues } from '../../../../reconcilers/facts/closed-to-writes.ts';
import { info } from '../../../support/redis/info.ts';
import { startPair } from '../../../support/redis/redis-pair.ts';
import { RedisServer } from '../../../support/redis/redis-server.ts';
import { until } from '../../../support/redis/until.ts';
import { nodeAt } from './node-at.ts';

/** A relay whose open connections can be stalled, as TCP's backoff does, while new ones work. */
async function relayTo(t: TestContext, { host, port }: RedisServer) {
  const sockets: Socket[] = [];
  const server = createServer((near) => {
    const far = connect({ host, port });
    sockets.push(near, far);
    for (const socket of [near, far]) socket.on('error', () => undefined);
    near.pipe(far).pipe(near);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  const stall = (): void => {
    for (const socket of sockets) socket.unpipe();
  };
  return { port: (server.address() as AddressInfo).port, stall };
}

test('only a stalled link with a sufficient backlog is closed, and it resumes without a full resync', async (t) => {
  const { primary, replica, stop } = await startPair();
  t.after(stop);
  const [a, b] = [nodeAt(t, 'a', primary), nodeAt(t, 'b', replica)];
  const [source, copy] = [await primary.admin(), await replica.admin()];
  const relay = await relayTo(t, primary);
  await source.config('SET', 'repl-ping-replica-period', '1');
  await copy.replicaof('127.0.0.1', relay.port);
  await replica.untilLinked();
  const link = async () => /^id=\d+/.exec(String(await copy.call('CLIENT', 'LIST', 'TYPE', 'master')))?.[0];
  const before = { link: await link(), fullResyncs: (await info(source, 'stats')).sync_full };
  const options = { epoch: 1, maxLagBytes: 100_000 };

  assert.equal((await reconnectReplica(b, a, options)).kind, 'done');
  assert.equal(await link(), before.link, 'a link that works stays');

  relay.stall();
  await source.set('missed', 'yes');
  await until('the link has stalled', async () => {
    return Number((await info(copy, 'replication')).master_last_io_seconds_ago) >= 3;
  });
  assert.equal((await reconnectReplica(b, a, { ...options, maxLagBytes: 1 })).kind, 'refused');
  assert.equal(await link(), before.link, 'the link of a replica that is too far behind stays');

  assert.equal((await reconnectReplica(b, a, options)).kind, 'done');
  assert.notEqual(await link(), before.link);
  await until('the replica has caught up', async () => (await copy.get('missed')) === 'yes');
  assert.equal((await info(source, 'stats')).sync_full, before.fullResyncs);

  await primary.kill();
  await until('the port is closed', async () => !(await acceptsConnection(a.endpoint)));
  assert.equal(await acceptsConnection(b.endpoint), true);
  assert.equal((await reconnectReplica(b, a, options)).kind, 'refused');
});

test('a full resync is forced only from the checked history, and not while the primary needs its replica', async (t) => {
  const { primary, replica, stop } = await startPair();
  t.after(stop);
  const [a, b] = [nodeAt(t, 'a', primary, ['min-replicas-to-write']), nodeAt(t, 'b', replica)];
  await primary.call('EVAL', "redis.set_repl(redis.REPL_NONE) redis.call('SET', 'local', 1)", 0);
  const options = { epoch: 1, replicationId: (await primary.info('master_replid')) ?? '' };
  assert.equal((await resyncReplica(b, a, { ...options, replicationId: 'another' })).kind, 'refused');
  await primary.call('CONFIG', 'SET', 'min-replicas-to-write', fenceValues.fenced);
  assert.equal((await resyncReplica(b, a, options)).kind, 'refused');
  await primary.call('CONFIG', 'SET', 'min-replicas-to-write', fenceValues.off);
  assert.equal((await resyncReplica(b, a, options)).kind, 'done');
  await replica.untilLinked();
  assert.equal(await replica.call('GET', 'local'), '1');
});

test('a replica that has rejected a write since its probe is not promoted', async (t) => {
  const { primary, replica, stop } = await startPair();
  t.after(stop);
  await replica.call('CONFIG', 'SET', 'replica-read-only', 'no');
  await replica.call('SET', 'list', 'a string');
  await primary.call('RPUSH', 'list', 1);
  await until('the rejection', async () => (await replica.info('unexpected_error_replies')) === '1');
  const outcome = await promote(
    nodeAt(t, 'b', replica),
    { evenWhileSyncing: false, knownErrorReplies: 0 },
    1,
  );
  assert.partialDeepStrictEqual(outcome, { kind: 'refused', reason: 'CandidateDataIncomplete' });
  assert.equal(await replica.info('role'), 'slave');
});

test('a primary closes the connection that its replica names, and shows its backlog', async (t) => {
  const { primary, replica, stop } = await startPair();
  t.after(stop);
  const [a, b] = [nodeAt(t, 'a', primary).redis, nodeAt(t, 'b', replica).redis];
  const source = await primary.admin();
  const attached = async () =>
    /\baddr=(\S+)/.exec(String(await source.call('CLIENT', 'LIST', 'TYPE', 'replica')))?.[1];
  await Promise.all([a.claim(1), b.claim(1)]);
  const first = await attached();
  assert.deepEqual(await b.dropLink?.(), { kind: 'done', detail: { address: first } });
  const second = await until('it has reconnected', async () => {
    const address = await attached();
    return address !== first && address;
  });
  assert.deepEqual(await a.dropReplica?.(first ?? ''), { kind: 'done' });
  assert.equal(await attached(), second);
  await a.dropReplica?.(second);
  assert.notEqual(await attached(), second);
  const view = await a.observe();
  assert.deepEqual('backlog' in view && view.backlog, { start: 1, bytes: 1_048_576 });
});

test('Redis refuses writes after the cause of a failed snapshot is gone, until it is told to save', async (t) => {
  const server = await RedisServer.start({ save: '3600 1' });
  t.after(() => server.stop());
  const { endpoint, password } = server;
  const limits = { connectTimeoutMs: 20_000, commandTimeoutMs: 20_000 };
  const login = { password: new Secret(password), connectionName: 'understudy:test' };
  const redis = new RedisNode({ ...endpoint, managedSettings: [], ...login, ...limits });
  t.after(() => redis.close());
  // A new connection would begin with a PING, which MISCONF refuses too.
  const client = await server.admin();
  const lastSave = (wanted: string): Promise<unknown> =>
    until(`the status ${wanted}`, async () =>
      (await client.info('persistence')).includes(`rdb_last_bgsave_status:${wanted}`),
    );

  const obstacle = join(server.directory, 'dump.rdb');
  await mkdir(obstacle);
  await client.call('BGSAVE');
  await lastSave('err');
  await rm(obstacle, { recursive: true });
  await assert.rejects(client.call('SET', 'key', 1), /MISCONF/);

  await redis.observe();
  assert.deepEqual(await saveSnapshot({ name: 'a', endpoint, redis }, 1), { kind: 'done' });
  await lastSave('ok');
  assert.equal(await client.call('SET', 'key', 1), 'OK');
});
