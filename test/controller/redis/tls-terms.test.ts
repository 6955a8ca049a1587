import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { copyFileSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { RedisNode } from '../../../controller/adapters/redis/redis-node.ts';
import { Secret } from '../../../controller/ports/secret.ts';
import { type Certificate, TlsAuthority } from '../../support/redis/tls-authority.ts';
import { startTlsRedis } from '../../support/redis/tls-redis.ts';
import { until } from '../../support/redis/until.ts';

const endOf = ({ certificateFile }: Certificate): number =>
  Date.parse(new X509Certificate(readFileSync(certificateFile)).validTo);

test('a probe reports when the certificate expires, and notices a renewal on a lasting connection', async (t) => {
  const authority = await TlsAuthority.create();
  t.after(() => authority.remove());
  const certificate = await authority.issue('IP:127.0.0.1');
  const { server, tlsPort } = await startTlsRedis({ authority, certificate });
  const { host, port, password } = server;
  const admin = new Redis({ host, port, password });
  const node = new RedisNode({
    host,
    port: tlsPort,
    password: new Secret(password),
    tls: { ca: await authority.pem() },
    connectionName: 'test',
    managedSettings: [],
    commandTimeoutMs: 20_000,
    connectTimeoutMs: 20_000,
  });
  t.after(() => {
    node.close();
    admin.disconnect();
    return server.stop();
  });
  const seen = async (): Promise<number | undefined> => {
    const view = await node.observe();
    return view.state === 'answers' ? view.certificate?.to : undefined;
  };
  const end = endOf(certificate);
  assert.equal(await seen(), end);

  const renewed = await until(
    'a later certificate',
    async () => {
      const next = await authority.issue('IP:127.0.0.1');
      return endOf(next) > end && next;
    },
    { everyMs: 500 },
  );
  copyFileSync(renewed.keyFile, certificate.keyFile);
  await admin.config('SET', 'tls-cert-file', renewed.certificateFile);
  assert.equal(await seen(), end);
  const realNow = Date.now;
  const ahead = end - 3_600_000 - realNow();
  t.mock.method(Date, 'now', () => realNow() + ahead);
  await until('the renewal', async () => (await seen()) === endOf(renewed));
});
