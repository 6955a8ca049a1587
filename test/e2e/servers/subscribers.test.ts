/** Where subscribers end up after a change of primary. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { RedisNode } from '../../../controller/adapters/redis/redis-node.ts';
import { ControllerProcess, mainFile } from '../../support/controller/controller-process.ts';
import { freePort } from '../../support/redis/free-port.ts';
import { RawClient } from '../../support/redis/raw-client.ts';
import { RedisServer } from '../../support/redis/redis-server.ts';
import { until } from '../../support/redis/until.ts';
import { RealGroup } from './real-group.ts';

async function loneServer(t: TestContext) {
  const server = await RedisServer.start({ password: '' });
  t.after(() => server.stop());
  const options = { connectionName: 'understudy:test', managedSettings: [], commandTimeoutMs: 10_000 };
  const node = new RedisNode({ ...server.endpoint, ...options });
  t.after(() => node.close());
  return { server, node };
}

async function switchOver(group: RealGroup, to = 'b'): Promise<string> {
  const { code, out, err } = await group.command('switchover', to);
  assert.equal(code, 0, out + err);
  return out;
}

const hasShards = async ({ a }: RealGroup): Promise<boolean> =>
  (await a.info('redis_version'))?.startsWith('6.') === false;

test('a switchover disconnects every kind of subscriber without an error, and the summary counts them', async (t) => {
  const group = await RealGroup.start(t);
  const kinds = [
    ['SUBSCRIBE news'],
    ['PSUBSCRIBE n*'],
    ['HELLO 3', 'SUBSCRIBE news'],
    ['HELLO 3', 'SUBSCRIBE news', 'BLPOP jobs 0'],
    ['HELLO 3', 'CLIENT TRACKING on', 'SUBSCRIBE news'],
    ...((await hasShards(group)) ? [['SSUBSCRIBE shard']] : []),
  ];
  const clients = await Promise.all(kinds.map((commands) => RawClient.start(t, group.a, ...commands)));
  const writer = await RawClient.start(t, group.a, 'HELLO 3', 'SUBSCRIBE news');
  writer.repeat('SET key value');
  await RawClient.start(t, group.a, 'SUBSCRIBE __understudy__:unlisted');
  await group.a.call('PUBLISH', 'news', 'first');
  const summary = await switchOver(group);
  assert.ok(summary.includes(`no writes lost\n${kinds.length + 1} subscribers had to reconnect`), summary);
  for (const client of [...clients, writer]) {
    await client.untilClosed();
    assert.deepEqual(client.errors, []);
  }
});

test('a subscriber that asks the Sentinel port is on the primary after two switchovers and after a crash', async (t) => {
  const group = await RealGroup.withoutController(t, { spec: { failover: { cooldownSeconds: 0 } } });
  const sentinel = { host: '127.0.0.1', port: await freePort() };
  group.startController('--sentinel', `${sentinel.host}:${sentinel.port}`);
  await group.untilReady();
  const subscriber = new Redis({ sentinels: [sentinel], name: 'real' }).on('error', () => undefined);
  t.after(() => subscriber.disconnect());
  await subscriber.subscribe('news');
  await group.a.call('PUBLISH', 'news', 'first');
  const untilOn = (node: string) =>
    until(`${node} to count it`, async () => (await group.node(node).call('PUBLISH', 'news', 'more')) === 1);
  for (const primary of ['b', 'a']) {
    assert.match(await switchOver(group, primary), /1 subscriber had to reconnect/);
    await untilOn(primary);
    await group.untilReady();
  }
  await group.a.kill();
  await untilOn('b');
});

test('if the controller dies between promotion and disconnect, the next one disconnects and counts the subscribers', async (t) => {
  const group = await RealGroup.withoutController(t);
  const demotion = import.meta.resolve('../../../controller/adapters/redis/clients/demotion.ts');
  const crash = `import { Demotion } from '${demotion}'; Demotion.prototype.dropClients = () => process.kill(process.pid, 9);`;
  const crashing = new ControllerProcess(['run', '--file', group.file], {
    command: [process.execPath, '--import', `data:text/javascript,${encodeURIComponent(crash)}`, mainFile],
  });
  group.controllers.push(crashing);
  await group.untilReady();
  const subscriber = await RawClient.start(t, group.a, 'SUBSCRIBE news');
  const asked = group.command('switchover', 'b');
  await group.until('the crash', () => crashing.child.signalCode);
  assert.deepEqual([await group.b.info('role'), subscriber.isClosed], ['master', false]);
  group.startController();
  await subscriber.untilClosed();
  await group.untilPrimary(group.b);
  assert.equal((await group.status()).lastTransition?.disconnectedSubscribers, 1);
  await asked;
});

test('a subscriber and a publisher that come back to the old primary are disconnected again, and a reader is not', async (t) => {
  const group = await RealGroup.start(t);
  assert.match(await switchOver(group), /nothing lost/);
  const [subscriber, publisher, reader] = [
    await RawClient.start(t, group.a, 'SUBSCRIBE news'),
    await RawClient.start(t, group.a, 'PUBLISH news local'),
    await RawClient.start(t, group.a, 'GET key'),
  ];
  for (const client of [publisher, subscriber]) await client.untilClosed();
  assert.equal(reader.isClosed, false);
});

test('a new controller disconnects a subscriber that was left on the old primary, but not one that chose the replica', async (t) => {
  const group = await RealGroup.start(t);
  await switchOver(group);
  await group.killController();
  // The change on record ends after this connection was opened, as when 0.4.0 had kept it.
  const left = await RawClient.start(t, group.a, 'SUBSCRIBE news');
  const ended = (await group.status()).lastTransition?.completionTime ?? assert.fail();
  const record = await readFile(join(group.folder, 'group.status.json'), 'utf8');
  group.writeFile('group.status.json', record.replaceAll(ended, new Date().toISOString()));
  // Both ages are rounded to seconds, and Redis reports its own a whole pass after the controller has taken the other.
  await delay(7_000);
  const chosen = await RawClient.start(t, group.a, 'SUBSCRIBE news');
  group.startController();
  await left.untilClosed();
  await group.b.call('PUBLISH', 'news', 'still-there');
  await chosen.untilReceived('still-there');
});

test('a subscriber that also writes is disconnected with the demotion, even if no write of it waits in the pause', async (t) => {
  const { server, node } = await loneServer(t);
  const listener = await RawClient.start(t, server, 'SUBSCRIBE news');
  const writer = await RawClient.start(t, server, 'HELLO 3', 'SUBSCRIBE news', 'SET key value');
  await writer.untilReceived('+OK');
  await node.observe();
  await node.claim(1);
  await node.surveyClients();
  await node.pauseWrites(60_000);
  await node.follow({ host: '127.0.0.1', port: 1 });
  writer.send('SET key value');
  await until('an answer or the end', async () => writer.isClosed || writer.errors.length > 0);
  assert.deepEqual(writer.errors, []);
  assert.equal(listener.isClosed, false, 'writes do not wait for those that only listen');
  assert.deepEqual(await node.dropClients(), { kind: 'done', detail: { subscribers: 2 } });
  await listener.untilClosed();
});
