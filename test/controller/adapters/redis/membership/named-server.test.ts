import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { Membership } from '../../../../../controller/adapters/redis/membership/membership.ts';
import { sharersOf } from '../../../../../controller/adapters/redis/membership/twins.ts';
import { RedisNode } from '../../../../../controller/adapters/redis/redis-node.ts';
import { HostNames } from '../../../../../controller/adapters/redis/transport/host-names.ts';
import type { Status } from '../../../../../crd/status.ts';
import type { RedisView } from '../../../../../reconcilers/facts/observation.ts';
import { freePort } from '../../../../support/redis/free-port.ts';
import { RedisServer, type RedisServerOptions } from '../../../../support/redis/redis-server.ts';
import { until } from '../../../../support/redis/until.ts';

const [first, second] = ['127.0.0.2', '127.0.0.3'];
const failing = () => Promise.reject({ code: 'EAI_AGAIN' });
const giving =
  (...ips: string[]) =>
  async () =>
    ips.map((address) => ({ address, family: 4 }));

/** The nodes a and b under host names, a name server, and two addresses that can lead to any server. */
async function network(t: TestContext, recorded: Status = {}) {
  const port = await freePort();
  const dns = { answer: giving(first) };
  const names = new HostNames(() => dns.answer());
  const nodes = ['a', 'b'].map((name) => ({ name, redis: { host: `redis-${name}`, port } }));
  const addresses = { host: 'redis-a', ips: [first] };
  const status: Status = {
    groupId: '1'.repeat(16),
    currentPrimary: 'a',
    nodes: [{ name: 'a', role: 'primary', reachable: true, addresses }],
    ...recorded,
  };
  const membership = new Membership(nodes, status, names);
  const options = { host: 'redis-a', port, connectionName: 'understudy:test', managedSettings: [] };
  const node = new RedisNode({ ...options, membership, commandTimeoutMs: 5_000 });
  t.after(() => node.close());
  const releases = new Map<string, () => void>();
  const release = (ip: string): void => releases.get(ip)?.();
  return {
    dns,
    node,
    release,
    sharers: () => sharersOf({ ...options, commandTimeoutMs: 5_000 }, names),
    record: (more: Status) => membership.noteRecord({ ...status, ...more }),
    markOf: (name: string) => ({ settings: { masterauth: `${membership.markOf(name)}none` } }),
    async start(serverOptions: RedisServerOptions = {}): Promise<RedisServer> {
      const server = await RedisServer.start({ password: '', ...serverOptions });
      t.after(() => server.stop());
      return server;
    },
    /** Gives the address to the server, and closes the connections to its previous owner. */
    async assign(ip: string, server: RedisServer): Promise<void> {
      release(ip);
      const sockets: Socket[] = [];
      const listener = createServer((near) => {
        const far = connect(server.endpoint);
        for (const socket of [near, far]) sockets.push(socket.on('error', () => undefined));
        near.pipe(far).pipe(near);
      });
      releases.set(ip, () => {
        listener.close();
        for (const socket of sockets) socket.destroy();
      });
      t.after(() => release(ip));
      await once(listener.listen(port, ip), 'listening');
    },
  };
}

const isUnproved = (view: RedisView): boolean => view.state === 'silent' && view.isUnproved === true;
const answerOf = (view: RedisView) => (view.state === 'answers' ? view : assert.fail(JSON.stringify(view)));

test('at a remembered address, a stranger is not taken for the node, whatever its password', async (t) => {
  const { dns, node, start, assign } = await network(t);
  dns.answer = failing;
  for (const password of ['', 'another']) {
    await assign(first, await start({ password }));
    assert.ok(isUnproved(await node.observe()));
    assert.equal((await node.claim(1)).kind, 'refused');
    assert.partialDeepStrictEqual(await node.endScript(), { reason: 'NotConnected' });
  }
});

test('at a remembered address, the mark of the node is a proof, and that of its peer is none', async (t) => {
  const { dns, node, start, assign, markOf } = await network(t);
  dns.answer = failing;
  await assign(first, await start(markOf('b')));
  assert.ok(isUnproved(await node.observe()));
  await assign(first, await start(markOf('a')));
  answerOf(await node.observe());
});

test('without DNS, a server without a mark is known by its run ID until it restarts empty', async (t) => {
  const { dns, node, start, assign } = await network(t);
  const server = await start();
  await assign(first, server);
  answerOf(await node.observe());
  dns.answer = failing;
  await assign(first, server);
  answerOf(await node.observe());
  await assign(first, await start());
  assert.ok(isUnproved(await node.observe()));
  dns.answer = giving(first);
  answerOf(await node.observe());
});

test("without DNS, a new controller knows a server without a mark by the group's data and its role", async (t) => {
  const { dns, node, start, assign, record } = await network(t);
  const server = await start();
  await assign(first, server);
  dns.answer = failing;
  const primaryReplicationId = (await server.info('master_replid')) ?? '';
  record({ primaryReplicationId, currentPrimary: 'b' });
  assert.ok(isUnproved(await node.observe()));
  record({ primaryReplicationId });
  answerOf(await node.observe());
});

test('a name server that is always slow still confirms a server without a mark', async (t) => {
  const { dns, node, start, assign } = await network(t);
  await assign(first, await start());
  dns.answer = () => delay(1_000).then(giving(first));
  await until('it is accepted', async () => (await node.observe()).state === 'answers');
});

test('a second server under the name is reported, and is never taken for the node', async (t) => {
  const { dns, node, start, assign, release, markOf, sharers, record } = await network(t);
  const own = await start(markOf('a'));
  await assign(first, own);
  await assign(second, await start(markOf('a')));
  dns.answer = giving(second, first);
  assert.deepEqual(await sharers(), [first, second]);
  await until('it is reported', async () => answerOf(await node.observe()).twins !== undefined);
  await assign(first, own);
  const { ip, twins } = answerOf(await node.observe());
  assert.deepEqual({ ip, twins }, { ip: first, twins: [{ ip: second, isPrimary: true }] });
  release(first);
  assert.ok(isUnproved(await node.observe()));
  dns.answer = giving(second);
  assert.ok(isUnproved(await node.observe()));
  // A service that is scaled down may keep the other server, which will do for a standby.
  record({ currentPrimary: 'b' });
  assert.equal(answerOf(await node.observe()).twins, undefined);
});

test('one server with two addresses is no obstacle, and is reached at either', async (t) => {
  const { dns, node, start, assign, release, sharers } = await network(t);
  const server = await start();
  for (const ip of [first, second]) await assign(ip, server);
  dns.answer = giving(first, second);
  assert.deepEqual(await sharers(), []);
  assert.equal(answerOf(await node.observe()).twins, undefined);
  release(first);
  assert.equal(answerOf(await node.observe()).ip, second);
});

test('a primary with two addresses that restarts during a slow lookup is not taken for its own twin', async (t) => {
  const { dns, node, start, assign } = await network(t);
  const [before, after] = [await start(), await start()];
  await assign(first, before);
  const lookup = Promise.withResolvers<void>();
  dns.answer = async () => {
    dns.answer = () => lookup.promise.then(giving(first, second));
    return giving(first)();
  };
  answerOf(await node.observe());
  for (const ip of [first, second]) await assign(ip, after);
  lookup.resolve();
  await delay(500); // The survey runs in the background.
  await until('the node to answer', async () => (await node.observe()).state === 'answers', {
    timeoutMs: 5_000,
  });
});
