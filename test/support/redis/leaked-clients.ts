import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { RedisServer } from './redis-server.ts';
import { until } from './until.ts';

const maxclients = 32;

/** Opens connections until the server turns one away. They end with the server at the latest. */
export async function leakClients(server: RedisServer, command = 'PING') {
  const admin = await server.admin();
  await admin.config('SET', 'maxclients', String(maxclients));
  const sockets: Socket[] = [];
  for (let reply = ''; !reply.includes('max number of clients');) {
    const socket = connect(server.port, server.host).on('error', () => undefined);
    sockets.push(socket);
    // A server that turns a client away says so unasked. Any other reply shows that it has let this one in.
    socket.write(`${command}\r\n`);
    reply = String((await once(socket, 'data'))[0]);
  }
  const rejected = async () => Number(/rejected_connections:(\d+)/.exec(await admin.info('stats'))?.[1]);
  const before = await rejected();
  return {
    untilTurnedAway: async (): Promise<void> => {
      await until('a connection is turned away', async () => (await rejected()) > before);
    },
    free: async (): Promise<void> => {
      for (const socket of sockets) socket.destroy();
      await until('there is room', async () => {
        const count = Number(/connected_clients:(\d+)/.exec(await admin.info('clients'))?.[1]);
        return count < maxclients / 2;
      });
    },
  };
}
