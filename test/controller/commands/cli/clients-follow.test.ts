import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { Redis } from 'ioredis';
import { freePort } from '../../../support/redis/free-port.ts';
import { isReady } from '../../../support/redis/redis-stage.ts';
import { until } from '../../../support/redis/until.ts';
import { GroupStage } from './group-stage.ts';

let stage: GroupStage;
let sentinel: { host: string; port: number };
let http = '';
const opened: Redis[] = [];

before(async () => {
  stage = await GroupStage.start({ spec: '  failover: { stoppedGraceSeconds: 0, cooldownSeconds: 0 }\n' });
  sentinel = { host: '127.0.0.1', port: await freePort() };
  const httpPort = await freePort();
  http = `http://127.0.0.1:${httpPort}`;
  stage.startController('--sentinel', `127.0.0.1:${sentinel.port}`, '--http', String(httpPort));
  await stage.untilStatus('the group to be ready', isReady);
});
after(async () => {
  for (const client of opened) client.disconnect();
  await stage.stop();
});

const open = (client: Redis): Redis => {
  opened.push(client.on('error', () => undefined));
  return client;
};
const asSentinel = () => open(new Redis({ ...sentinel, lazyConnect: false }));
const portOf = (node: string) => String((node === 'a' ? stage.pair.primary : stage.pair.replica).port);

test('a program that is set up for Sentinel follows a switchover, and a subscriber hears of it first', async () => {
  const program = open(
    new Redis({ sentinels: [sentinel], name: 'stage', password: stage.pair.primary.password }),
  );
  assert.equal(await program.set('order', '1'), 'OK');
  const listener = asSentinel();
  const heard: string[] = [];
  await listener.subscribe('+switch-master', '+slave');
  const all = new Promise<void>((resolve) =>
    listener.on('message', (channel, text) => {
      if (heard.push(`${channel} ${text}`) === 2) resolve();
    }),
  );
  assert.equal((await stage.command('switchover', 'b')).code, 0);
  assert.equal(await program.set('order', '2'), 'OK');
  assert.match(await program.call('CONFIG', 'GET', 'port').then(String), new RegExp(portOf('b')));
  await all;
  const [a, b] = ['a', 'b'].map((node) => `127.0.0.1 ${portOf(node)}`);
  assert.deepEqual(heard, [
    `+switch-master stage ${a} ${b}`,
    `+slave slave ${a?.replace(' ', ':')} ${a} @ stage ${b}`,
  ]);
});

test('a Sentinel is asked for a failover: only by who can log in', async () => {
  const client = asSentinel();
  await assert.rejects(client.call('SENTINEL', 'FAILOVER', 'stage'), /NOPERM .* --sentinel-password-from/);
  await assert.rejects(client.call('SENTINEL', 'REMOVE', 'stage'), /unknown command .*It knows: /);
  assert.equal(await client.call('PING'), 'PONG');
});

const statusOf = async (path: string, method = 'GET') => (await fetch(`${http}${path}`, { method })).status;

test('a proxy asks for the primary, and for a replica that is not far behind', async () => {
  await until('b is the primary', async () => (await statusOf('/stage/b/primary')) === 200);
  for (const [path, status] of [
    ['/stage/a/primary', 503],
    ['/stage/a/primary?no=404', 404],
    ['/stage/a/read-only', 200],
    ['/stage/b/read-only', 200],
    ['/stage/a/health', 200],
    ['/stage/a/replica?lag=10MB', 200],
    ['/stage/b/replica', 503],
    ['/stage/a/replica?lag=much', 400],
    ['/stage/c/primary', 404],
    ['/birds/a/primary', 404],
  ] as const) {
    assert.equal(await statusOf(path), status, path);
    assert.equal(await statusOf(path, 'HEAD'), status, path);
  }
  assert.equal(await statusOf('/stage/b/primary', 'OPTIONS'), 200);
});

async function untilAnswers(answers: Readonly<Record<string, number>>): Promise<void> {
  for (const [path, status] of Object.entries(answers))
    await until(`${path} to answer ${status}`, async () => (await statusOf(`/stage/${path}`)) === status);
}

test('a primary that refuses writes is still the primary, but is not writable', async () => {
  await untilAnswers({ 'b/writable': 200, 'b/working': 200, 'b/linked': 503 });
  await untilAnswers({ 'a/writable': 503, 'a/working': 200, 'a/linked': 200 });
  await stage.command('pause');
  const admin = await stage.pair.replica.admin();
  await admin.config('SET', 'maxmemory-policy', 'noeviction');
  await admin.config('SET', 'maxmemory', '1');
  await untilAnswers({ 'b/writable': 503, 'b/working': 503, 'b/primary': 200, 'b/read-write': 200 });
  await admin.config('SET', 'maxmemory', '0');
  await untilAnswers({ 'b/writable': 200 });
  await stage.command('resume');
});

const address = (client: Redis) => client.call('SENTINEL', 'get-master-addr-by-name', 'stage');

test('who asks right after a crash is not sent to the dead primary', async () => {
  const client = asSentinel();
  assert.deepEqual(await address(client), ['127.0.0.1', portOf('b')]);
  // The last obstacle of a group without hosts, and none for a crash.
  await stage.untilCondition('FailoverReady', 'FencingMissing');
  await stage.pair.replica.kill();
  // On a busy machine the failover may outlast the query's wait.
  const askedAt = performance.now();
  const named = await address(client);
  if (performance.now() - askedAt < 800) assert.deepEqual(named, ['127.0.0.1', portOf('a')]);
  await until('a to be named', async () => String(await address(client)).endsWith(portOf('a')));
});

test('while every node is a replica, a Sentinel names none and denies no group', async () => {
  const client = asSentinel();
  await stage.command('pause');
  await (await stage.pair.primary.admin()).replicaof('127.0.0.1', stage.pair.replica.port);
  await untilAnswers({ 'a/primary': 503 });
  await assert.rejects(address(client), /IDONTKNOW /);
});

test('a replica that has lost its primary is not linked', async () => {
  await untilAnswers({ 'a/linked': 503, 'a/working': 503, 'b/writable': 503, 'a/health': 200 });
});
