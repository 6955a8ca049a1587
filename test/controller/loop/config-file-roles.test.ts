import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConfigFileRoles } from '../../../controller/loop/config-file-roles.ts';
import type { GroupNode } from '../../../controller/ports/group-nodes.ts';
import type { RoleAtStart } from '../../../controller/ports/host.ts';
import { serverView } from '../../support/world/server-view.ts';

const redis = {
  ...serverView,
  configFile: '/etc/redis/redis.conf',
  role: 'primary' as const,
  replicationId: 'id-1',
  offset: 5,
  replicas: [],
};

/** A node whose host finds this in the config files, and the questions that it was asked. */
function nodeWith(start: RoleAtStart | undefined): { node: GroupNode; asked: string[] } {
  const asked: string[] = [];
  const host = {
    roleAtStart: async (file: string) => {
      asked.push(file);
      return start;
    },
  };
  return {
    node: { name: 'a', endpoint: { host: 'a', port: 1 }, redis: {}, host } as unknown as GroupNode,
    asked,
  };
}

const answered = () => new Promise((resolve) => setImmediate(resolve));

test('a host is asked once a minute, and its answer goes with one look', async () => {
  let now = 0;
  const roles = new ConfigFileRoles({ now: () => now, sleep: async () => undefined });
  const { node, asked } = nodeWith({ file: '/etc/redis/redis.conf', replicaOf: '10.0.0.2 6379' });
  assert.deepEqual(roles.take(node, { redis }), {});
  await answered();
  assert.deepEqual(roles.take(node, { redis }), { startsAs: '10.0.0.2 6379' });
  assert.deepEqual(roles.take(node, { redis }), {});
  now = 59_999;
  roles.take(node, { redis });
  assert.deepEqual(asked, ['/etc/redis/redis.conf']);
  now = 60_000;
  roles.take(node, { redis });
  assert.equal(asked.length, 2);
});

test('a silent Redis is not asked about, and a host that cannot say is left alone', async () => {
  const roles = new ConfigFileRoles({ now: () => 0, sleep: async () => undefined });
  const { node, asked } = nodeWith(undefined);
  roles.take(node, { redis: { state: 'silent' } });
  assert.deepEqual(asked, []);
  roles.take(node, { redis });
  await answered();
  assert.deepEqual(roles.take(node, { redis }), {});
});
