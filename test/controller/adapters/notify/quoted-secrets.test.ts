import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, createServer as createTcpServer, type Server } from 'node:net';
import { type TestContext, test } from 'node:test';
import { S3Store } from '../../../../controller/adapters/backup/s3-store.ts';
import { Mailer } from '../../../../controller/adapters/notify/email.ts';
import { send } from '../../../../controller/adapters/notify/http-request.ts';

async function addressOf(t: TestContext, server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test("a reply shows neither the login of a URL, a key in the body nor a proxy's login", async (t) => {
  process.env.ftp_proxy = 'me:gate%2Fway@127.0.0.1:1';
  t.after(() => delete process.env.ftp_proxy);
  const server = createServer(({ headers }, response) =>
    response.writeHead(403).end(`${headers.authorization} let/in routing ${btoa('me:gate/way')}`),
  );
  const url = new URL(`http://me:let%2Fin@${await addressOf(t, server)}`);
  assert.equal((await send({ url, secrets: ['routing'] })).detail, `Basic${' [redacted]'.repeat(4)}`);
});

test('a mail server that quotes the AUTH command gives no password away', async (t) => {
  const server = createTcpServer((socket) =>
    socket
      .on('error', () => undefined)
      .on('data', (line) =>
        socket.write(line.includes('EHLO') ? '250-hi\r\n250 AUTH PLAIN\r\n' : `535 ${line}`),
      )
      .write('220 hi\r\n'),
  );
  const texts = { id: '1', group: 'one', subject: 'test', title: 'Test', text: '', time: '' };
  const { detail = '' } = await new Mailer({ to: ['ops@example.org'], smtpFrom: { env: 'SMTP' } }).send(
    { ...texts, kind: 'ActionNeeded', state: 'news', severity: 'info' },
    `smtp://me:let%2Fin@${await addressOf(t, server)}`,
  );
  assert.match(detail, /535 AUTH PLAIN \[redacted\]$/);
});

test('a bucket that quotes the Authorization header gives no key away', async (t) => {
  const server = createServer(({ headers }, response) =>
    response.writeHead(403).end(`<Error><Message>${headers.authorization}</Message></Error>`),
  );
  const endpoint = `http://${await addressOf(t, server)}/bucket`;
  const store = new S3Store({
    endpoint,
    region: 'auto',
    prefix: '',
    accessKeyId: 'made-up',
    secretAccessKey: 'unsent',
  });
  await assert.rejects(store.names(), /Credential=\[redacted\].*Signature=\[redacted\]/);
});
