import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type RequestListener, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { KubeAccess } from '../../../../../controller/adapters/stores/kubernetes/kube-access.ts';
import { KubeConfig } from '../../../../../controller/adapters/stores/kubernetes/kube-library.ts';
import { until } from '../../../../support/redis/until.ts';

const path = '/api/v1/services';

async function accessTo(t: TestContext, listener: RequestListener): Promise<KubeAccess> {
  const api = createServer(listener).listen(0, '127.0.0.1');
  t.after(() => api.close().closeAllConnections());
  await once(api, 'listening');
  const server = `http://127.0.0.1:${(api.address() as AddressInfo).port}`;
  const config = new KubeConfig();
  config.loadFromClusterAndUser({ name: 'test', server, skipTLSVerify: true }, { name: 'test' });
  return new KubeAccess(config);
}

test('a call that times out ends no watch, but a reconnect does', async (t) => {
  const stream = Promise.withResolvers<ServerResponse>();
  const access = await accessTo(t, (_request, response) => stream.resolve(response));
  const event = Promise.withResolvers<unknown>();
  const watch = access.watch(path, {}, { onEvent: event.resolve, signal: t.signal });
  const response = await stream.promise;
  await assert.rejects(access.call({ method: 'POST', path, timeoutMs: 50 }), /no answer in time/);
  response.write('{"type":"ADDED","object":{}}\n');
  assert.deepEqual(await Promise.race([watch, event.promise]), { type: 'ADDED', object: {} });
  access.reconnect();
  await assert.rejects(watch, /does not answer/);
});

test('an answer that arrived while the process was stalled is no timeout', async (t) => {
  const access = await accessTo(t, ({ method }, response) => {
    response.end('{}', () => {
      if (method === 'PUT') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 600);
    });
  });
  await access.call({ method: 'GET', path });
  assert.deepEqual(await access.call({ method: 'PUT', path, timeoutMs: 500 }), {});
});

test('other calls do not take the connection of the Lease', async (t) => {
  const ports: unknown[] = [];
  const access = await accessTo(t, ({ method, socket }, response) => {
    ports.push(socket.remotePort);
    if (method === 'PUT') response.end('{}');
  });
  const lease = '/apis/coordination.k8s.io/v1/namespaces/own/leases/understudy';
  await access.call({ method: 'PUT', path: lease });
  await new Promise((resolve) => setTimeout(resolve, 20));
  access.call({ method: 'POST', path }).catch(() => undefined);
  await until('the other call hangs', async () => ports.length === 2);
  await access.call({ method: 'PUT', path: lease });
  assert.equal(ports[2], ports[0]);
});
