/** The controller saves to the start record of a real server, whose config file is a template that stays as it is. */

import assert from 'node:assert/strict';
import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { StartRecorder } from '../../../controller/adapters/hosts/ssh/start-recorder.ts';
import { RedisNode } from '../../../controller/adapters/redis/redis-node.ts';
import { startRecordOf } from '../../../controller/adapters/redis/start-record.ts';
import { monotonicClock } from '../../../controller/adapters/time/monotonic-clock.ts';
import { rotatePassword } from '../../../controller/loop/execute/passwords.ts';
import { persist } from '../../../controller/loop/execute/persist.ts';
import { applyConfig, setGuard } from '../../../controller/loop/execute/roles.ts';
import type { GroupNode } from '../../../controller/ports/group-nodes.ts';
import { Secret } from '../../../controller/ports/secret.ts';
import { managedSettings } from '../../../reconcilers/plan/settings/redis-config.ts';
import { group, verdict } from '../../deploy/node-script/node-stage.ts';
import { RedisServer } from '../../support/redis/redis-server.ts';
import { until } from '../../support/redis/until.ts';
import { HookedNode } from './hooked-node.ts';

const done = { kind: 'done' };

async function hooked(t: TestContext, lines = '', password = 'first') {
  const server = await RedisServer.prepare({ password });
  t.after(() => server.stop());
  const included = join(server.directory, 'included.conf');
  await writeFile(included, `${lines}\n`);
  await appendFile(server.configFile, `\ninclude ${included}\n`);
  await server.start();
  const machine = await HookedNode.around(t, server);
  const template = await readFile(server.configFile, 'utf8');
  const restart = async () => {
    await server.kill();
    await machine.start();
    assert.equal(await readFile(server.configFile, 'utf8'), template);
  };
  const setting = async (name: string) =>
    Object.values((await server.call('CONFIG', 'GET', name)) as object).at(-1);
  const accepted = async (user: string, ...passwords: string[]) => {
    const tried = passwords.map((one) =>
      server.call('AUTH', user, one).then(
        () => [one],
        () => [],
      ),
    );
    return (await Promise.all(tried)).flat();
  };
  return { server, machine, included, restart, setting, accepted };
}

/** The node as a controller with these passwords, the current one first, sees it. */
function connect(
  t: TestContext,
  machine: HookedNode,
  { passwords = ['first'], config = {}, user = 'default', isFirstAof = false } = {},
) {
  const spec = { redis: { config }, nodes: [] } as never;
  const [password, ...formerPasswords] = passwords.map((one) => new Secret(one));
  const login = { ...(password && { password }), ...(user !== 'default' && { username: user }) };
  const redis = new RedisNode({
    ...machine.redis.endpoint,
    ...login,
    formerPasswords,
    member: { node: 'a', peers: ['b'] },
    managedSettings: managedSettings(spec),
    connectionName: 'understudy:test',
    commandTimeoutMs: 30_000,
  });
  t.after(() => redis.close());
  const recorder: StartRecorder = new StartRecorder(
    { redisPort: machine.redis.port, ...login },
    {
      probe: async () => recorder.noteProbe({ startRecord: 'none' }),
      send: async (args, stdin) => {
        assert.equal(verdict(await machine.host.run(['save-start', group, ...args], { stdin })), 'done');
        return { kind: 'done', value: [] };
      },
    },
  );
  const startRecord: GroupNode['startRecord'] = (view) =>
    startRecordOf(spec, { name: 'a', redis, awaitsFirstAof: () => isFirstAof }, view);
  return { name: 'a', redis, host: { startHook: () => recorder }, startRecord } as unknown as GroupNode;
}

test('managed settings outlive a crash, and every other setting follows the files', async (t) => {
  const { machine, included, restart, setting } = await hooked(t, 'save 5 5\nmaxclients 100');
  const settings = {
    maxmemory: '64mb',
    save: '900 1 300 10',
    'notify-keyspace-events': 'KEA',
    'client-output-buffer-limit': 'pubsub 1mb 1mb 5',
    'proc-title-template': '{title} "a\\b"',
  };
  const node = connect(t, machine, { config: { ...settings, databases: '4' } });
  assert.deepEqual(await applyConfig(node, { settings, replicationLogin: false }, 1), done);
  const shown = () => Promise.all(Object.keys(settings).map(setting));
  const before = await shown();
  await appendFile(included, 'maxclients 200\ndatabases 4\n');
  await restart();
  assert.deepEqual(await shown(), before);
  assert.deepEqual([await setting('maxclients'), await setting('databases')], ['200', '4']);
});

test('a limit and an AOF that were set by hand outlive a crash, whatever the spec and the files say', async (t) => {
  const { server, machine, restart, setting } = await hooked(t, 'maxmemory 10mb\nappendonly no');
  const node = connect(t, machine, { config: { maxmemory: '10mb', appendonly: 'no' } });
  await server.call('CONFIG', 'SET', 'maxmemory', '100000000');
  await server.call('CONFIG', 'SET', 'appendonly', 'yes');
  await until('the AOF is written', async () => Number(await server.info('aof_base_size')) > 0);
  assert.deepEqual(await persist(node, 1), done);
  await restart();
  assert.deepEqual([await setting('maxmemory'), await setting('appendonly')], ['100000000', 'yes']);
});

test('during its first AOF, Redis restarts from its RDB, and saves that at a clean stop', async (t) => {
  const { server, machine, restart } = await hooked(t, 'save 900 1');
  const node = connect(t, machine, { config: { appendonly: 'yes' }, isFirstAof: true });
  const beginAof = async () => {
    await server.call('CONFIG', 'SET', 'rdb-key-save-delay', 1_000_000);
    await server.call('CONFIG', 'SET', 'appendonly', 'yes');
    await server.call('CONFIG', 'SET', 'rdb-key-save-delay', 0);
    assert.deepEqual(await persist(node, 1), done);
  };
  await server.fill(100, { replicas: 0 });
  await server.call('SAVE');
  await beginAof();
  await restart();
  assert.equal(await server.keys(), 100);

  await beginAof();
  await server.fill(1, { prefix: 'later', replicas: 0 });
  await machine.stop();
  await machine.start();
  assert.equal(await server.keys(), 101);
});

const rewritten = 'repl-backlog-ttl 0\nrepl-ping-replica-period 1\nmin-replicas-max-lag 3\ntcp-keepalive 3';

for (const [name, lines, own] of [
  ['its own 3', 'tcp-keepalive 3', '3'],
  ['the default, if a rewrite has replaced its value', rewritten, '300'],
  ['its own value from above a rewritten one', `tcp-keepalive 77\n${rewritten}`, '77'],
])
  test(`the tcp-keepalive that a node starts with is ${name}`, async (t) => {
    const { machine, restart, setting } = await hooked(t, lines);
    assert.deepEqual(await persist(connect(t, machine), 1), done);
    await restart();
    assert.equal(await setting('tcp-keepalive'), own);
  });

test('a primary stays one despite an included replicaof, and its own CONFIG REWRITE reaches the real file', async (t) => {
  const { server, machine, restart, setting } = await hooked(t, 'replicaof 127.0.0.1 1\nmaxclients 100');
  await server.call('REPLICAOF', 'NO', 'ONE');
  assert.deepEqual(await setGuard(monotonicClock(), connect(t, machine), { on: true }, 1), done);
  await restart();
  assert.equal(await server.info('role'), 'master');
  assert.deepEqual(
    [await setting('masteruser'), await setting('maxclients')],
    ['understudy-replica-a', '100'],
  );
  await machine.hook('drop-config-copy');
  await server.call('CONFIG', 'REWRITE');
  assert.match(await readFile(server.configFile, 'utf8'), /^# Generated by CONFIG REWRITE/m);
});

const second = 'a "second" \\ ö';
for (const [where, user, line] of [
  ['requirepass', 'default', 'requirepass first'],
  ['the line of the default user', 'default', 'user default on >first ~* &* +@all'],
  ['the line of a named user', 'operator', 'user operator on >first ~* &* +@all'],
] as const)
  test(`a rotation outlives crashes while ${where} has the old password, and a new one there takes effect`, async (t) => {
    const { server, machine, included, restart, setting, accepted } = await hooked(t, line);
    const node = connect(t, machine, { passwords: [second, 'first'], user });
    const valid = () => accepted(user, 'first', second, 'third');
    assert.deepEqual(await rotatePassword(node, 'accept', 1), done);
    await restart();
    assert.deepEqual(await valid(), ['first', second]);
    assert.deepEqual(await rotatePassword(node, 'retire', 1), done);
    if (user === 'default') server.password = second;
    await restart();
    assert.deepEqual([await valid(), await setting('masterauth')], [[second], second]);
    await writeFile(included, `${line.replace('first', 'third')}\nmasterauth third\n`);
    if (user === 'default') server.password = 'third';
    await restart();
    assert.deepEqual([await valid(), await setting('masterauth')], [['third'], 'third']);
  });

test('a further password that is deleted from the file does not come back', async (t) => {
  const { machine, included, restart, accepted } = await hooked(
    t,
    'user default on >first >leaked ~* &* +@all',
  );
  assert.deepEqual(await setGuard(monotonicClock(), connect(t, machine), { on: true }, 1), done);
  await writeFile(included, 'user default on >first ~* &* +@all\n');
  await restart();
  assert.deepEqual(await accepted('default', 'first', 'leaked'), ['first']);
});

test('a requirepass that is added later closes Redis', async (t) => {
  const { server, machine, included, restart, accepted } = await hooked(t, '', '');
  assert.deepEqual(
    await setGuard(monotonicClock(), connect(t, machine, { passwords: [] }), { on: true }, 1),
    done,
  );
  await writeFile(included, 'requirepass added\n');
  server.password = 'added';
  await restart();
  assert.deepEqual(await accepted('default', 'added', 'anything'), ['added']);
});

test('an admission outlives a restart only with the guard off', async (t) => {
  const { server, machine, restart, accepted } = await hooked(t);
  const node = connect(t, machine);
  for (const on of [true, false]) {
    await node.redis.claim(1);
    assert.deepEqual(await node.redis.admitReplicas(['b'], (await server.info('run_id')) ?? ''), done);
    assert.deepEqual(await setGuard(monotonicClock(), node, { on }, 1), done);
    await restart();
    assert.deepEqual(await accepted('understudy-replica-b', 'first'), on ? [] : ['first']);
  }
});
