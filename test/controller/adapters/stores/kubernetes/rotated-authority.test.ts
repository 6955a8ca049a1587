import assert from 'node:assert/strict';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { KubeConfig } from '@kubernetes/client-node';
import { KubeAccess } from '../../../../../controller/adapters/stores/kubernetes/kube-access.ts';
import { makeAuthority } from '../../../../e2e/kubernetes/own-authority.ts';
import { until } from '../../../../support/redis/until.ts';

const folder = mkdtempSync(join(tmpdir(), 'understudy-ca-'));
after(() => rmSync(folder, { recursive: true, force: true }));

/** An API server whose certificate comes from an authority of its own, and whose authority is what the pod finds. */
async function serverOf(authority: string, port: number): Promise<Server> {
  const own = join(folder, authority);
  mkdirSync(own);
  makeAuthority(own);
  const [cert, key] = ['apiserver.crt', 'apiserver.key'].map((name) => readFileSync(join(own, name)));
  const server = createServer({ cert, key }, (_request, response) => response.end('{}'));
  await once(server.listen(port, '127.0.0.1'), 'listening');
  copyFileSync(join(own, 'ca.crt'), join(folder, 'ca.crt'));
  return server;
}

const asks: Readonly<Record<string, (access: KubeAccess) => Promise<unknown>>> = {
  request: (access) => access.call({ method: 'GET', path: '/api/v1/namespaces' }),
  // The server ends it at once.
  watch: (access) =>
    access.watch(
      '/api/v1/namespaces',
      {},
      { onEvent: () => undefined, signal: new AbortController().signal },
    ),
};

for (const [kind, ask] of Object.entries(asks))
  test(`after the cluster got another certificate authority, a ${kind} reaches the API server again`, async () => {
    const before = await serverOf(`before ${kind}`, 0);
    const { port } = before.address() as AddressInfo;
    const config = new KubeConfig();
    config.loadFromClusterAndUser(
      {
        name: 'test',
        server: `https://127.0.0.1:${port}`,
        caFile: join(folder, 'ca.crt'),
        skipTLSVerify: false,
      },
      { name: 'test', token: 'none' },
    );
    const access = new KubeAccess(config);
    await ask(access);
    before.closeAllConnections();
    await new Promise((resolve) => before.close(resolve));
    const rotated = await serverOf(`rotated ${kind}`, port);
    after(() => rotated.close());
    const answer = () =>
      ask(access).then(
        () => true,
        () => false,
      );
    assert.ok(await until('an answer', answer, { timeoutMs: 3_000 }));
    rotated.closeAllConnections();
  });
