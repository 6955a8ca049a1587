/** Redis does not replicate users, so a move must check those of the connected clients. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RedisNode } from '../../../controller/adapters/redis/redis-node.ts';
import { readClientNeeds } from '../../../controller/loop/pass/client-needs.ts';
import { userGaps } from '../../../reconcilers/facts/clients/locked-out.ts';
import type { Observation, ServerView } from '../../../reconcilers/facts/observation.ts';
import { RawClient } from '../../support/redis/raw-client.ts';
import { redisBinary } from '../../support/redis/redis-binary.ts';
import { RedisServer } from '../../support/redis/redis-server.ts';
import { RealGroup } from './real-group.ts';
import { findServer, type ServerName } from './servers.ts';

const spec = { redis: { configRewrite: 'Always' } };

const setUser = (server: RedisServer, rules: string) => server.call('ACL', 'SETUSER', ...rules.split(' '));

test('a switchover and a drill are refused until the standby has the user, its password and its rights', async (t) => {
  const group = await RealGroup.start(t, { spec });
  const { a, b } = group;
  const { epoch } = await group.status();
  await setUser(a, 'app on >first-secret >second-secret ~app:* +@read +set');
  await setUser(a, 'unused on nopass');
  const client = await RawClient.start(t, a, 'AUTH app second-secret');
  for (const command of [
    ['switchover', 'b'],
    ['drill', 'switchover', '--yes'],
  ]) {
    const { code, out, err } = await group.command(...command);
    assert.equal(code, 3, out + err);
    assert.match(out + err, /locked out: the ACL user app is missing on b\./);
  }

  group.writeGroup({ ...spec, primary: 'b' });
  const untilRefused = (args: string) =>
    group.untilStatus(args, ({ conditions }) =>
      conditions?.some(({ reason, message }) => reason === 'ClientsLockedOut' && message.includes(args)),
    );
  await untilRefused('app is missing on b');
  await setUser(b, 'app on >first-secret ~* +@read');
  await untilRefused('app lacks a password on b');
  await setUser(b, 'app >second-secret');
  const status = await untilRefused('app lacks +set on b');
  assert.deepEqual([status.epoch, client.isClosed], [epoch, false]);
  assert.doesNotMatch(JSON.stringify(status) + group.log, /-secret|[0-9a-f]{64}/);

  await setUser(b, 'app +@write');
  await group.untilPrimary(b);
  assert.deepEqual((await group.status()).lastTransition?.userDifferences, [
    'the ACL user unused is missing on b',
  ]);
});

test('a user that was created just before an edit of spec.primary counts', async (t) => {
  const group = await RealGroup.start(t, { spec });
  await setUser(group.a, 'app on >secret ~* +@all');
  await RawClient.start(t, group.a, 'AUTH app secret');
  group.writeGroup({ ...spec, primary: 'b' });
  await group.untilCondition('PrimaryAsRequested', 'ClientsLockedOut');
  assert.equal(await group.a.info('role'), 'master');
});

test('a failover goes ahead, and its message names the user', async (t) => {
  const group = await RealGroup.start(t, { spec });
  await setUser(group.a, 'app on >secret ~* +@all');
  await group.untilCondition('SettingsAlike', 'SettingsDiffer');
  await group.a.kill();
  await group.untilPrimary(group.b);
  const { out } = await group.command('status');
  assert.match(out.replaceAll('\n', ' '), /Clients may be locked out: the ACL user app is missing on b/);
});

function installed(name: ServerName): string[] {
  try {
    return [findServer(name).binary];
  } catch {
    return [];
  }
}

const ruleSets = [
  '+@all -@dangerous +info',
  '+@read +@write +@connection -flushall',
  '+@all -@admin -keys +client|setname',
  '+get +set +del +eval +evalsha +@transaction +@list',
];

test('the same rules are no difference in an upgrade, and one missing command is', async (t) => {
  const nodeOf = async (name: string, binary = redisBinary()) => {
    const server = await RedisServer.start({ password: '', binary });
    const options = { connectionName: 'understudy:test', managedSettings: [], commandTimeoutMs: 10_000 };
    const redis = new RedisNode({ ...server.endpoint, ...options });
    t.after(() => server.stop());
    t.after(() => redis.close());
    for (const [at, rules] of ruleSets.entries()) await setUser(server, `app${at} on nopass ~* &* ${rules}`);
    return { name, endpoint: server.endpoint, redis, access: redis.access, server };
  };
  const own = await nodeOf('own');
  for (const binary of [redisBinary(), ...installed('redis-8'), ...installed('valkey-9')]) {
    const other = await nodeOf('other', binary);
    const gaps = async (): Promise<string[]> => {
      const probes = [own, other].map(async ({ name, redis }) => ({ name, redis: await redis.observe() }));
      const seen = { nodes: await Promise.all(probes) } as unknown as Observation;
      const [from, to] = (await readClientNeeds([own, other], seen)).nodes.map(({ redis }) => redis);
      return userGaps(from as ServerView, to as ServerView).map(({ user, lack }) => `${user} ${lack()}`);
    };
    assert.deepEqual(await gaps(), [], binary);
    await setUser(other.server, 'app1 -hget');
    assert.deepEqual(await gaps(), ['app1 lacks +hget'], binary);
  }
});
