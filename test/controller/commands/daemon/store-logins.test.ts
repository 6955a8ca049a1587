import assert from 'node:assert/strict';
import { once } from 'node:events';
import { chmodSync, chownSync, readFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { createServer } from 'node:tls';
import { tryDatabaseLogin } from '../../../../controller/commands/daemon/database/database-login.ts';
import { apiCertificates } from '../../../../controller/commands/daemon/kubernetes/api-certificates.ts';
import { type Chains, startStoreLoginChecks } from '../../../../controller/commands/daemon/store-logins.ts';
import { PostgresServer } from '../../../support/postgres/postgres-server.ts';
import { DatedCertificates, dayMs } from '../../../support/redis/dated-certificates.ts';
import { until } from '../../../support/redis/until.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

function certificates(t: TestContext) {
  const folder = temporaryFolder(t);
  chmodSync(folder, 0o755);
  const made = new DatedCertificates(folder);
  const root = made.authority('root', { leftMs: 365 * dayMs });
  const leaf = (days: number) => made.leaf({ leftMs: days * dayMs, issuer: root });
  return { root, ending: leaf(2), lasting: leaf(300) };
}

/** Returns a function that waits for exactly these findings. */
function watched(t: TestContext, connect: () => Promise<Chains>) {
  const login = { subject: 'store', name: 'the store', isServing: () => true, probeMs: 1 };
  const findings = startStoreLoginChecks({ ...login, connect, signal: t.signal });
  const listed = () => findings().map(({ reason, subject }) => `${reason} ${subject}`);
  return (...expected: string[]) => until(`[${expected}]`, async () => listed().join() === expected.join());
}

test("PostgreSQL's certificate and login are checked over new connections", async (t) => {
  const { root, ending, lasting } = certificates(t);
  const server = await PostgresServer.start();
  t.after(() => server.stop());
  const serve = async ({ certificateFile, keyFile }: typeof root): Promise<void> => {
    if (process.getuid?.() === 0) chownSync(keyFile, 65_534, 65_534);
    await server.set('ssl_key_file', keyFile);
    await server.set('ssl_cert_file', certificateFile);
    await server.set('ssl', 'on');
  };
  await serve(ending);
  await server.query('CREATE USER controller');
  const url = `postgres://controller@127.0.0.1:${server.port}/postgres`;
  const verified = `${url}?sslmode=verify-ca&sslrootcert=${root.certificateFile}`;
  const untilListed = watched(t, () => tryDatabaseLogin(verified));
  await untilListed('CertificateExpiring store');
  assert.deepEqual(await tryDatabaseLogin(`${url}?sslmode=require`), { server: [], client: [] });

  await serve(lasting);
  await untilListed();
  await server.query('ALTER USER controller NOLOGIN');
  await untilListed('NewLoginFails store');
  await server.query('ALTER USER controller LOGIN');
  await untilListed();
  const { client } = await tryDatabaseLogin(
    `${verified}&sslcert=${ending.certificateFile}&sslkey=${ending.keyFile}`,
  );
  assert.deepEqual(
    client.map(({ to }) => to),
    [ending.to, root.to],
  );
});

test("the certificates of the API server and of the kubeconfig's user are reported", async (t) => {
  const { root, ending, lasting } = certificates(t);
  const contextOf = ({ pem, keyFile }: typeof root) => ({ cert: pem, key: readFileSync(keyFile) });
  const server = createServer(contextOf(ending), (socket) => socket.on('error', () => undefined).resume());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const cluster = {
    name: 'test',
    server: `https://127.0.0.1:${(server.address() as AddressInfo).port}`,
    caFile: root.certificateFile,
    skipTLSVerify: false,
  };
  const user = { name: 'test', certData: Buffer.from(ending.pem).toString('base64') };
  const untilListed = watched(t, () => apiCertificates(cluster, user));
  await untilListed('CertificateExpiring store', 'CertificateExpiring store/client');
  server.setSecureContext(contextOf(lasting));
  await untilListed('CertificateExpiring store/client');
});
