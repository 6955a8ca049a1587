import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { after, before, test } from 'node:test';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import { Listener } from '../../../../controller/serve/sentinel/listener.ts';
import { type Certificate as Issued, TlsAuthority } from '../../../support/redis/tls-authority.ts';

let authority: TlsAuthority;
before(async () => {
  authority = await TlsAuthority.create();
});
after(() => authority.remove());

const pemOf = async ({ certificateFile, keyFile }: Issued) =>
  `${await readFile(certificateFile, 'utf8')}${await readFile(keyFile, 'utf8')}`;
const host = '127.0.0.1';
/** Says everything back. */
const echo = (socket: Socket): void => void socket.pipe(socket);

async function secured(port: number): Promise<TLSSocket> {
  const socket = connectTls({ host, port, ca: await authority.pem() });
  await once(socket, 'secureConnect');
  return socket;
}

test('a client that speaks TLS is served, and a renewed certificate is used without a restart', async () => {
  const [first, second] = [await authority.issue('IP:127.0.0.1'), await authority.issue('IP:127.0.0.1')];
  let renew: (pem: string) => void = () => assert.fail('nobody watches the certificate');
  const watch = (changed: (pem: string) => void): void => {
    renew = changed;
  };
  const listener = new Listener(echo, { pem: await pemOf(first), watch });
  const port = await listener.listen(host, 0);
  const before = await secured(port);
  before.write('PING');
  assert.equal(String((await once(before, 'data'))[0]), 'PING');
  renew(await pemOf(second));
  const later = await secured(port);
  assert.notEqual(later.getPeerCertificate().serialNumber, before.getPeerCertificate().serialNumber);
  await listener.close();
});

test('a client without TLS is told so by a port that speaks it', async () => {
  const pem = await pemOf(await authority.issue('IP:127.0.0.1'));
  const listener = new Listener(echo, { pem, watch: () => undefined });
  const socket = connect({ host, port: await listener.listen(host, 0) });
  socket.write('PING\r\n');
  assert.match(await text(socket), /^-ERR This port speaks TLS.* --tls /);
  await listener.close();
});

test('a client with TLS does not hang on a port without it', async () => {
  const listener = new Listener(echo);
  const socket = connectTls({ host, port: await listener.listen(host, 0) });
  const [fault] = await once(socket, 'error');
  assert.equal(fault.code, 'ERR_SSL_WRONG_VERSION_NUMBER');
  await listener.close();
});

test('a connection that says nothing does not keep the port open', async () => {
  const listener = new Listener(echo);
  const socket = connect({ host, port: await listener.listen(host, 0) });
  await once(socket, 'connect');
  const closed = once(socket.resume(), 'close');
  await listener.close();
  await closed;
});
