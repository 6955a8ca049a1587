import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import { leakClients } from '../../support/redis/leaked-clients.ts';
import { until } from '../../support/redis/until.ts';
import { type DormantNode, dormantNode, redisUnit } from './dormant-node.ts';
import { group, shells, verdict } from './node-stage.ts';
import { patiently, run, unit } from './resting-node.ts';

const fence = 'min-replicas-to-write';

/** A check asks systemd for the program once or twice. So after three questions, one check has decided about Redis. */
async function assertSpared({ stage, primary }: DormantNode): Promise<void> {
  const isExpired = async () => (await stage.get(`${run}/state`)) === 'expired\n';
  await until('the lease has expired', isExpired, patiently);
  const checks = async () => (await stage.get('state/log'))?.split(`ActiveState -- ${unit}`).length ?? 0;
  const before = await checks();
  await until('it has checked again', async () => (await checks()) >= before + 3, patiently);
  assert.equal(await stage.stateOf(redisUnit), 'active');
  assert.notEqual(primary.pid, undefined);
}

/** The reply to a PING over the waker's connection. `afterWrite` runs before the asker's write of the request returns. */
async function pingByWaker({ stage }: DormantNode, shell: readonly string[], afterWrite: string) {
  const source = join(import.meta.dirname, '../../../deploy/node/watchdog/dormant-fence.sh');
  const script = `run=$1 newline='\n'; . "$0"; echo() { command echo "$@"; ${afterWrite}; }; await_waker ping | cat`;
  const { stdout } = await promisify(execFile)('env', [
    ...shell,
    '-c',
    script,
    source,
    join(stage.folder, run),
  ]);
  return stdout;
}

describe('a request to the waker', { concurrency: 4 }, () => {
  for (const shell of shells) {
    it(`is answered if the asker is descheduled as it writes, in ${shell[0]}`, async (t) => {
      assert.equal(await pingByWaker(await dormantNode(t, shell), shell, 'sleep 1'), 'PONG\n');
    });

    it(`is answered if it arrives as the waker's wait times out, in ${shell[0]}`, async (t) => {
      const node = await dormantNode(t, shell);
      const longestWaitMs = 2_000;
      await node.signalAll('SIGSTOP');
      await delay(longestWaitMs);
      assert.equal(await pingByWaker(node, shell, `kill -CONT -${await node.pid()}`), 'PONG\n');
    });
  }
});

describe('a Redis that turns the watchdog away, while the waker is connected', { concurrency: 4 }, () => {
  for (const shell of shells)
    it(`is closed over the waker's connection, and opened when the replica is back, in ${shell[0]}`, async (t) => {
      const { stage, client, replica, renew, setting } = await dormantNode(t, shell);
      await client.call('CONFIG', 'SET', fence, fenceValues.off);
      await stage.put(`${run}/login`, 'default\nwrong\n');
      await replica.kill('SIGSTOP');
      await renew(1);
      await until(
        'it is closed',
        async () => (await setting(fence)) === fenceValues.closedByWatchdog,
        patiently,
      );
      await replica.kill('SIGCONT');
      await until('it is open', async () => (await setting(fence)) === fenceValues.fenced, patiently);
      assert.equal(await stage.stateOf(redisUnit), 'active');
    });

  it('loses its clients on request if it is full and refuses writes, and only then', async (t) => {
    const { stage, primary, client, replica, hold, write, refuses, checks } = await dormantNode(t);
    const makeRoom = async () => verdict(await stage.run(['make-room', group, '4', redisUnit]));
    const isStranded = async () => {
      await checks(2);
      return / stranded/.test((await stage.get(`${run}/wakes-fence`)) ?? '');
    };
    await hold(600);
    await replica.kill();
    const leak = await leakClients(primary);
    assert.deepEqual([await isStranded(), await makeRoom(), await write()], [false, 'done', 'OK']);
    await leak.free();
    await client.call('CONFIG', 'SET', 'min-replicas-max-lag', '3');
    await refuses();
    assert.equal(await isStranded(), false);
    await leakClients(primary);
    assert.equal(await isStranded(), true);
    assert.equal(await makeRoom(), 'done');
    assert.equal(await isStranded(), false);
    assert.equal(await (await primary.admin()).ping(), 'PONG');
  });

  for (const command of ['SUBSCRIBE news', 'MONITOR', 'SYNC'])
    it(`loses leaked clients that have sent ${command}`, async (t) => {
      const { stage, primary, client, replica, refuses } = await dormantNode(t);
      await client.call('CONFIG', 'SET', 'repl-diskless-sync', 'no');
      await replica.kill();
      await leakClients(primary, command);
      await client.call('CONFIG', 'SET', 'min-replicas-max-lag', '3');
      await refuses();
      assert.equal(verdict(await stage.run(['make-room', group, '4', redisUnit])), 'done');
      const clients = String(await (await primary.admin()).call('CLIENT', 'LIST'));
      assert.doesNotMatch(clients, /cmd=(subscribe|monitor|sync)/);
    });

  it('is left to a controller that is connected to it', async (t) => {
    const node = await dormantNode(t);
    const { client, replica, renew, fill, write } = node;
    await client.call('CONFIG', 'SET', fence, fenceValues.off);
    await client.call('CLIENT', 'SETNAME', `understudy:${group}:4`);
    const probes = setInterval(() => void write(), 200);
    try {
      await fill();
      await replica.kill();
      await renew(1);
      await assertSpared(node);
    } finally {
      clearInterval(probes);
    }
    assert.equal(await write(), 'OK');
  });

  it('is not stopped while it hangs, and is closed afterwards', async (t) => {
    const node = await dormantNode(t);
    const { primary, replica, renew, fill, setting } = node;
    await fill();
    await replica.kill();
    await primary.kill('SIGSTOP');
    await renew(1);
    await assertSpared(node);
    await primary.kill('SIGCONT');
    await until(
      'it is closed',
      async () => (await setting(fence)) === fenceValues.closedByWatchdog,
      patiently,
    );
  });
});

describe('a Redis that turns the watchdog and its waker away', { concurrency: 4 }, () => {
  for (const shell of shells)
    it(`is stopped in order when the lease has expired, in ${shell[0]}`, async (t) => {
      const { stage, primary, replica, renew, lockOutWaker, exited } = await dormantNode(t, shell);
      await lockOutWaker();
      await replica.kill();
      await renew(1);
      await exited();
      assert.match(primary.log, /Received SIGTERM/);
      assert.equal(await stage.stateOf(redisUnit), 'inactive');
      assert.match((await stage.get(`${run}/stopped-redis`)) ?? '', /^watchdog \d+\n$/);
    });

  it('is killed if it goes on because its last save has failed, but not while it saves', async (t) => {
    const { stage, primary, client, replica, renew, setting, lockOutWaker, exited } = await dormantNode(t);
    const folder = (await setting('dir')) ?? '';
    const file = join(folder, (await setting('dbfilename')) ?? '');
    await client.call('CONFIG', 'SET', 'save', '3600 1000000');
    await rm(file, { force: true });
    await mkdir(file);
    await lockOutWaker();
    await replica.kill();
    await renew(1);
    await until('its save has failed', async () => /can't exit/.test(primary.log), patiently);
    const unfinished = join(folder, `temp-${primary.pid}.rdb`);
    await writeFile(unfinished, '');
    await stage.unit(redisUnit, 'deactivating', { MainPID: String(primary.pid) });
    await stage.put(`${run}/stopped-at`, '0\n');
    const asked = async () => ((await stage.get('state/log')) ?? '').split(`MainPID -- ${redisUnit}`).length;
    const before = await asked();
    await until('it has checked again', async () => (await asked()) >= before + 3, patiently);
    assert.notEqual(primary.pid, undefined);
    await rm(unfinished);
    await exited();
  });

  it('keeps its clients and programs while its replica hears it, also under a restarted watchdog', async (t) => {
    const { stage, renew, restart, lockOutWaker, promise, write } = await dormantNode(t);
    const extendedTo = async () => Number((await stage.get(`${run}/extended`))?.split(' ')[1]);
    await until('the lease is extended', async () => (await extendedTo()) > 0, patiently);
    await lockOutWaker();
    await promise();
    await renew(6);
    await restart();
    const first = await until('its note', async () => (await extendedTo()) || false);
    await until('it has outlived the renewal', async () => (await extendedTo()) > first + 900, patiently);
    assert.equal(await stage.stateOf(unit), 'active');
    assert.equal(await write(), 'OK');
  });

  it('is not stopped while its replica rejects the credentials too, but once that is gone', async (t) => {
    const node = await dormantNode(t);
    for (const admin of [await node.replica.admin(), node.client])
      await admin.call('CONFIG', 'SET', 'requirepass', 'changed-by-hand');
    await node.client.call('CLIENT', 'KILL', 'TYPE', 'normal');
    await node.promise();
    await node.renew(1);
    await assertSpared(node);
    await node.replica.kill();
    await node.exited();
  });

  it('is not stopped on a node that runs no program and has no start record', async (t) => {
    const node = await dormantNode(t);
    await rm(join(node.stage.folder, run, 'permits', unit));
    await node.lockOutWaker();
    await node.replica.kill();
    await node.renew(1);
    await assertSpared(node);
    await node.stage.put(`root/var/lib/understudy/${group}/start/record`, '- - 1 6379 -\n');
    await node.exited();
  });

  it('is not stopped while systemd is starting it', async (t) => {
    const { stage, replica, renew, lockOutWaker, exited } = await dormantNode(t);
    await stage.unit(redisUnit, 'activating');
    await lockOutWaker();
    await replica.kill();
    await renew(1);
    const asked = async () =>
      ((await stage.get('state/log')) ?? '').split(`MainPID -- ${redisUnit}`).length > 2;
    await until('systemd was asked twice', asked, patiently);
    assert.equal(await stage.stateOf(redisUnit), 'activating');
    await stage.unit(redisUnit, 'active');
    await exited();
  });

  it('is stopped while it hangs only once a controller could promote its replica', async (t) => {
    const node = await dormantNode(t);
    const { stage, primary, replica, renew, lockOutWaker } = node;
    await lockOutWaker();
    await primary.kill('SIGSTOP');
    await renew(1);
    await assertSpared(node);
    const controller = await replica.admin();
    await controller.call('CLIENT', 'SETNAME', `understudy:${group}:4`);
    const isStopped = async () => {
      await controller.ping();
      return (await stage.stateOf(redisUnit)) === 'inactive';
    };
    await until('it is stopped', isStopped, patiently);
  });

  it('is stopped by a controller that has replaced it, whatever it answers', async (t) => {
    const { stage, primary, exited } = await dormantNode(t);
    assert.equal(verdict(await stage.run(['stop-replaced', group, '4', redisUnit])), 'done');
    await exited();
    assert.match(primary.log, /Received SIGTERM/);
    assert.doesNotMatch((await stage.run(['observe', group, redisUnit])).stdout, /^stopped-redis$/m);
  });
});
