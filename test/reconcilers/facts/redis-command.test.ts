import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { printed } from '../../../reconcilers/facts/advice.ts';
import { redisCommand, settingCommand } from '../../../reconcilers/facts/redis-command.ts';
import { RedisServer } from '../../support/redis/redis-server.ts';

const from = { passwordFrom: { env: 'X' }, keepFormerSeconds: 0 };
const redis = { unit: 'redis-server.service', config: {} };
const node = (port: number) => ({ spec: { name: 'a', redis: { host: '127.0.0.1', port } }, data: undefined });

test('redis-cli -h 127.0.0.1 is told to ask for the password exactly where Redis has one', () => {
  assert.equal(printed(redisCommand({ redis }, node(6379), ['BGSAVE'])), 'redis-cli -h 127.0.0.1 BGSAVE');
  const auth = { ...redis, auth: from };
  assert.equal(
    printed(redisCommand({ redis: auth }, node(6379), ['BGSAVE'])),
    'redis-cli -h 127.0.0.1 --askpass BGSAVE',
  );
});

test('the group’s own ACL user is named, but for what only an administrator may do', () => {
  const auth = { ...redis, auth: { ...from, username: 'under$tudy' } };
  assert.equal(
    printed(redisCommand({ redis: auth }, node(6379), ['BGSAVE'])),
    "redis-cli -h 127.0.0.1 --user 'under$tudy' --askpass BGSAVE",
  );
  assert.equal(
    printed(redisCommand({ redis: auth }, node(6379), ['ACL', 'LIST'])),
    'redis-cli -h 127.0.0.1 --askpass ACL LIST',
  );
});

test('the command names the address, the port and TLS of its node', () => {
  const at = { spec: { name: 'a', redis: { host: '10.0.0.1', port: 6380 } }, data: undefined };
  assert.equal(
    printed(redisCommand({ redis: { ...redis, tls: {} } }, at, ['BGSAVE'])),
    'redis-cli -p 6380 -h 10.0.0.1 --tls --insecure BGSAVE',
  );
});

test('where Redis asks for a client certificate, the command presents the one that the node replicates with', () => {
  const spec = { redis: { ...redis, tls: { clientCertFrom: { file: '/etc/understudy/client.pem' } } } };
  const withConfig = (config: object) =>
    printed(redisCommand(spec, { ...node(6379), data: { config } as never }, ['PING']));
  const own = { 'tls-cert-file': '/s.crt', 'tls-key-file': '/s.key', 'tls-client-cert-file': '' };
  assert.equal(withConfig(own), 'redis-cli -h 127.0.0.1 --tls --insecure --cert /s.crt --key /s.key PING');
  assert.match(
    withConfig({ ...own, 'tls-client-cert-file': '/c.crt', 'tls-client-key-file': '/c.key' }),
    / --cert \/c\.crt --key \/c\.key /,
  );
});

test('to make a setting last, the advice is to edit redis.conf and not to rewrite it', () => {
  const { message } = settingCommand({ redis }, node(6379), 'a', '1');
  assert.match(message, /^redis-cli -h 127.0.0.1 CONFIG SET a 1\n.*redis\.conf/);
});

test('the command works when it is pasted on the machine of a real Redis with a password', async () => {
  const server = await RedisServer.start();
  try {
    const command = printed(
      redisCommand({ redis: { ...redis, auth: from } }, node(server.port), ['CONFIG', 'GET', 'port']),
    );
    const pasted = promisify(execFile)('sh', ['-c', command]);
    pasted.child.stdin?.end(`${server.password}\n`);
    assert.match((await pasted).stdout, new RegExp(`port\n${server.port}\n`));
  } finally {
    await server.stop();
  }
});
