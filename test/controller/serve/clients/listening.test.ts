import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { Directory } from '../../../../controller/serve/clients/directory.ts';
import { SentinelServer } from '../../../../controller/serve/sentinel/server.ts';

test('a Sentinel port that closes answers the command that it has received', async () => {
  const [asked, closing] = [Promise.withResolvers<void>(), Promise.withResolvers<undefined>()];
  const server = new SentinelServer({
    directory: new Directory({ store: { keys: () => [], get: () => undefined } }),
    version: '7.0.15',
    peers: () => [],
    failover: async () => undefined,
    password: () => {
      asked.resolve();
      return closing.promise;
    },
  });
  const socket = connect({ host: '127.0.0.1', port: await server.listen('127.0.0.1', 0) });
  socket.write('PING\r\n');
  await asked.promise;
  const closed = server.close();
  closing.resolve(undefined);
  assert.equal(await text(socket), '+PONG\r\n');
  await closed;
});
