import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { RedisNode } from '../../../../controller/adapters/redis/redis-node.ts';
import { Secret } from '../../../../controller/ports/secret.ts';
import { DatedCertificates, dayMs } from '../../../support/redis/dated-certificates.ts';
import { startTlsRedis } from '../../../support/redis/tls-redis.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

test('a new login notices a renewed certificate or a disabled user, and the lasting connection stays', async (t) => {
  const certificates = new DatedCertificates(temporaryFolder(t));
  const issuer = certificates.authority('root', { leftMs: 365 * dayMs });
  const leafWith = (days: number) => certificates.leaf({ leftMs: days * dayMs, issuer });
  const [certificate, renewed] = [leafWith(1), leafWith(90)];
  const { server, tlsPort } = await startTlsRedis({ authority: issuer, certificate });
  const { host, port, password } = server;
  const admin = new Redis({ host, port, password });
  const node = new RedisNode({
    host,
    port: tlsPort,
    password: new Secret(password),
    tls: { ca: issuer.pem },
    connectionName: 'understudy:test',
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
  const ours = async () => String(await admin.client('LIST')).match(/^id=\d+(?= .* name=understudy)/gm);
  assert.equal(await seen(), certificate.to);
  const before = await ours();

  await admin.call(
    'CONFIG',
    'SET',
    'tls-cert-file',
    renewed.certificateFile,
    'tls-key-file',
    renewed.keyFile,
  );
  assert.equal(await seen(), certificate.to);
  assert.equal(await node.tryLogin(), undefined);
  assert.equal(await seen(), renewed.to);

  await admin.call('ACL', 'SETUSER', 'default', 'off');
  assert.equal((await node.tryLogin())?.state, 'unauthorised');
  assert.equal(await seen(), renewed.to);
  assert.equal(before?.length, 1);
  assert.deepEqual(await ours(), before);
});
