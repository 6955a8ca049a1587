import assert from 'node:assert/strict';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { putRedisOnPath } from '../../support/redis/redis-binary.ts';
import { RedisServer } from '../../support/redis/redis-server.ts';
import { type GroupOptions, RealGroup } from './real-group.ts';

putRedisOnPath();

const configOf = (node: RedisServer) => readFile(node.configFile, 'utf8');

async function guardedGroup(t: TestContext, options: GroupOptions = {}) {
  const group = await RealGroup.start(t, options);
  await group.untilGuard(true);
  await group.a.fill(200, { replicas: group.nodes.length - 1 });
  return group;
}

async function restartEmpty(node: RedisServer, args: string[] = []) {
  await node.kill();
  await rm(join(node.directory, 'dump.rdb'), { force: true });
  await node.start(args);
}

async function assertRefused(group: RealGroup, replica: RedisServer) {
  replica.log = '';
  await group.until('the replica to be refused', () => replica.log.includes('WRONGPASS'));
  assert.equal(await replica.keys(), 200);
}

async function assertPreserved(group: RealGroup, { name }: RedisServer) {
  const copy = await group.until('a snapshot', ({ preserved }) =>
    preserved?.find(({ node }) => node === name),
  );
  assert.match(await readFile(copy.path, 'latin1'), /key:199/);
}

async function assertOrdinaryReplication(group: RealGroup) {
  await group.killController();
  await restartEmpty(group.a);
  await group.until('the replica to resync', async () => (await group.b.keys()) === 0);
  await group.a.fill(3);
  assert.equal(await group.b.keys(), 3);
}

describe('the resync guard', { concurrency: 3 }, () => {
  test('a primary that restarts empty while no controller runs does not wipe its replica', async (t) => {
    const group = await guardedGroup(t, { config: { all: ['repl-diskless-sync no'] } });
    await group.killController();
    await restartEmpty(group.a);
    await assertRefused(group, group.b);
    const { out } = await group.command('doctor', '--json');
    assert.match(out, /PrimaryRestartedStale/);
    assert.match(out, /resync guard keeps b from connecting/);
    group.startController();
    await group.untilPrimary(group.b);
    await group.untilReady();
    assert.deepEqual([await group.a.keys(), await group.b.keys()], [200, 200]);
  });

  test('a standby that returns with the only data takes over from an empty primary, which has waited for it', async (t) => {
    const group = await guardedGroup(t, { config: { b: ['save 3600 1'] } });
    const keys = await group.b.keys();
    await group.killController();
    await group.b.kill('SIGTERM');
    await restartEmpty(group.a);
    group.startController();
    await group.untilCondition('Ready', 'PrimaryUnverified');
    await group.b.start();
    await group.untilPrimary(group.b);
    await group.untilReady();
    assert.equal(await group.a.keys(), keys);
  });

  test('a standby that returns from maintenance with the only data is preserved before it resyncs', async (t) => {
    const group = await guardedGroup(t, { hosts: true, config: { b: ['save 3600 1'] } });
    await group.b.kill('SIGTERM');
    await group.untilCondition('ReplicaInSync', 'NoReplica');
    await restartEmpty(group.a);
    // The controller waits 90 s for a standby that it has seen with more data, unless clients write.
    let written = 0;
    await group.until('a to go on without b', async ({ primaryReplicationId }) => {
      written += 1;
      await group.a.fill(1, { prefix: `later${written}`, replicas: 0 });
      return primaryReplicationId === (await group.a.info('master_replid'));
    });
    await group.b.start();
    await assertPreserved(group, group.b);
    await group.untilReady();
  });

  test('a drained standby with the only data hands it back', async (t) => {
    const group = await guardedGroup(t, { hosts: true });
    await group.command('drain', 'b');
    await restartEmpty(group.a);
    await group.until(
      'the way back',
      async () => (await group.status()).lastTransition?.cause === 'NodeDrained',
    );
    await group.untilPrimary(group.a);
    assert.equal(await group.a.keys(), 200);
  });

  test('a standby at priority 0 with the only data is preserved before it resyncs', async (t) => {
    const group = await guardedGroup(t, { hosts: true, config: { b: ['replica-priority 0'] } });
    await restartEmpty(group.a);
    await assertPreserved(group, group.b);
    await group.untilPrimary(group.a);
  });

  test('a replica that can neither take over nor be preserved waits for the operator, even through a pause', async (t) => {
    const group = await guardedGroup(t, { config: { b: ['replica-priority 0', 'rename-command DUMP ""'] } });
    await restartEmpty(group.a);
    assert.match((await group.untilCondition('Ready', 'PreserveImpossible')).message, /accept-data-of a/);
    await group.command('pause');
    await assertRefused(group, group.b);
    await group.command('resume');
    await group.untilCondition('Ready', 'PreserveImpossible');
    const accepted = await group.command('accept-data-of', 'a');
    assert.equal(accepted.code, 0);
    await group.untilReady();
    assert.equal(await group.b.keys(), 0);
  });

  test('a renamed node replicates under its new name', async (t) => {
    const group = await guardedGroup(t);
    await writeFile(group.file, (await readFile(group.file, 'utf8')).replace('name: b', 'name: spare'));
    await group.until('the new login', async () =>
      /(master|primary)user "?understudy-replica-spare/.test(await configOf(group.b)),
    );
    await group.a.call('CLIENT', 'KILL', 'TYPE', 'replica');
    await group.a.fill(201);
    assert.equal(await group.b.keys(), 201);
  });

  test('stopping the controller of a paused group leaves the guard on', async (t) => {
    const group = await guardedGroup(t);
    await group.command('pause');
    await group.killController('SIGTERM');
    await restartEmpty(group.a);
    await assertRefused(group, group.b);
  });

  test('a standby that is away when the controller of a paused group stops replicates again', async (t) => {
    const group = await guardedGroup(t);
    await group.b.kill();
    await group.command('pause');
    await group.killController('SIGTERM');
    await group.b.start();
    await group.a.fill(201);
    assert.equal(await group.b.keys(), 201);
  });

  test('a paused primary that restarts empty wipes no replica, and the printed command brings the data back', async (t) => {
    const group = await guardedGroup(t);
    assert.equal((await group.command('pause')).code, 0);
    await restartEmpty(group.a);
    await assertRefused(group, group.b);
    await group.killController('SIGTERM');
    await assertRefused(group, group.b);
    group.startController();
    const { message } = await group.until('the finding', ({ findings }) =>
      findings?.find(({ reason }) => reason === 'ResyncHeldBack'),
    );
    assert.match(message, /run: understudy resume[^\n]*$/);
    assert.equal((await group.command('resume')).code, 0);
    await group.until('the data on a', async () => (await group.a.keys().catch(() => 0)) === 200);
    assert.equal(await group.b.keys(), 200);
  });

  test('after clean restarts of a paused group with AOF, the replica is admitted again', async (t) => {
    const group = await guardedGroup(t, { config: { all: ['appendonly yes'] } });
    await group.command('pause');
    await group.until('the AOF', async () => (await group.b.info('aof_rewrite_in_progress')) === '0');
    for (const node of [group.b, group.a]) await node.kill('SIGTERM');
    for (const node of [group.a, group.b]) await node.start();
    await group.b.untilLinked();
    assert.equal(await group.b.keys(), 200);
  });

  test('a hung node does not keep the controller of a paused group from stopping', async (t) => {
    const group = await guardedGroup(t);
    await group.command('pause');
    await group.b.kill('SIGSTOP');
    await group.killController('SIGTERM');
    assert.equal((await group.controllers[0]?.ended)?.code, 0);
  });

  test('a replica of a paused group can be pointed at a server outside the group', async (t) => {
    const group = await guardedGroup(t);
    const outside = await RedisServer.start({ password: '', config: ['repl-diskless-sync-delay 0'] });
    t.after(() => outside.stop());
    await group.command('pause');
    await group.b.call('REPLICAOF', outside.host, outside.port);
    await group.b.untilLinked();
    await outside.fill(3);
    assert.equal(await group.b.keys(), 3);
  });

  test('a deleted group replicates without a controller', async (t) => {
    const group = await guardedGroup(t);
    await rm(group.file);
    await group.untilGuard(false);
    await assertOrdinaryReplication(group);
  });

  test('without permission for ACL SETUSER the group works unguarded, and a condition says so', async (t) => {
    const group = await RealGroup.start(t, {
      hosts: true,
      config: { b: ['user default on nopass ~* &* +@all -acl +acl|list'] },
    });
    const { message } = await group.untilCondition('ResyncGuarded', 'ResyncGuardUnavailable');
    assert.match(message, /run on b: .*acl\|setuser/);
    await group.command('switchover', 'b');
    await group.untilPrimary(group.b);
    await group.b.fill(3);
    await group.untilCondition('FailoverReady', 'WouldSucceed');
  });
});
