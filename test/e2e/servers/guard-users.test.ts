import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RedisNode } from '../../../controller/adapters/redis/redis-node.ts';
import { FaultProxy } from '../../support/network/fault-proxy.ts';
import type { Passage } from '../../support/network/passage.ts';
import type { RedisServer } from '../../support/redis/redis-server.ts';
import { RealGroup } from './real-group.ts';

/** Servers list the rules of a user in no fixed order. */
async function rulesOf(server: RedisServer, node: string): Promise<string> {
  const users = (await server.call('ACL', 'LIST')) as string[];
  const line = users.find((one) => one.startsWith(`user understudy-replica-${node} `)) ?? '';
  return line.split(' ').sort().join(' ');
}

async function admittingGroup(...args: Parameters<typeof RealGroup.start>): Promise<RealGroup> {
  const group = await RealGroup.start(...args);
  await group.untilGuard(true);
  return group;
}

test('every foreign change to a guard user is undone', async (t) => {
  const group = await admittingGroup(t);
  const changes = [
    ['b', '-@dangerous'],
    ['b', '+get'],
    ['b', '~*'],
    ['b', 'allchannels'],
    ['b', 'skip-sanitize-payload'],
    ['a', '+@all'],
  ] as const;
  for (const [node, rule] of changes) {
    const before = await rulesOf(group.a, node);
    await group.a.call('ACL', 'SETUSER', `understudy-replica-${node}`, rule);
    await group.until(`${rule} to be undone`, async () => (await rulesOf(group.a, node)) === before);
  }
  await group.a.call('CLIENT', 'KILL', 'TYPE', 'replica');
  await group.a.fill(3);
});

test('guard users that are intact are left alone, whatever the default for channels', async (t) => {
  const group = await admittingGroup(t, { config: { all: ['acl-pubsub-default allchannels'] } });
  await group.b.restart();
  await group.a.fill(3);
  await group.until('nothing to be planned', async () => {
    const { out } = await group.command('plan', '--json');
    return !/admitReplicas|setGuard/.test(out);
  });
  assert.match(await rulesOf(group.b, 'a'), / on /);
});

test('turning the guard on during a replication handshake does not stall the replica', async (t) => {
  // Longer than the test waits, so that a stalled handshake does not end by itself.
  const { a, b } = await RealGroup.withoutController(t, { config: { b: ['repl-timeout 3600'] } });
  const handshake = Promise.withResolvers<Passage>();
  // A full resync of Redis 8 opens a second connection with a handshake of its own.
  let isHolding = true;
  const relay = await FaultProxy.start(a.port, {
    onConnection: (connection) => {
      connection.onRequest = (data) => {
        if (!isHolding || !data.includes('listening-port')) return;
        isHolding = false;
        connection.hold(true);
        handshake.resolve(connection);
      };
    },
  });
  const redis = new RedisNode({
    ...b.endpoint,
    member: { node: 'b', peers: ['a'] },
    managedSettings: [],
    connectionName: 'understudy:test',
    connectTimeoutMs: 5_000,
    commandTimeoutMs: 5_000,
  });
  t.after(() => {
    redis.close();
    relay.stop();
  });
  await b.call('REPLICAOF', '127.0.0.1', relay.port);
  const connection = await handshake.promise;
  await a.call('ACL', 'SETUSER', 'understudy-replica-b', 'on', 'nopass', '+@all');
  assert.deepEqual([await redis.claim(1), await redis.setGuard(true)], [{ kind: 'done' }, { kind: 'done' }]);
  connection.hold(false);
  await b.untilLinked();
  assert.match(String(await a.call('CLIENT', 'LIST', 'TYPE', 'replica')), / user=understudy-replica-b\b/);
});
