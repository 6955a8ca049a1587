import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { sentinelSide } from '../../../../controller/commands/daemon/sentinel-side.ts';
import { limitConnections } from '../../../../controller/serve/clients/connection-limit.ts';
import { Directory } from '../../../../controller/serve/clients/directory.ts';
import {
  type HostPolicy,
  isAllowedHost,
  serveHttp,
} from '../../../../controller/serve/telemetry/http-endpoint.ts';
import { until } from '../../../support/redis/until.ts';

const host = '127.0.0.1';

async function opened(t: TestContext, port: number, localAddress = host): Promise<Socket> {
  const socket = connect({ host, port, localAddress }).on('error', () => undefined);
  t.after(() => socket.destroy());
  await once(socket, 'connect');
  return socket;
}

async function echoed(socket: Socket): Promise<Socket> {
  socket.write('x');
  await once(socket, 'data', { signal: AbortSignal.timeout(30_000) });
  return socket;
}

for (const [kind, from] of [
  ['unused', host],
  ['used', '127.0.0.2'],
])
  test(`leaked ${kind} connections from ${from} displace neither an old client nor a new one`, async (t) => {
    const server = createServer((socket) => socket.on('error', () => undefined).pipe(socket));
    limitConnections(server, 16);
    await once(server.listen(0, host), 'listening');
    t.after(() => server.close());
    const { port } = server.address() as AddressInfo;
    const subscriber = await echoed(await opened(t, port));
    const leaked: Socket[] = [];
    while (leaked.length < 60) {
      const socket = await opened(t, port, from);
      leaked.push(kind === 'used' ? await echoed(socket) : socket.resume());
    }
    await until('the surplus to be closed', async () => leaked.filter(({ closed }) => !closed).length < 16);
    await echoed(subscriber);
    await echoed(await opened(t, port));
  });

test('the HTTP port closes idle connections above its limit, and serves the names of --http-host', async (t) => {
  const metrics = async () => ({ type: 'text/plain', text: '' });
  const { port, close } = await serveHttp(`${host}:0`, {
    whyNotReady: () => undefined,
    metrics,
    hostNames: ['ui.example.org'],
  });
  t.after(close);
  const first = (await opened(t, port)).resume();
  for (let count = 0; count < 1_100 && !first.closed; count += 1) await opened(t, port);
  await until('the oldest connection to be closed', async () => first.closed);
  for (const [name, status] of Object.entries({ 'ui.example.org': 200, 'other.example.org': 421 })) {
    const [response] = await once(get({ host, port, path: '/metrics', headers: { host: name } }), 'response');
    assert.equal(response.resume().statusCode, status);
  }
});

test('on a network address, a foreign public name is refused unless the request came through a proxy', () => {
  const cases: readonly (readonly [boolean, IncomingMessage['headers'], Partial<HostPolicy>?])[] = [
    [false, { host: 'example.org:8080' }],
    [false, { host: 'example.org.:8080', 'x-forwarded-for': '192.0.2.1' }],
    [false, { host: 'localhost.example.org:8080' }],
    [false, { host: 'example.org' }, { names: ['ui.example.org'] }],
    [true, { host: 'UI.example.org:8080' }, { names: ['ui.example.org'] }],
    [true, { host: 'example.org' }],
    [true, { host: 'example.org:8080', via: '1.1 Caddy' }],
    [true, { host: 'example.org:8080' }, { isTls: true }],
    [true, { host: '192.0.2.1:8080' }],
    [true, { host: '[2001:db8::1]:8080' }],
    [true, { host: 'ct102:8080' }],
    [true, { host: 'understudy.system.svc.cluster.local:8080' }],
  ];
  for (const [expected, headers, policy] of cases) {
    const request = { headers, socket: { localPort: 8080 } } as IncomingMessage;
    assert.equal(
      isAllowedHost(request, { listensOn: '::', names: [], isTls: false, ...policy }),
      expected,
      JSON.stringify(headers),
    );
  }
});

test("the Sentinel port knows client names and Valkey's commands, and refuses oversized requests", async (t) => {
  const directory = new Directory({ store: { keys: () => [], get: () => undefined } });
  const side = sentinelSide(
    { sentinel: `${host}:0` },
    { directory, failover: async () => undefined, warn: () => undefined },
  );
  t.after(() => side.close());
  const port = await side.open();
  const ask = async (lines: string): Promise<string> => {
    const socket = await opened(t, port);
    socket.write(`${lines}\nQUIT\n`);
    return text(socket);
  };
  assert.equal(
    await ask('CLIENT GETNAME\nCLIENT SETNAME bot\nclient getname'),
    '$-1\r\n+OK\r\n$3\r\nbot\r\n+OK\r\n',
  );
  assert.match(await ask('HELLO 3 SETNAME bot\nCLIENT GETNAME'), /\$3\r\nbot\r\n/);
  for (const [valkey, redis] of [
    ['GET-PRIMARY-ADDR-BY-NAME g', 'GET-MASTER-ADDR-BY-NAME g'],
    ['PRIMARY g', 'MASTER g'],
    ['PRIMARIES', 'MASTERS'],
  ])
    assert.equal(await ask(`SENTINEL ${valkey}`), await ask(`SENTINEL ${redis}`));
  assert.match(
    await ask(`*9\r\n${`$4000\r\n${'x'.repeat(4_000)}\r\n`.repeat(5)}`),
    /^-ERR Protocol error: "\$4000"/,
  );
  assert.match(await ask(`CLIENT SETNAME ${'x'.repeat(20_000)}`), /^-ERR a line/);
});
