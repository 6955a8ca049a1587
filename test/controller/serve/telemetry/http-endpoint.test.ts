import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get } from 'node:http';
import { networkInterfaces } from 'node:os';
import { test } from 'node:test';
import { UnderstudyError } from '../../../../controller/ports/understudy-error.ts';
import { serveHttp } from '../../../../controller/serve/telemetry/http-endpoint.ts';

const metrics = async () => ({ type: 'text/plain; version=0.0.4', text: 'figure 1\n' });

test('health, readiness with its reason, and figures are answered, and nothing else', async (context) => {
  let why: string | undefined = 'not listed yet';
  const http = await serveHttp('127.0.0.1:0', { whyNotReady: () => why, metrics });
  context.after(() => http.close());
  const get = async (path: string) => {
    const response = await fetch(`http://127.0.0.1:${http.port}${path}`);
    return [response.status, await response.text()];
  };
  assert.deepEqual(await get('/healthz'), [200, 'ok\n']);
  assert.deepEqual(await get('/readyz'), [503, 'not listed yet\n']);
  why = undefined;
  assert.deepEqual(await get('/readyz?verbose'), [200, 'ok\n']);
  assert.deepEqual(await get('/metrics'), [200, 'figure 1\n']);
  assert.equal((await get('/secrets'))[0], 404);
});

test('[::] takes IPv6 and IPv4, since a pod may have either', async (context) => {
  const http = await serveHttp('[::]:0', { whyNotReady: () => undefined, metrics });
  context.after(() => http.close());
  const hosts = Object.values(networkInterfaces()).flat();
  for (const host of ['127.0.0.1', ...(hosts.some((one) => one?.address === '::1') ? ['[::1]'] : [])])
    assert.equal((await fetch(`http://${host}:${http.port}/healthz`)).status, 200, host);
});

test('a place where nobody can listen is told with what to do', async (context) => {
  const first = await serveHttp('127.0.0.1:0', { whyNotReady: () => undefined, metrics });
  context.after(() => first.close());
  await assert.rejects(
    serveHttp(`127.0.0.1:${first.port}`, { whyNotReady: () => undefined, metrics }),
    (error) => error instanceof UnderstudyError && /EADDRINUSE/.test(error.message),
  );
});

test('a private web UI answers only over 127.0.0.1, while probes, metrics and health checks answer anybody', async (context) => {
  const http = await serveHttp('[::]:0', {
    whyNotReady: () => undefined,
    metrics,
    health: async (url) => (url.endsWith('/primary') ? { status: 200, text: 'a: primary' } : undefined),
    page: async (_request, response) => Boolean(response.end('events')),
    remotePageRefusal: 'Forward the port.',
  });
  context.after(() => http.close());
  const statusOf = async (localAddress: string, path: string): Promise<number> => {
    const headers = { host: 'localhost', 'x-forwarded-for': '127.0.0.1' };
    const [reply] = await once(
      get({ host: '127.0.0.1', port: http.port, localAddress, path, headers }),
      'response',
    );
    return reply.resume().statusCode;
  };
  for (const path of ['/', '/events', '/events?group=shop/redis', '/metrics/../events', '/ask/plan'])
    assert.deepEqual(
      [await statusOf('127.0.0.1', path), await statusOf('127.0.0.6', path)],
      [200, 403],
      path,
    );
  for (const path of ['/healthz', '/readyz', '/metrics', '/shop/redis/a/primary'])
    assert.equal(await statusOf('127.0.0.6', path), 200, path);
});
