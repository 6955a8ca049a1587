import assert from 'node:assert/strict';
import { test } from 'node:test';
import { directClient } from '../../../../controller/adapters/redis/direct-client.ts';
import { connectedClients } from '../../../../controller/commands/operations/redis-clients.ts';
import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';
import { RedisServer } from '../../../support/redis/redis-server.ts';

test("a direct connection of the controller is not listed among the user's programs", async (t) => {
  const server = await RedisServer.start({ password: '' });
  t.after(() => server.stop());
  const { endpoint } = server;
  const direct = () => directClient({ ...endpoint, connectionName: 'understudy:main', managedSettings: [] });
  const [own, program] = [direct(), direct()];
  t.after(() => {
    own.disconnect();
    program.disconnect();
  });
  await Promise.all([own.callBuffer('PING'), program.callBuffer('CLIENT', 'SETNAME', 'bot')]);
  const clients = await connectedClients([{ name: 'a', endpoint, direct } as GroupNode]);
  assert.deepEqual(
    clients.map((client) => client.program),
    ['bot'],
  );
});
