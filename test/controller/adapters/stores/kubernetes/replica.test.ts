import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { KubeConfig } from '@kubernetes/client-node';
import type {
  ApiCall,
  KubeAccess,
  KubeObject,
} from '../../../../../controller/adapters/stores/kubernetes/kube-access.ts';
import {
  isMirrorFresh,
  Replica,
  whyNotReady,
} from '../../../../../controller/commands/daemon/kubernetes/replica.ts';
import { Masker } from '../../../../../controller/ports/secret.ts';
import { Metrics } from '../../../../../controller/serve/telemetry/metrics.ts';
import { ControllerProcess, mainFile } from '../../../../support/controller/controller-process.ts';
import { freePort } from '../../../../support/redis/free-port.ts';
import { until } from '../../../../support/redis/until.ts';
import { temporaryFolder } from '../../../../support/temporary-folder.ts';

/** A claimed group of which nothing is on record yet. Nobody listens at its nodes. */
const group: KubeObject = {
  apiVersion: 'understudy.dev/v1alpha1',
  kind: 'FailoverGroup',
  metadata: {
    name: 'pair',
    namespace: 'ns',
    uid: 'u-1',
    resourceVersion: '7',
    generation: 1,
    finalizers: ['understudy.dev/leases'],
  },
  spec: {
    primary: 'a',
    nodes: ['a', 'b'].map((name, index) => ({ name, redis: { host: '127.0.0.1', port: 1 + index } })),
    redis: {},
  },
};

/** An API server with this group only. It reports each write of the group's status. */
function clusterOf(only: KubeObject, onWrite: (body: unknown) => void): KubeAccess {
  const call = async ({ method, path, body }: ApiCall): Promise<unknown> => {
    if (method === 'PUT') onWrite(body);
    if (method !== 'GET') return only;
    return { metadata: { resourceVersion: '7' }, items: path.endsWith('/failovergroups') ? [only] : [] };
  };
  const watch = (_path: string, _query: object, { signal }: { signal: AbortSignal }): Promise<void> =>
    new Promise((resolve) => signal.addEventListener('abort', () => resolve(), { once: true }));
  return { call, watch } as unknown as KubeAccess;
}

/** A term of leading with so much left of its lease, until the record was tried; gives the writes of status. */
async function recordsWith(leftMs: number): Promise<readonly unknown[]> {
  const writes: unknown[] = [];
  const end = new AbortController();
  const log = {
    write: (_level: string, message: string, { action }: { action?: string } = {}) => {
      if (message === 'acted' && action === 'record') end.abort();
    },
    keeps: () => true,
    masker: new Masker(),
    flush: () => undefined,
  };
  const options = { identity: 'one', probeMs: 100, log, metrics: new Metrics() };
  const replica = new Replica(
    clusterOf(group, (body) => writes.push(body)),
    options,
  );
  await replica.mirror();
  await replica.lead({
    signal: end.signal,
    handOver: () => undefined,
    isLast: () => false,
    leftMs: () => leftMs,
  });
  await replica.stop();
  return writes;
}

test('what a leader decided is recorded only while its lease has time left: no precondition stops it in a group that rests', async () => {
  assert.notDeepEqual(await recordsWith(5_000), []);
  assert.deepEqual(await recordsWith(4_999), []);
});

test('a group in a cluster that names a folder on the machine of the controller is refused, and its status says so', async () => {
  const nodes = ['a', 'b'].map((name, index) => ({
    name,
    redis: { host: '127.0.0.1', port: 1 + index },
    local: { directory: `/nowhere/${name}` },
  }));
  const local = { ...group, spec: { ...(group.spec as object), nodes } };
  const end = new AbortController();
  const writes: string[] = [];
  const cluster = clusterOf(local, (body) => {
    writes.push(JSON.stringify(body));
    end.abort();
  });
  const log = { write: () => undefined, keeps: () => true, masker: new Masker(), flush: () => undefined };
  const replica = new Replica(cluster, { identity: 'one', probeMs: 100, log, metrics: new Metrics() });
  await replica.mirror();
  await replica.lead({
    signal: end.signal,
    handOver: () => undefined,
    isLast: () => false,
    leftMs: () => 5_000,
  });
  await replica.stop();
  assert.match(writes[0] ?? '', /spec\.nodes\[0\]\.local is for a controller outside of a cluster/);
});

test('a replica is ready while it knows how the groups are', () => {
  assert.match(whyNotReady(undefined) ?? '', /not been listed/);
  assert.equal(whyNotReady(30_000), undefined);
  assert.match(whyNotReady(95_000) ?? '', /nothing about the groups for 95 s/);
});

test('a mirror that a healthy watch would have renewed is no longer fresh', () => {
  assert.deepEqual([undefined, 25_000, 31_000].map(isMirrorFresh), [false, true, false]);
});

/** For a process: at SIGUSR2 ten minutes have passed. */
const later =
  'const now = performance.now.bind(performance); let more = 0; performance.now = () => now() %2B more; process.on("SIGUSR2", () => { more = 600_000; });';

/** An API server that lists no groups, once, and then says nothing any more. */
async function stopsAnswering(context: TestContext): Promise<string> {
  let lists = 0;
  const server = createServer(({ url = '' }, response) => {
    if (url.includes('watch=true') || !url.includes('/failovergroups')) return;
    lists += 1;
    if (lists === 1) response.end('{"metadata": {"resourceVersion": "7"}, "items": []}');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  context.after(() => {
    server.closeAllConnections();
    server.close();
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** A controller on such a server, and what its /readyz comes to say. */
async function startReplica(context: TestContext, ...more: readonly string[]) {
  const folder = temporaryFolder(context);
  const kubeconfig = join(folder, 'kubeconfig');
  const config = new KubeConfig();
  const cluster = { name: 'one', server: await stopsAnswering(context), skipTLSVerify: true };
  config.loadFromClusterAndUser(cluster, { name: 'one', token: 'none' });
  await writeFile(kubeconfig, config.exportConfig());
  const place = `127.0.0.1:${await freePort()}`;
  const args = ['run', '--kubernetes', '--kubeconfig', kubeconfig, '--http', place, ...more];
  const command = [process.execPath, '--import', `data:text/javascript,${later}`, mainFile];
  const { child } = new ControllerProcess(args, { command });
  context.after(() => child.kill('SIGKILL'));
  const says = (what: string, status: number, text: RegExp) =>
    until(
      what,
      async () => {
        const response = await fetch(`http://${place}/readyz`).catch(() => undefined);
        return response?.status === status && text.test(await response.text());
      },
      { timeoutMs: 60_000, everyMs: 50 },
    );
  return { child, says };
}

test('/readyz says so when the API server has long said nothing', async (context) => {
  const { child, says } = await startReplica(context);
  await says('the groups are listed', 200, /ok/);
  child.kill('SIGUSR2');
  await says('the silence is told', 503, /has said nothing about the groups/);
});

test('a controller in a cluster works on when its Sentinel port has no usable certificate', async (context) => {
  const port = String(await freePort());
  const { says } = await startReplica(context, '--sentinel', port, '--sentinel-cert-from', '/none.pem');
  await says('the groups are listed', 200, /ok/);
});
