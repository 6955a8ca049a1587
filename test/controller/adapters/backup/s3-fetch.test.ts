import assert from 'node:assert/strict';
import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import tls from 'node:tls';
import { S3Store } from '../../../../controller/adapters/backup/s3-store.ts';

test('a proxy that refuses the tunnel is reported with its status', async (t) => {
  const proxy = http.createServer().on('connect', (_request, socket) => {
    socket.on('error', () => undefined).end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n');
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  t.after(() => proxy.close());
  const url = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  t.after(http.setGlobalProxyFromEnv({ HTTP_PROXY: url }));
  const store = new S3Store(
    { endpoint: `${url}/bucket`, prefix: 'g/', region: 'auto', accessKeyId: 'id', secretAccessKey: 'key' },
    { firstRetryMs: 1 },
  );
  await assert.rejects(store.names(), /Proxy response \(407\)/);
});

test('a store that offers HTTP/2 is asked in HTTP/1.1, so that a retry gets a new connection', async (t) => {
  const offered: string[] = [];
  const server = tls.createServer({ ALPNCallback: ({ protocols }) => void offered.push(...protocols) });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const endpoint = `https://127.0.0.1:${(server.address() as AddressInfo).port}/bucket`;
  const store = new S3Store(
    { endpoint, prefix: 'g/', region: 'auto', accessKeyId: 'id', secretAccessKey: 'key' },
    { firstRetryMs: 1 },
  );
  await assert.rejects(store.names());
  assert.deepEqual([...new Set(offered)], ['http/1.1']);
});
