import assert from 'node:assert/strict';
import { mkdir, readFile, rm, symlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { resetArguments } from '../../../controller/commands/cli/setup/node-changes.ts';
import { restoreRedis } from '../../../controller/commands/cli/setup/restore-redis.ts';
import { emptyRecord } from '../../../controller/commands/cli/setup/setup-record.ts';
import { overflowResyncs } from '../../checkers/advice/redis-faults.ts';
import { group, NodeStage, shells } from '../../deploy/node-script/node-stage.ts';
import type { RedisServer } from '../../support/redis/redis-server.ts';
import { RedisStage } from '../../support/redis/redis-stage.ts';

const config = [
  'repl-ping-replica-period 4',
  'repl-backlog-ttl 600',
  'min-replicas-max-lag 7',
  'client-output-buffer-limit replica 2mb 0 0',
  // A lower limit than the backlog has no effect, and Valkey's default backlog is larger.
  'repl-backlog-size 1mb',
];
const spec = { redis: { config: { 'repl-diskless-sync-delay': 0 } } };

async function stateOf(server: RedisServer) {
  const reply = (await server.call('CONFIG', 'GET', '*')) as string[];
  const settings = Object.fromEntries(
    reply.flatMap((name, at) => (at % 2 === 0 ? [[name, reply[at + 1]]] : [])),
  );
  return { settings, users: (await server.call('ACL', 'LIST')) as string[] };
}

const statesOf = ({ nodes }: RedisStage) => Promise.all(nodes.map(stateOf));

async function adopted(t: TestContext) {
  const server = { password: '', config, settings: { 'repl-diskless-sync-delay': '0' } };
  const stage = new RedisStage({ server, hosts: true, probeMs: 200 });
  t.after(() => stage.stop());
  await stage.startServers({ inSync: true });
  await stage.a.fill(100);
  const before = await statesOf(stage);
  stage.writeGroup(spec);
  stage.startController();
  await stage.untilReady();
  await stage.until(
    'our settings',
    async () => (await stateOf(stage.b)).settings['repl-backlog-ttl'] !== '600' || undefined,
  );
  return { stage, before };
}

/** Returns while the buffer is raised, and the resync that needs it still runs. */
async function raiseBuffer(stage: RedisStage, t: TestContext): Promise<void> {
  const stopWriting = await overflowResyncs(stage, t);
  const limit = async () => (await stateOf(stage.a)).settings['client-output-buffer-limit'];
  const patience = { timeoutMs: 90_000, everyMs: 50 };
  await stage.until(
    'the higher limit',
    async () => (await limit())?.includes(' 268435456 0 0 ') || undefined,
    patience,
  );
  stopWriting();
  await stage.a.call('CONFIG', 'SET', 'rdb-key-save-delay', 0);
}

async function uninstall(t: TestContext, redis: RedisServer, resets: readonly string[]): Promise<void> {
  const machine = await NodeStage.set(shells[0] ?? []);
  t.after(() => machine.strike());
  const link = join(machine.root, redis.directory);
  await mkdir(dirname(link), { recursive: true });
  await symlink(redis.directory, link);
  await machine.useReal('redis-cli');
  await machine.command('id', '#!/bin/sh\nexit 1\n');
  await machine.unit('redis.service', 'active', {
    ExecStart: `{ argv[]=/usr/bin/redis-server ${redis.configFile} ; }`,
  });
  const args = ['--remove', group, 'understudy', 'redis.service', '-', ...resets];
  const { code, stderr } = await machine.install(args, `redis ${redis.port}`, '\n\n');
  assert.equal(code, 0, stderr);
}

test('a teardown during a raised buffer leaves all settings and users as they were, also after a restart', async (t) => {
  const { stage, before } = await adopted(t);
  await raiseBuffer(stage, t);
  await stage.killController();
  const { originals, warnings } = await restoreRedis({ file: stage.file }, {});
  assert.deepEqual(warnings, []);
  for (const node of stage.nodes)
    await uninstall(t, node, resetArguments({ ...emptyRecord, settings: originals }, node.name));
  assert.deepEqual(await statesOf(stage), before);
  await stage.a.restart();
  const { settings, users } = await stateOf(stage.a);
  // Redis lists this default once it has read a user from its file.
  const listed = users.map((line) => line.replace(' sanitize-payload', ''));
  assert.deepEqual(settings, before[0]?.settings);
  assert.deepEqual(
    listed,
    before[0]?.users.map((line) => line.replace(' sanitize-payload', '')),
  );
});

test('a deletion during a raised buffer leaves all settings as they were, and only disabled users', async (t) => {
  const { stage, before } = await adopted(t);
  await raiseBuffer(stage, t);
  await rm(stage.file);
  await stage.until('the release', () => stage.log.includes('group gone') || undefined);
  const after = (await statesOf(stage)).map(({ settings, users }) => ({
    settings,
    users: users.filter((line) => !/^user understudy-\S+ off /.test(line)),
  }));
  assert.deepEqual(after, before);
});

test('a pause restores a backlog that the controller of 0.3.0 has raised', async (t) => {
  const { stage, before } = await adopted(t);
  await stage.killController();
  const size = before[0]?.settings['repl-backlog-size'];
  await stage.a.call('CONFIG', 'SET', 'repl-backlog-size', 67_108_864);
  const record = JSON.parse(await readFile(join(stage.folder, 'group.status.json'), 'utf8'));
  record.status.raisedBacklogs = [{ node: 'a', previous: Number(size), raised: 67_108_864 }];
  stage.writeFile('group.status.json', JSON.stringify(record));
  stage.writeGroup({ ...spec, paused: true });
  stage.startController();
  await stage.untilStatus(
    'the end of the record',
    (status) => !('raisedBacklogs' in status) && status.internal?.temporarySettings === undefined,
  );
  assert.equal((await stateOf(stage.a)).settings['repl-backlog-size'], size);
});
