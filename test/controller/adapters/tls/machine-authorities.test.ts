import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import { createServer } from 'node:https';
import net, { type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { after, type TestContext, test } from 'node:test';
import { connect } from 'node:tls';
import { S3Store } from '../../../../controller/adapters/backup/s3-store.ts';
import { tlsAttempts } from '../../../../controller/adapters/postgres/connection-string.ts';
import { KubeAccess } from '../../../../controller/adapters/stores/kubernetes/kube-access.ts';
import { TlsAuthority } from '../../../support/redis/tls-authority.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const host = '127.0.0.1';
const [company, stranger] = await Promise.all([TlsAuthority.create(), TlsAuthority.create()]);
after(() => Promise.all([company.remove(), stranger.remove()]));
// Node reads the machine's authorities once, at their first use.
process.env.SSL_CERT_FILE = company.certificateFile;

async function listen(t: TestContext, server: http.Server): Promise<number> {
  await once(server.listen(0, host), 'listening');
  t.after(() => server.close().closeAllConnections());
  return (server.address() as AddressInfo).port;
}

async function serverOf(t: TestContext, authority: TlsAuthority): Promise<number> {
  const { keyFile, certificateFile } = await authority.issue(`IP:${host}`);
  const pair = { key: readFileSync(keyFile), cert: readFileSync(certificateFile) };
  return listen(
    t,
    createServer(pair, (_request, response) => response.end('{}')),
  );
}

async function askS3(_t: TestContext, port: number): Promise<void> {
  const endpoint = `https://${host}:${port}/bucket`;
  const options = { endpoint, prefix: 'g/', region: 'auto', accessKeyId: 'id', secretAccessKey: 'key' };
  await Array.fromAsync(new S3Store(options, { firstRetryMs: 1 }).read('backup'));
}

async function askS3ByProxy(t: TestContext, port: number): Promise<void> {
  const proxy = http.createServer().on('connect', (_request, client) => {
    client.write('HTTP/1.1 200 OK\r\n\r\n');
    pipeline(client, net.connect(port, host), client, () => undefined);
  });
  const restore = http.setGlobalProxyFromEnv({ HTTPS_PROXY: `http://${host}:${await listen(t, proxy)}` });
  await askS3(t, port).finally(restore);
}

async function askPostgres(_t: TestContext, port: number, sslrootcert = 'system'): Promise<void> {
  const [options] = await tlsAttempts({ sslmode: 'verify-full', sslrootcert }, host);
  const socket = connect({ host, port, ...options });
  await once(socket, 'secureConnect').finally(() => socket.destroy());
}

async function askKubernetes(t: TestContext, port: number, caFile?: string): Promise<void> {
  const file = join(temporaryFolder(t), 'config');
  const cluster = { server: `https://${host}:${port}`, 'certificate-authority': caFile };
  const contexts = [{ name: 'test', context: { cluster: 'test' } }];
  writeFileSync(file, JSON.stringify({ clusters: [{ name: 'test', cluster }], contexts }));
  await KubeAccess.from(file, { context: 'test' }).call({ method: 'GET', path: '/api' });
}

const untrusted = /unable.to.verify/i;

for (const [client, ask] of [
  ['S3', askS3],
  ['S3 through a proxy', askS3ByProxy],
  ['PostgreSQL', askPostgres],
  ['Kubernetes', askKubernetes],
] as const)
  test(`the client for ${client} trusts the machine's authorities, and no others`, async (t) => {
    await ask(t, await serverOf(t, company));
    await assert.rejects(ask(t, await serverOf(t, stranger)), untrusted);
  });

for (const [client, ask] of [
  ['PostgreSQL', askPostgres],
  ['Kubernetes', askKubernetes],
] as const)
  test(`a CA that is named for ${client} replaces the machine's`, async (t) => {
    await ask(t, await serverOf(t, stranger), stranger.certificateFile);
    await assert.rejects(ask(t, await serverOf(t, company), stranger.certificateFile), untrusted);
  });
