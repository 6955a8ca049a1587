import assert from 'node:assert/strict';
import { once } from 'node:events';
import { appendFile, mkdir, writeFile } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { startUnit } from '../../../../../controller/adapters/hosts/local/unit-start.ts';
import { killAndWait } from '../../../../support/kill.ts';
import { freePort } from '../../../../support/redis/free-port.ts';
import { redisBinary } from '../../../../support/redis/redis-binary.ts';
import { RedisServer } from '../../../../support/redis/redis-server.ts';
import { stopUnit } from '../../../../support/redis/stop-unit.ts';
import { until } from '../../../../support/redis/until.ts';
import { UnitFolderStage } from './unit-folder-stage.ts';

async function redis(stage: UnitFolderStage, port: number) {
  const settings = `--port ${port} --bind 127.0.0.1 --save '' --dir ${join(stage.directory, '..')}`;
  await stage.write('redis.service', `ExecStart=${redisBinary()} ${settings}`);
  const host = stage.host();
  assert.deepEqual(await host.startUnits(['redis.service'], 1), { kind: 'done' });
  const socket = await until('it answers', async () => {
    const trial = connect(port, '127.0.0.1');
    const connected = await once(trial, 'connect').catch(() => undefined);
    return connected && trial;
  });
  socket.on('error', () => undefined);
  return { host, socket };
}

/** Not events.once: a reset is an end as well. */
const ended = (socket: Socket) => new Promise<void>((resolve) => socket.once('close', () => resolve()));

test('whoever saw the connection of a killed Redis end is told of the crash at the first look', async (context) => {
  const stage = await UnitFolderStage.during(context);
  const port = await freePort();
  for (let round = 0; round < 5; round += 1) {
    const { host, socket } = await redis(stage, port);
    const closed = ended(socket);
    process.kill(await stage.pidOf('redis.service'), 'SIGKILL');
    await closed;
    const view = await host.observe();
    assert.ok(view.state === 'answers');
    assert.deepEqual([view.redisUnit?.state, view.redisUnit?.result], ['failed', 'signal']);
    host.close();
  }
});

test('a Redis that was told to stop has stopped with success', async (context) => {
  const stage = await UnitFolderStage.during(context);
  const { host, socket } = await redis(stage, await freePort());
  const closed = ended(socket);
  process.kill(await stage.pidOf('redis.service'), 'SIGTERM');
  await closed;
  const view = await host.observe();
  assert.ok(view.state === 'answers');
  assert.deepEqual([view.redisUnit?.state, view.redisUnit?.result], ['stopped', 'success']);
});

test('a Redis that has written its title over its environment, and lost its supervisor, is stopped', async (context) => {
  const stage = await UnitFolderStage.during(context);
  const { host, socket } = await redis(stage, await freePort());
  await killAndWait(await stage.pidOf('redis.service', 'supervisor'));
  const closed = ended(socket);
  assert.deepEqual(await host.runCommand('stopRedis', 2), { kind: 'done' });
  await closed;
});

test('a Redis unit starts as its start record says, and as its config file says once the guard is off', async (context) => {
  const stage = await UnitFolderStage.during(context);
  const server = await RedisServer.prepare();
  context.after(() => server.stop());
  await stage.write('redis.service', `ExecStart=${server.binary} ${server.configFile}`);
  const afterRestart = async () => {
    await startUnit(stage.directory, 'redis.service');
    const seen = [await server.info('role'), await server.call('CONFIG', 'GET', 'masteruser')].flat();
    await stopUnit(stage.directory, 'redis.service');
    return seen;
  };
  const host = stage.host();
  const user = 'understudy-replica-a';
  const replicaOf = { host: server.host, port: await freePort() };
  const record = { minReplicas: 0, hasPassword: true, peers: [], directives: assert.fail };
  await host.recordStart({ ...record, user, replicaOf }, 1);
  assert.deepEqual(await afterRestart(), ['slave', 'masteruser', user]);
  await host.recordStart(record, 1);
  assert.deepEqual(await afterRestart(), ['master', 'masteruser', '']);
  await appendFile(server.configFile, `replicaof ${replicaOf.host} ${replicaOf.port}\n`);
  await host.recordStart({ ...record, user }, 1);
  assert.deepEqual(await afterRestart(), ['master', 'masteruser', user]);
});

const asPrimary = { minReplicas: 0, hasPassword: true, peers: [], directives: assert.fail };
const guarded = { ...asPrimary, user: 'understudy-replica-a' };

async function supervised(context: TestContext) {
  const stage = await UnitFolderStage.during(context);
  const server = await RedisServer.prepare();
  context.after(() => server.stop());
  await stage.write('redis.service', `ExecStart=${server.binary} ${server.configFile}`, 'Restart=always');
  const fence = async () => ((await server.call('CONFIG', 'GET', 'min-replicas-to-write')) as string[])[1];
  const crash = async () => killAndWait(await stage.pidOf('redis.service'));
  return { stage, server, host: stage.host(server.endpoint), fence, crash };
}

test('a primary starts closed while a controller lives, and a saved closed start does not outlast it', async (context) => {
  const { server, host, fence, crash } = await supervised(context);
  assert.deepEqual(await host.runCommand('startRedis', 1), { kind: 'done' });
  await assert.rejects(server.call('SET', 'key', 1), /NOREPLICAS/);
  await host.recordStart({ ...asPrimary, minReplicas: 1002 }, 1);
  await crash();
  assert.equal(await fence(), '1002');
  await server.call('CONFIG', 'REWRITE');
  host.close();
  await crash();
  assert.equal(await fence(), '0');
});

test('a primary restarts closed once a controller has announced itself, before any record is stored', async (context) => {
  const { stage, host, fence, crash } = await supervised(context);
  await startUnit(stage.directory, 'redis.service');
  assert.equal(await fence(), '0');
  host.announceController();
  await crash();
  assert.equal(await fence(), '1002');
});

test('a closed primary that no controller probes gets its recorded fence back', async (context) => {
  const { host, fence } = await supervised(context);
  await host.recordStart({ ...guarded, minReplicas: 1 }, 1);
  await host.runCommand('startRedis', 1);
  assert.equal(await fence(), '1002');
  await until('it is opened', async () => (await fence()) === '1');
});

test('a replaced primary starts closed without a controller, until the next record', async (context) => {
  const { stage, server, host, fence, crash } = await supervised(context);
  const assignment = async () => {
    const view = await stage.host().observe();
    return view.state === 'answers' && view.assignment;
  };
  await host.recordStart(guarded, 1);
  assert.deepEqual(await assignment(), { role: 'primary', epoch: 1 });
  assert.deepEqual(await host.runCommand('assignStandby', 2), { kind: 'done' });
  assert.equal((await host.runCommand('assignStandby', 1)).kind, 'refused');
  await host.recordStart(guarded, 1);
  assert.deepEqual(await assignment(), { role: 'standby', epoch: 2 });
  host.close();
  await startUnit(stage.directory, 'redis.service');
  assert.equal(await fence(), '1002');
  await stage.host().recordStart({ ...guarded, replicaOf: { host: server.host, port: await freePort() } }, 2);
  await crash();
  assert.deepEqual([await server.info('role'), await fence()], ['slave', '0']);
});

test('the record of an earlier release applies until a promotion is saved in the config file', async (context) => {
  const { stage, server, crash } = await supervised(context);
  const records = join(stage.directory, '.understudy/start-records');
  const replicaOf = { host: server.host, port: await freePort() };
  await mkdir(records, { recursive: true });
  await writeFile(join(records, 'redis.service'), JSON.stringify({ ...guarded, replicaOf }));
  await startUnit(stage.directory, 'redis.service');
  assert.equal(await server.info('master_port'), String(replicaOf.port));
  await server.call('REPLICAOF', 'NO', 'ONE');
  await server.call('CONFIG', 'REWRITE');
  await crash();
  assert.equal(await server.info('role'), 'master');
});
