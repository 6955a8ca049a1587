import assert from 'node:assert/strict';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { test } from 'node:test';
import { Directory } from '../../../../controller/serve/clients/directory.ts';
import { SentinelServer } from '../../../../controller/serve/sentinel/server.ts';
import { until } from '../../../support/redis/until.ts';

test('a client that falls behind again and again leaves no listeners on its connection', async (t) => {
  const server = new SentinelServer({
    directory: new Directory({ store: { keys: () => [], get: () => undefined } }),
    version: '7.0.15',
    peers: () => [],
    failover: async () => undefined,
    password: async () => undefined,
  });
  const port = await server.listen('127.0.0.1', 0);
  const accepted = Promise.withResolvers<Socket>();
  const onSocket = (message: unknown): void => {
    const { socket } = message as { socket: Socket };
    if (socket.localPort === port) accepted.resolve(socket);
  };
  subscribe('net.server.socket', onSocket);
  const client = connect({ host: '127.0.0.1', port });
  t.after(() => {
    unsubscribe('net.server.socket', onSocket);
    client.destroy();
    return server.close();
  });
  const served = await accepted.promise;
  const listenersWhileBehind = async (): Promise<number> => {
    client.pause();
    await until('the server waits for the client', async () => {
      if (!client.writableNeedDrain) client.write(`PING ${'x'.repeat(4_000)}\r\n`.repeat(100));
      return served.listenerCount('drain') > 0;
    });
    const count = served.listenerCount('close') + served.listenerCount('error');
    const drained = once(served, 'drain');
    client.resume();
    await drained;
    return count;
  };
  assert.equal(await listenersWhileBehind(), await listenersWhileBehind());
});
