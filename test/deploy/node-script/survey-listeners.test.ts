/** Which of a machine's listening sockets the survey takes for its Redis. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { NodeStage } from './node-stage.ts';

const [redis, other] = [640, 500];

/** Surveys a machine on which `redis` is the process of redis-shop.service, and returns the lines of one kind. */
async function survey(t: TestContext, sockets: Readonly<Record<string, number>>, config = '') {
  const stage = await NodeStage.set(['dash']);
  t.after(() => stage.strike());
  const lines = Object.entries(sockets).map(
    ([endpoint, pid]) => `LISTEN 0 1 ${endpoint} *:* users:(("redis-server",pid=${pid},fd=6))\n`,
  );
  await stage.put('state/listeners', lines.join(''));
  await stage.put(`root/proc/${redis}/cgroup`, '0::/system.slice/redis-shop.service\n');
  await stage.put(`root/proc/${other}/cgroup`, '0::/system.slice/redis-server.service\n');
  await stage.put('root/etc/redis/shop.conf', config);
  const start = '{ path=/usr/bin/redis-server ; argv[]=/usr/bin/redis-server /etc/redis/shop.conf ; }';
  await stage.unit('redis-shop.service', 'active', { ExecStart: start });
  await stage.command('setpriv', '#!/bin/sh\nwhile expr "x$1" : x- >/dev/null; do shift; done\nexec "$@"\n');
  await stage.command('redis-cli', '#!/bin/sh\necho "asked $2"\n');
  const { stdout } = await stage.survey(['redis', '-', 'salt']);
  return (word: string): string[] => stdout.match(new RegExp(`(?<=^${word} ).*`, 'gm')) ?? [];
}

test("a cache on loopback with Redis's port is not surveyed in its place", async (t) => {
  const reported = await survey(t, { '127.0.0.1:6379': other, '10.92.3.27:6379': redis });
  assert.deepEqual(reported('unit'), ['redis-shop.service']);
  assert.deepEqual(reported('listens'), ['10.92.3.27']);
  assert.deepEqual(reported('answer'), ['asked 10.92.3.27']);
});

test('neither of two servers that share a port in the network is surveyed', async (t) => {
  const reported = await survey(t, { '10.92.4.27:6379': other, '10.92.3.27:6379': redis });
  assert.deepEqual([reported('shared-port'), reported('answer')], [['6379'], []]);
});

for (const [replication, port] of [
  ['no', '6380'],
  ['yes', '6379'],
])
  test(`a Redis with a plain and a TLS port is one server, with tls-replication ${replication}`, async (t) => {
    const config = `port 6380\ntls-port 6379\ntls-replication ${replication}\n`;
    const reported = await survey(t, { '0.0.0.0:6379': redis, '0.0.0.0:6380': redis }, config);
    assert.deepEqual([reported('port'), reported('unit')], [[port], ['redis-shop.service']]);
  });

test('two processes on two ports are two servers', async (t) => {
  const reported = await survey(t, { '0.0.0.0:6379': redis, '127.0.0.1:6380': other });
  assert.deepEqual(reported('port'), ['6379', '6380']);
});
