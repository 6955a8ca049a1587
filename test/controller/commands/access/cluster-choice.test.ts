import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { jsonOf } from './synced-group.ts';

async function listen(t: TestContext, listener: RequestListener): Promise<{ host: string; port: number }> {
  const host = '127.0.0.1';
  const server = createServer(listener);
  await once(server.listen(0, host), 'listening');
  t.after(() => server.close().closeAllConnections());
  return { host, port: (server.address() as AddressInfo).port };
}

/** An API server with one group, whose nodes are no Redis. Returns its URL and the flags that select the group. */
async function staging(t: TestContext, user = {}) {
  const node = async (name: string) => ({ name, redis: await listen(t, (request) => request.destroy()) });
  const group = {
    apiVersion: 'understudy.dev/v1alpha1',
    kind: 'FailoverGroup',
    metadata: { name: 'main', namespace: 'shop', uid: 'one', resourceVersion: '1', generation: 1 },
    spec: { primary: 'a', nodes: await Promise.all(['a', 'b'].map(node)) },
  };
  const { host, port } = await listen(t, ({ url }, response) =>
    response.writeHead(url?.endsWith('/main') ? 200 : 404).end(JSON.stringify(group)),
  );
  const server = `http://${host}:${port}`;
  const kubeconfig = join(temporaryFolder(t), 'config');
  const config = {
    'current-context': 'staging',
    clusters: [{ name: 'one', cluster: { server, 'insecure-skip-tls-verify': true } }],
    contexts: [{ name: 'staging', context: { cluster: 'one', user: 'admin' } }],
    users: [{ name: 'admin', user }],
  };
  writeFileSync(kubeconfig, JSON.stringify(config));
  return { server, flags: ['--kubeconfig', kubeconfig, '-n', 'shop', '-g', 'main'] };
}

test('a command names the cluster once if it changes something, and otherwise not', async (t) => {
  const { server, flags } = await staging(t);
  const line = `Changing shop/main in the context staging (${server}).`;
  const announcements = async (...command: string[]): Promise<string[]> => {
    const { stderr } = await jsonOf([...command, ...flags], [0, 1, 2, 3, 4]);
    return String(stderr)
      .split('\n')
      .filter((one) => one.startsWith('Changing'));
  };
  assert.deepEqual(await announcements('pause'), [line]);
  assert.deepEqual(await announcements('switchover', 'b', '--force'), [line]);
  assert.deepEqual(await announcements('node', 'install', '--node', 'a'), [line]);
  assert.deepEqual(await announcements('events'), []);
});

test("a command shows its login plugin's output, and quotes it in its result", async (t) => {
  const exec = { command: 'sh', args: ['-c', 'echo "Run: cloud login" >&2; exit 1'] };
  const { flags } = await staging(t, { exec });
  const { stderr, message } = await jsonOf(['pause', ...flags], [3]);
  assert.equal(stderr, 'Run: cloud login\n');
  assert.match(String(message), /login plugin sh exited with 1.*"Run: cloud login"\.$/);
});

test('a command logs in once, although it reads the cluster a second time after an error', async (t) => {
  const script = `echo 'Confirm the login' >&2; echo '{"status": {"token": "granted"}}'`;
  const { flags } = await staging(t, { exec: { command: 'sh', args: ['-c', script] } });
  const { stderr } = await jsonOf(['status', ...flags.with(-1, 'absent')], [3]);
  assert.equal(stderr, 'Confirm the login\n');
});
