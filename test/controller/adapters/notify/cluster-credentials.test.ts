/** A group in a cluster gets none of the controller's PostgreSQL credentials. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { type TestContext, test } from 'node:test';
import { heartbeatsFrom } from '../../../../controller/adapters/heartbeats/read-heartbeat.ts';
import { TableSink } from '../../../../controller/adapters/notify/table-sink.ts';
import {
  parseConnectionString,
  tlsAttempts,
} from '../../../../controller/adapters/postgres/connection-string.ts';
import { Secret } from '../../../../controller/ports/secret.ts';
import type { SecretSource } from '../../../../crd/failover-group.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { simSpec } from '../../../support/world/sim-group.ts';

const inCluster = { secret: { name: 'db', key: 'url' } };
const group = { metadata: { name: 'redis', namespace: 'shop' }, spec: simSpec(['a', 'b']) };
const asksForPassword = Buffer.from('520000000800000003', 'hex');

function setEnvironment(t: TestContext, variables: Record<string, string>): void {
  const before = process.env;
  process.env = { HOME: temporaryFolder(t), ...variables };
  t.after(() => {
    process.env = before;
  });
}

/** What a server receives from a heartbeat and a sink. */
async function received(t: TestContext, login: string, connectionFrom: SecretSource): Promise<string> {
  let heard = '';
  const server = createServer((socket) => {
    socket
      .on('error', () => undefined)
      .on('data', (data) => {
        heard += data;
        if (socket.bytesWritten === 0) socket.write(asksForPassword);
        else socket.destroy();
      });
  }).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const url = `postgres://${login}@127.0.0.1:${(server.address() as AddressInfo).port}?sslmode=disable`;
  const heartbeats = heartbeatsFrom({ read: async () => ({ current: new Secret(url) }) } as never);
  const unit = { heartbeat: { postgres: { connectionFrom, query: 'SELECT 1' } } };
  await heartbeats.read(group as never, unit as never, {} as never);
  await heartbeats.close();
  const context = { clock: performance, secrets: { text: async () => url } };
  await new TableSink({ connectionFrom, statement: '' }, context as never).test({
    group,
    status: {},
  } as never);
  return heard;
}

test("the controller's variables reach a group's server only outside a cluster", async (t) => {
  setEnvironment(t, { PGPASSWORD: 'canary', PGDATABASE: 'canary', PGOPTIONS: 'canary' });
  assert.equal((await received(t, 'shop', { file: 'url' })).match(/canary/g)?.length, 6);
  assert.doesNotMatch(await received(t, 'shop', inCluster), /canary/);
  assert.equal((await received(t, 'shop:its-own', inCluster)).match(/its-own/g)?.length, 2);
});

test("a group in a cluster gets neither the controller's password file nor its client certificate", async (t) => {
  const file = `${temporaryFolder(t)}/credentials`;
  writeFileSync(file, '*:*:*:*:canary\n', { mode: 0o600 });
  setEnvironment(t, { PGPASSFILE: file, PGSSLCERT: file, PGSSLKEY: file });
  assert.doesNotMatch(await received(t, 'shop', inCluster), /canary/);
  const parameters = parseConnectionString('host=db user=shop sslrootcert=system', true);
  assert.doesNotMatch(JSON.stringify(await tlsAttempts(parameters, 'db')), /canary/);
});

test('in a cluster, a connection string names no key or socket, and relies on no default login', () => {
  assert.equal(parseConnectionString('host=db user=u sslrootcert=/ca', true).sslrootcert, '/ca');
  for (const keyword of ['sslkey', 'sslcert'])
    assert.throws(() => parseConnectionString(`host=db user=u ${keyword}=/x`, true), /controller's files/);
  const strings = ['/x db', 'socket://u@/x', 'postgres://u@db,%2Fx', 'user=u host=db hostaddr=/x'];
  for (const text of [...strings, 'user=u', 'user=u host=db,', 'host=db'])
    assert.throws(() => parseConnectionString(text, true), /a user and a TCP host/);
});
