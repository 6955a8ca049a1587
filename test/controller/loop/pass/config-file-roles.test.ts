import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConfigFileRoles } from '../../../../controller/loop/pass/config-file-roles.ts';
import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';
import type { RoleAtStart } from '../../../../controller/ports/host.ts';
import type { GuardView } from '../../../../reconcilers/facts/replication/resync-guard.ts';
import type { Declaration } from '../../../../reconcilers/plan/settings/config-rewrite.ts';
import { endless } from '../../../support/fakes/lifetime.ts';
import { serverView } from '../../../support/world/server-view.ts';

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
  const roles = new ConfigFileRoles(endless({ now: () => now, sleep: async () => undefined }));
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
  const roles = new ConfigFileRoles(endless({ now: () => 0, sleep: async () => undefined }));
  const { node, asked } = nodeWith(undefined);
  roles.take(node, { redis: { state: 'silent' } });
  assert.deepEqual(asked, []);
  roles.take(node, { redis });
  await answered();
  assert.deepEqual(roles.take(node, { redis }), {});
});

const guarded = (guard: Partial<GuardView> = {}) => ({
  ...redis,
  guard: { isOn: true, admitted: ['b'], ...guard },
});

function declaring(...kinds: Declaration['kind'][]): RoleAtStart {
  const file = redis.configFile;
  return {
    file,
    replicaOf: 'no one',
    declared: kinds.map((kind) => ({ kind, name: 'understudy-replica-b', place: file })),
  };
}

/** The guard in one probe per second, and the host's questions meanwhile. */
async function probes(seconds: number, start: RoleAtStart, view = guarded()) {
  let now = 0;
  const roles = new ConfigFileRoles(endless({ now: () => now, sleep: async () => undefined }));
  const { node, asked } = nodeWith(start);
  const guards: (GuardView | undefined)[] = [];
  for (; now < seconds * 1000; now += 1000) {
    const seen = roles.take(node, { redis: view }).redis ?? view;
    guards.push(seen.state === 'answers' ? seen.guard : undefined);
    await answered();
  }
  return { guards, asked };
}

test('the check for admissions costs no further question where Redis counts saves', async () => {
  const { guards, asked } = await probes(120, declaring('user', 'disabled'));
  assert.equal(asked.length, 2);
  assert.deepEqual(guards.at(-1), guarded().guard);
});

test('each answer that shows an admission in redis.conf asks for one rewrite', async () => {
  const { guards } = await probes(4, declaring('user', 'enabled'));
  assert.deepEqual(
    guards.map((guard) => guard?.needsSave === true),
    [false, true, false, false],
  );
});

test('a node script that does not report whether users are enabled proves nothing', async () => {
  const { guards } = await probes(2, declaring('user'), guarded({ hidesSaves: true }));
  assert.equal(guards.at(-1)?.admittingFiles, 'unreadable');
});
