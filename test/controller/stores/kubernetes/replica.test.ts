import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Masker } from '../../../../controller/ports/secret.ts';
import type {
  ApiCall,
  KubeAccess,
  KubeObject,
} from '../../../../controller/stores/kubernetes/kube-access.ts';
import { Replica } from '../../../../controller/stores/kubernetes/replica.ts';
import { Metrics } from '../../../../controller/telemetry/metrics.ts';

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
  const terms = { identity: 'one', probeMs: 100, log, metrics: new Metrics() };
  const replica = new Replica(
    clusterOf(group, (body) => writes.push(body)),
    terms,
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
