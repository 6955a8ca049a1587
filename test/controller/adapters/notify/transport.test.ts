import assert from 'node:assert/strict';
import { createSocket } from 'node:dgram';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import http from 'node:http';
import net, { type AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { S3Store } from '../../../../controller/adapters/backup/s3-store.ts';
import { lookUpBy } from '../../../../controller/adapters/notify/connection.ts';
import { Mailer, plainLoginWarning, smtpUrl } from '../../../../controller/adapters/notify/email.ts';
import { send } from '../../../../controller/adapters/notify/http-request.ts';
import type { Message } from '../../../../controller/adapters/notify/message.ts';
import { PingSink } from '../../../../controller/adapters/notify/ping-sink.ts';
import { freePort } from '../../../support/redis/free-port.ts';
import { until } from '../../../support/redis/until.ts';
import { MailServer } from './mail-server.ts';

const message: Message = {
  id: 'g-1',
  group: 'g',
  kind: 'ActionNeeded',
  state: 'news',
  subject: 'test',
  severity: 'info',
  title: 'A test',
  text: 'Its text.',
  time: '2026-12-23T03:11:07.250Z',
};

async function addressOf(t: TestContext, server: net.Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test('sinks and S3 use the proxy of the environment, except for hosts in NO_PROXY', async (t) => {
  const listing = '<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>';
  const server = http.createServer((_request, response) =>
    response.setHeader('connection', 'close').end(listing),
  );
  const [target, denied, direct] = [
    `127.0.0.1:${await freePort()}`,
    `127.0.0.1:${await freePort()}`,
    `127.0.0.1:${await freePort()}`,
  ];
  server.on('connect', ({ url }, socket) => {
    if (url === denied) return void socket.end('HTTP/1.1 403 Forbidden\r\n\r\n');
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    server.emit('connection', socket);
  });
  const proxy = `http://${await addressOf(t, server)}`;
  // What NODE_USE_ENV_PROXY=1 does at start-up.
  t.after(http.setGlobalProxyFromEnv({ HTTP_PROXY: proxy, HTTPS_PROXY: proxy, NO_PROXY: direct }));
  const sent = async (url: string): Promise<string> => JSON.stringify(await send({ url: new URL(url) }));
  assert.match(await sent(`http://${target}/`), /delivered/);
  assert.match(await sent(`https://${denied}/`), /the proxy did not open a tunnel/);
  assert.match(await sent(`http://${direct}/`), /ECONNREFUSED/);
  const login = { region: 'auto', accessKeyId: 'id', secretAccessKey: 'key' };
  assert.deepEqual(
    await new S3Store({ ...login, endpoint: `http://${target}/bucket`, prefix: 'g/' }).names(),
    [],
  );
});

test('a ping that the service ignores has failed, despite status 200', async (t) => {
  const address = await addressOf(
    t,
    http.createServer(({ url = '' }, response) => response.end(decodeURI(url.slice(1)))),
  );
  for (const [body, kind] of Object.entries({
    OK: 'delivered',
    'OK (not found)': 'failed',
    'OK (rate limited)': 'failed',
  })) {
    const secrets = { text: async () => '', url: async () => new URL(`http://${address}/${body}`) };
    const context = { name: 'ping', secrets, clock: { now: Date.now } };
    assert.equal(
      (await new PingSink({ urlFrom: {}, everySeconds: 60, onlyWhenReady: true }, context).test()).kind,
      kind,
      body,
    );
  }
});

test('a server without STARTTLS gets a password only on this machine, or with requireTLS=false', async (t) => {
  let heard = '';
  const server = net.createServer((client) => {
    client.on('error', () => undefined).write('220 mail\r\n');
    client.on('data', (line) => {
      heard += line;
      client.write(line.includes('EHLO') ? '250-mail\r\n250 AUTH PLAIN\r\n' : '502 unsupported\r\n');
    });
  });
  const url = `smtp://ops:hunter2@${await addressOf(t, server)}`;
  const mailer = new Mailer({ smtpFrom: {}, to: ['ops@example.org'] });
  assert.match(JSON.stringify(await mailer.send(message, `${url}?requireTLS=true`)), /refused STARTTLS/);
  assert.match(JSON.stringify(await mailer.send(message, `${url}?requireTSL=true`)), /only option is/);
  // The system reads this name as 127.0.0.1, but to the mailer it is another machine.
  const remote = url.replace('127.0.0.1', '2130706433');
  assert.match(JSON.stringify(await mailer.send(message, remote)), /refused STARTTLS/);
  assert.doesNotMatch(heard, /AUTH/);
  const optedOut = `${remote}/?requireTLS=false`;
  for (const allowed of [url, optedOut]) {
    heard = '';
    await mailer.send(message, allowed);
    assert.match(heard, /AUTH/);
  }
  const urls = [url, remote, optedOut, optedOut.replace('smtp', 'smtps'), 'smtp://mail?requireTLS=false'];
  assert.deepEqual(
    urls.filter((one) => plainLoginWarning(smtpUrl(one)) !== undefined),
    [optedOut],
  );
});

for (const [answer, flags] of [
  ['SERVFAIL', 0x8182],
  ['REFUSED', 0x8185],
] as const)
  test(`a name that DNS answers with ${answer} is left to the system's lookup`, async (t) => {
    const dns = createSocket('udp4').on('message', (query, { port, address }) => {
      query.writeUInt16BE(flags, 2);
      dns.send(query, port, address);
    });
    await once(dns.bind(0, '127.0.0.1'), 'listening');
    t.after(() => dns.close());
    const resolver = new Resolver({ tries: 1 });
    resolver.setServers([`127.0.0.1:${dns.address().port}`]);
    // The system reads this name as a number, and asks no server.
    const found = await promisify(lookUpBy(() => resolver))('2130706433', { all: true });
    assert.deepEqual(found, [{ address: '127.0.0.1', family: 4 }]);
  });

test("the machine's own Exim takes mail despite its self-signed certificate, unless TLS is required", async (t) => {
  const exim = await MailServer.start({ offersTls: true });
  t.after(() => exim.stop());
  const mailer = new Mailer({ smtpFrom: {}, to: ['ops@example.org'] });
  assert.equal((await mailer.send(message, `${exim.url}?requireTLS=true`)).kind, 'failed');
  assert.equal((await mailer.send(message, exim.url)).kind, 'delivered');
  assert.match(await until('the mail', async () => exim.mails[0]), /with esmtpsa/);
});
