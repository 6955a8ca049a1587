import assert from 'node:assert/strict';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { killAndWait } from '../../support/kill.ts';
import { until } from '../../support/redis/until.ts';
import { type DormantNode, dormantNode } from './dormant-node.ts';
import { shells } from './node-stage.ts';
import { patiently, run } from './resting-node.ts';

const lag = 'min-replicas-max-lag';

/** The waker is the descendant of the watchdog that has the name of its connection in its command line. */
async function wakerBelow(pid: number): Promise<number | undefined> {
  const read = (file: string) => readFile(`/proc/${pid}/${file}`, 'utf8').catch(() => '');
  if ((await read('cmdline')).includes('understudy-fence')) return pid;
  const children = (await read(`task/${pid}/children`)).split(' ').filter(Boolean).map(Number);
  return (await Promise.all(children.map(wakerBelow))).find(Boolean);
}

/** systemd sends SIGTERM to every process of the unit, also after the main one has died. */
const ends: Readonly<Record<string, (node: DormantNode) => Promise<unknown>>> = {
  'the watchdog is stopped': ({ signalAll }) => signalAll('SIGTERM'),
  'the watchdog is killed': async ({ pid, signalAll }) => {
    await killAndWait(await pid());
    await signalAll('SIGTERM');
  },
  'the waker is killed': async ({ pid }) => killAndWait(Number(await wakerBelow(await pid()))),
};

describe('a dormant write fence', { concurrency: 5 }, () => {
  for (const shell of shells)
    it(`is woken only when the replica is gone and the controller's hold has ended, in ${shell[0]}`, async (t) => {
      const { replica, checks, hold, write, refuses } = await dormantNode(t, shell);
      await hold(600);
      await replica.kill();
      await checks(2);
      assert.equal(await write(), 'OK');
      await hold(0);
      await refuses();
    });

  it('stays dormant without a controller while the replica acknowledges, also after a slow command', async (t) => {
    const { primary, checks } = await dormantNode(t);
    const spin = "local t = redis.call('TIME')[1] repeat until redis.call('TIME')[1] - t >= 4";
    await primary.withClient((client) => client.call('EVAL', spin, '0'));
    await checks(3);
    assert.match(String(await primary.call('CONFIG', 'GET', 'min-replicas-max-lag')), /,0$/);
  });

  it('stays dormant while the lag is negative, as it is just after a second has begun', async (t) => {
    const { primary, checks } = await dormantNode(t, ['dash'], async (stage) => {
      await stage.command('real-cli', (await stage.get('stubs/redis-cli')) ?? '');
      await stage.command('redis-cli', `#!/bin/sh\nreal-cli "$@" | /bin/sed -u 's/lag=[0-9]*/lag=-1/'\n`);
    });
    await checks(3);
    assert.match(String(await primary.call('CONFIG', 'GET', 'min-replicas-max-lag')), /,0$/);
  });

  it('is woken when the replica hangs, although Redis accepts no new connection', async (t) => {
    const { replica, fill, refuses } = await dormantNode(t);
    await fill();
    await replica.kill('SIGSTOP');
    await refuses();
  });

  for (const shell of shells)
    for (const [event, end] of Object.entries(ends))
      it(`is woken when ${event}, although Redis accepts no new connection, in ${shell[0]}`, async (t) => {
        const node = await dormantNode(t, shell);
        const { stage, fill, promise, setting } = node;
        await promise();
        await fill();
        await end(node);
        await until('it is awake', async () => (await setting(lag)) === '3', patiently);
        const isVoid = async () => (await stage.get(`${run}/waker-promised`)) === '\n';
        await until('no waker is promised', isVoid, patiently);
      });

  it('is left alone by a watchdog that is being removed', async (t) => {
    const { stage, client, pid, setting } = await dormantNode(t);
    const watchdog = await pid();
    await rm(join(stage.folder, run, 'started'));
    process.kill(-watchdog, 'SIGTERM');
    const isGone = async () => !/ name=understudy-fence /.test(String(await client.call('CLIENT', 'LIST')));
    await until('the waker has left', isGone, patiently);
    assert.equal(await setting(lag), '0');
  });

  it('stays dormant when the connection is closed and the waker gets another', async (t) => {
    const { client, checks, setting } = await dormantNode(t);
    await client.call('CLIENT', 'KILL', 'TYPE', 'normal');
    await checks(2);
    assert.equal(await setting(lag), '0');
  });

  it('keeps its waker connected while a script makes Redis answer BUSY', async (t) => {
    const { primary, client, checks, hold, fill, setting, write } = await dormantNode(t);
    const other = await primary.admin();
    await hold(600);
    await client.call('CONFIG', 'SET', 'lua-time-limit', '10');
    await fill();
    const script = other.call('EVAL', 'while true do end', '0').catch(String);
    await until('Redis is busy', async () => /BUSY/.test(await write()), patiently);
    await checks(1);
    await client.call('SCRIPT', 'KILL');
    await script;
    await checks(1);
    assert.equal(await setting(lag), '0');
  });

  it('is woken after its connection was closed, and again after a late command of the controller', async (t) => {
    const { primary, client, replica, write, refuses } = await dormantNode(t);
    await client.call('CLIENT', 'KILL', 'TYPE', 'normal');
    await replica.kill();
    await refuses();
    await primary.call('CONFIG', 'SET', 'min-replicas-max-lag', '0');
    await refuses();
    assert.match(await write(), /NOREPLICAS/);
  });

  it('makes the watchdog stop Redis long before the lease expires, if maxclients keeps a promised waker out', async (t) => {
    const { stage, replica, lockOutWaker, promise, exited } = await dormantNode(t);
    await lockOutWaker();
    await promise();
    await replica.kill();
    await exited();
    assert.equal(await stage.get(`${run}/state`), 'armed\n');
  });

  it('is not promised by a watchdog that Redis no longer lets in', async (t) => {
    const { stage, primary } = await dormantNode(t);
    await stage.put(`${run}/login`, 'default\nwrong\n');
    await primary.call('CLIENT', 'KILL', 'TYPE', 'normal');
    await until('it says so', async () => (await stage.get(`${run}/wakes-fence`)) === '\n', patiently);
  });
});
