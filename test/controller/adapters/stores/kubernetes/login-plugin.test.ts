import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { KubeAccess } from '../../../../../controller/adapters/stores/kubernetes/kube-access.ts';
import { temporaryFolder } from '../../../../support/temporary-folder.ts';

const apiVersion = 'client.authentication.k8s.io/v1';
const call = { method: 'PUT', path: '/api/v1/services' } as const;
const printToken = (more = {}): string =>
  `echo '${JSON.stringify({ apiVersion, kind: 'ExecCredential', status: { token: 'granted', ...more } })}'`;
const awaitConfirmation = 'until [ -e confirmed ] || [ ! -e login ]; do sleep 0.02; done';

/** An API server, and a kubeconfig that names the script beside it by a relative path. */
async function clusterWith(t: TestContext, script: string, exec = {}) {
  const requests: unknown[] = [];
  const api = createServer(({ headers }, response) => {
    requests.push(headers.authorization);
    response.end('{}');
  });
  await once(api.listen(0, '127.0.0.1'), 'listening');
  t.after(() => api.close().closeAllConnections());
  const server = `http://127.0.0.1:${(api.address() as AddressInfo).port}`;
  const folder = temporaryFolder(t);
  writeFileSync(join(folder, 'login'), `#!/bin/sh\ncd ${folder}\necho >>runs\n${script}\n`, { mode: 0o755 });
  const kubeconfig = join(folder, 'config');
  const config = {
    'current-context': 'test',
    clusters: [{ name: 'test', cluster: { server, 'insecure-skip-tls-verify': true } }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
    users: [{ name: 'test', user: { exec: { apiVersion, command: './login', ...exec } } }],
  };
  writeFileSync(kubeconfig, JSON.stringify(config));
  return {
    kubeconfig,
    server,
    requests,
    confirm: () => writeFileSync(join(folder, 'confirmed'), ''),
    read: (name: string) => readFileSync(join(folder, name), 'utf8'),
  };
}

test("a command shows a login plugin's prompt, and waits for it beyond the timeout of a request", async (t) => {
  const cluster = await clusterWith(t, `echo 'Enter code 42' >&2; ${awaitConfirmation}; ${printToken()}`);
  const prompt = Promise.withResolvers<string>();
  const access = KubeAccess.from(cluster.kubeconfig, { timeoutMs: 1_000, showLogin: prompt.resolve });
  const answer = access.call(call);
  assert.equal(await Promise.race([prompt.promise, answer]), 'Enter code 42\n');
  await delay(1_100);
  cluster.confirm();
  await answer;
  assert.deepEqual(cluster.requests, ['Bearer granted']);
});

test("the controller's timeout includes the login, and a late login sends no old request", async (t) => {
  const cluster = await clusterWith(t, `${awaitConfirmation}; ${printToken()}`);
  const access = KubeAccess.from(cluster.kubeconfig);
  await assert.rejects(access.call({ ...call, timeoutMs: 50 }), {
    code: 'Unavailable',
    message: /the login did not finish in time/,
  });
  cluster.confirm();
  await Promise.all([access.call(call), access.call(call)]);
  await access.call(call);
  assert.equal(cluster.requests.length, 3);
  assert.equal(cluster.read('runs'), '\n');
});

test('a login plugin runs again after a failure, and when its token has expired', async (t) => {
  const expired = printToken({ expirationTimestamp: '2020-01-01T00:00:00Z' });
  const cluster = await clusterWith(t, `[ -e confirmed ] && ${expired}`);
  const access = KubeAccess.from(cluster.kubeconfig);
  await assert.rejects(access.call(call), /exited with 1/);
  cluster.confirm();
  await access.call(call);
  await access.call(call);
  assert.equal(cluster.read('runs'), '\n\n\n');
});

test('a login plugin gets its arguments, its environment and the cluster, as from kubectl', async (t) => {
  const script = `echo "[\\"$1 $PROFILE\\", $KUBERNETES_EXEC_INFO]" >seen; ${printToken()}`;
  const exec = { args: ['get'], env: [{ name: 'PROFILE', value: 'shop' }], provideClusterInfo: true };
  const { kubeconfig, server, read } = await clusterWith(t, script, exec);
  await KubeAccess.from(kubeconfig).call(call);
  const spec = { interactive: false, cluster: { server, 'insecure-skip-tls-verify': true } };
  assert.deepEqual(JSON.parse(read('seen')), ['get shop', { apiVersion, kind: 'ExecCredential', spec }]);
});

for (const [what, script, exec, message] of [
  [
    'fails',
    `printf 'Expired.\\nRun: \\033cloud login\\n' >&2; exit 3`,
    {},
    /with 3.*"Expired. Run: \\x1bcloud login"/,
  ],
  ['is missing', '', { command: './absent', installHint: 'Install it.' }, /started \(ENOENT\).*Install it/],
  ['prints something else', 'echo Zq9xZq9x', {}, /^(?!.*Zq9x).*printed no token or client certificate/],
] as const)
  test(`when a login plugin ${what}, a request and a watch say so, and nothing is sent`, async (t) => {
    const { kubeconfig, requests } = await clusterWith(t, script, exec);
    const access = KubeAccess.from(kubeconfig);
    const fault = { code: 'Unavailable', message };
    await assert.rejects(access.call(call), fault);
    await assert.rejects(access.watch(call.path, {}, { onEvent: () => undefined, signal: t.signal }), fault);
    assert.deepEqual(requests, []);
  });
