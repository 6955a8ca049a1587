import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { until } from '../../support/redis/until.ts';
import { type NodeStage, shells } from './node-stage.ts';
import { patiently, restingNode, run, uptime } from './resting-node.ts';

type Client = { call(command: string, ...words: string[]): Promise<unknown> };

/** A primary with a dormant write fence and a replica, beside a watchdog whose waker is connected. */
async function dormantNode(
  t: TestContext,
  shell: readonly string[] = ['dash'],
  prepare?: (stage: NodeStage) => unknown,
) {
  const node = await restingNode(t, shell, prepare);
  const { stage, primary } = node;
  await primary.call('CONFIG', 'SET', 'min-replicas-max-lag', '0');
  await primary.call('CONFIG', 'SET', 'min-replicas-to-write', '1');
  const answeredAt = async () => Number((await stage.get(`${run}/wakes-fence`))?.split(' ')[1]);
  const checks = async (count: number) => {
    for (let done = 0; done < count; done += 1) {
      const from = (await uptime()) * 100;
      await until('the waker has checked', async () => (await answeredAt()) > from, patiently);
    }
  };
  const hold = async (seconds: number) => {
    await stage.put(`${run}/fence-held`, `${Math.round(((await uptime()) + seconds) * 100)}\n`);
    await checks(2);
  };
  const write = (client: Client = primary) => client.call('SET', 'key', '1').then(String, String);
  const refuses = (client?: Client) =>
    until('it refuses writes', async () => /NOREPLICAS/.test(await write(client)), patiently);
  await checks(1);
  return { ...node, checks, hold, write, refuses };
}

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
    const { primary, replica, refuses } = await dormantNode(t);
    await primary.withClient(async (client) => {
      await client.call('CONFIG', 'SET', 'maxclients', '1');
      process.kill(Number(replica.pid), 'SIGSTOP');
      await refuses(client);
      await client.call('CONFIG', 'SET', 'maxclients', '100');
    });
    await replica.kill();
  });

  it('is woken after its connection was closed, and again after a late command of the controller', async (t) => {
    const { primary, replica, write, refuses } = await dormantNode(t);
    await primary.call('CLIENT', 'KILL', 'TYPE', 'normal');
    await replica.kill();
    await refuses();
    await primary.call('CONFIG', 'SET', 'min-replicas-max-lag', '0');
    await refuses();
    assert.match(await write(), /NOREPLICAS/);
  });

  it('stays dormant for as long as maxclients keeps a new waker out', async (t) => {
    const { stage, primary, replica, write, refuses } = await dormantNode(t);
    await primary.withClient(async (client) => {
      await client.call('CONFIG', 'SET', 'maxclients', '1');
      await client.call('CLIENT', 'KILL', 'TYPE', 'normal');
      await replica.kill();
      await until('it says so', async () => (await stage.get(`${run}/wakes-fence`)) === '\n', patiently);
      await until('it is alone', async () => /connected_slaves:0/.test(await client.info('replication')));
      assert.equal(await write(client), 'OK');
      await client.call('CONFIG', 'SET', 'maxclients', '100');
      await refuses(client);
    });
  });

  it('is not promised by a watchdog that Redis no longer lets in', async (t) => {
    const { stage, primary } = await dormantNode(t);
    await stage.put(`${run}/login`, 'default\nwrong\n');
    await primary.call('CLIENT', 'KILL', 'TYPE', 'normal');
    await until('it says so', async () => (await stage.get(`${run}/wakes-fence`)) === '\n', patiently);
  });
});
