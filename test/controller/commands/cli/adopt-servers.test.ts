import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { parseServerUrls } from '../../../../controller/commands/cli/adopt/server-urls.ts';
import { parseFailoverGroup } from '../../../../crd/parse.ts';
import { runCommand } from '../../../support/controller/controller-process.ts';
import { freePort } from '../../../support/redis/free-port.ts';
import { RedisServer, type RedisServerOptions } from '../../../support/redis/redis-server.ts';
import { TlsAuthority } from '../../../support/redis/tls-authority.ts';
import { startTlsRedis } from '../../../support/redis/tls-redis.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const password = 'p@ss/w0rd-9f3k2m';
const urlOf = (port: number, login = `:${encodeURIComponent(password)}@`) =>
  `redis://${login}127.0.0.1:${port}`;

async function start(t: TestContext, options: RedisServerOptions = {}): Promise<RedisServer> {
  const settings = { 'repl-diskless-sync-delay': '0' };
  const server = await RedisServer.start({ password, settings, ...options });
  t.after(() => server.stop());
  if (options.replicaOf !== undefined) await server.untilLinked();
  return server;
}

async function adopt(t: TestContext, ...args: string[]) {
  const folder = temporaryFolder(t);
  const { code, out, err } = await runCommand(['adopt', '--file', folder, '--json', ...args]);
  assert.doesNotMatch(out + err, /9f3k2m/);
  const { obstacles = [], message = '' } = JSON.parse(out);
  const file = join(folder, 'main.yaml');
  const spec = () => {
    const text = readFileSync(file, 'utf8');
    assert.doesNotMatch(text, /9f3k2m/);
    const parsed = parseFailoverGroup(text, file);
    assert.ok(parsed.ok, text);
    return parsed.group.spec;
  };
  const reasons = obstacles.map(({ subject }: { subject: string }) => subject);
  return { code, said: out + err + message, reasons, spec, folder };
}

test('two URLs become a group that fails over at once, with the password in a file of its own', async (t) => {
  const primary = await start(t);
  const standby = await start(t, { replicaOf: primary.address });
  const { code, reasons, spec, folder } = await adopt(t, urlOf(standby.port), urlOf(primary.port, ''));
  assert.deepEqual([code, reasons], [0, []]);
  const { primary: name, paused, failover, redis, nodes } = spec();
  assert.deepEqual([name, paused, nodes[1]?.redis.port], ['node-2', false, primary.port]);
  assert.deepEqual([failover.fencing, failover.stoppedGraceSeconds], ['BestEffort', 0]);
  const saved = join(folder, 'main.yaml.password');
  assert.equal(redis.auth?.passwordFrom.file, saved);
  assert.deepEqual([readFileSync(saved, 'utf8'), statSync(saved).mode & 0o777], [`${password}\n`, 0o600]);
});

test('an ACL user and a CA of its own reach servers with TLS, and the group names their files', async (t) => {
  const authority = await TlsAuthority.create();
  t.after(() => authority.remove());
  const certificate = await authority.issue('DNS:redis.invalid');
  const first = await startTlsRedis({ authority, certificate });
  const both = [first, await startTlsRedis({ authority, certificate, primary: first })];
  t.after(() => Promise.all(both.map(({ server }) => server.stop())));
  for (const { server } of both) {
    await (await server.admin()).call('ACL', 'SETUSER', 'ops', 'on', `>${password}`, '~*', '&*', '+@all');
  }
  const file = join(temporaryFolder(t), 'password');
  writeFileSync(file, password);
  const args = [...both.map(({ tlsPort }) => `rediss://ops@127.0.0.1:${tlsPort}`), '--password-from', file];
  const untrusted = await adopt(t, ...args);
  assert.match(untrusted.said, /not trusted.*--ca-from/);
  const { spec } = await adopt(
    t,
    ...args,
    '--ca-from',
    authority.certificateFile,
    '--server-name',
    'redis.invalid',
  );
  const { auth, tls } = spec().redis;
  assert.deepEqual([auth?.username, auth?.passwordFrom], ['ops', { file }]);
  assert.deepEqual(tls, { caFrom: { file: authority.certificateFile }, serverName: 'redis.invalid' });
});

test('servers that ask for a client certificate get one, and the group names its files or its Secret', async (t) => {
  const authority = await TlsAuthority.create();
  t.after(() => authority.remove());
  const [certificate, client] = [
    await authority.issue('IP:127.0.0.1'),
    await authority.issue('', 'clientAuth'),
  ];
  const strict = { authority, certificate, settings: { 'tls-auth-clients': 'yes' } };
  const first = await startTlsRedis(strict);
  const both = [first, await startTlsRedis({ ...strict, primary: first })];
  t.after(() => Promise.all(both.map(({ server }) => server.stop())));
  const urls = both.map(({ tlsPort }) => `rediss://:${first.server.password}@127.0.0.1:${tlsPort}`);
  const args = [...urls, '--ca-from', authority.certificateFile];
  assert.match((await adopt(t, ...args)).said, /asks its clients for certificates.*--client-cert-from/);
  args.push('--client-cert-from', client.certificateFile, '--client-key-from');
  assert.match((await adopt(t, ...args, certificate.keyFile)).said, /belongs to another certificate/);
  assert.partialDeepStrictEqual((await adopt(t, ...args, client.keyFile)).spec().redis.tls, {
    clientCertFrom: { file: client.certificateFile },
    clientKeyFrom: { file: client.keyFile },
  });
  const inCluster = await adopt(t, ...args, client.keyFile, '--namespace', 'shop');
  assert.deepEqual(inCluster.spec().redis.tls?.clientKeyFrom, {
    secret: { name: 'redis-client', key: 'tls.key' },
  });
});

test('nothing is written for a closed port, a wrong password or a primary that was not named', async (t) => {
  const primary = await start(t);
  const [standby, other] = [
    await start(t, { replicaOf: primary.address }),
    await start(t, { password: 'other' }),
  ];
  const empty = await start(t);
  for (const [port, reason] of [
    [await freePort(), 'no-redis'],
    [other.port, 'redis-refuses'],
    [empty.port, 'other-primary'],
  ] as const) {
    const { code, reasons, folder } = await adopt(t, urlOf(standby.port), urlOf(port));
    assert.deepEqual([code, reasons, readdirSync(folder)], [3, [reason], []]);
  }
});

test('two primaries with data leave the group paused, and a missing config file is listed', async (t) => {
  const both = [await start(t), await start(t, { mode: 'no config file' })];
  for (const server of both) await (await server.admin()).set('key', 'value');
  const { reasons, spec } = await adopt(t, ...both.map(({ port }) => urlOf(port)));
  assert.deepEqual([reasons, spec().paused], [['two-primaries', 'no-config-file'], true]);
});

test('hosts name the nodes where they can, and a single word before the @ is a password unless one is known', () => {
  const names = (...urls: string[]) => parseServerUrls(urls, false).servers.map(({ name }) => name);
  assert.deepEqual(names('redis://Shop_redis_1', 'redis://b.example.org/0'), ['shop-redis-1', 'b']);
  assert.deepEqual(names('redis://192.0.2.1', 'redis://[2001:db8::1]:7000'), ['node-1', 'node-2']);
  assert.equal(parseServerUrls(['redis://word@a'], false).password, 'word');
  assert.equal(parseServerUrls(['redis://word@a'], true).username, 'word');
});

test('a bad URL is refused by its position, without its text', () => {
  for (const bad of [
    'redis://:9f3k2m/x@b',
    'redis://9f3k2m#@b',
    'http://:9f3k2m@b',
    'b',
    'redis://:9f3k2m%@b',
    'redis://9f3k2m?x@b',
    'redis://b?password=9f3k2m',
  ])
    assert.throws(
      () => parseServerUrls(['redis://a', bad], false),
      ({ message }: Error) => message.startsWith('Server 2 ') && !message.includes('9f3k2m'),
    );
  assert.throws(() => parseServerUrls(['redis://a', 'rediss://b'], false), /differ in their protocol/);
});

test("Valkey's schemes, a database and a client's options are accepted", () => {
  const plain = parseServerUrls(['valkey://a:7000?db=0', 'redis://b/2?family=6&timeout=5'], false);
  assert.deepEqual(plain, parseServerUrls(['redis://a:7000', 'redis://b'], false));
  assert.ok(parseServerUrls(['valkeys://a', 'rediss://b?ssl_cert_reqs=required'], false).usesTls);
});

test('a bad URL is refused for its own fault, and not for its password', () => {
  for (const [bad, fault] of [
    ['http://:secret@b', /must begin with redis:\/\/, /],
    ['redis://:secret@b?ssl=true', /option for TLS/],
    ['redis://b:port', /HOST:PORT\.$/],
  ] as const)
    assert.throws(
      () => parseServerUrls([bad], false),
      ({ message }: Error) => fault.test(message) && !message.includes('password'),
    );
});
