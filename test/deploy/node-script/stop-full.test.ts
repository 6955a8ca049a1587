// A real primary at maxclients that admits neither a controller nor the waker.
import assert from 'node:assert/strict';
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { until } from '../../support/redis/until.ts';
import { type DormantNode, dormantNode, redisUnit } from './dormant-node.ts';
import { group, shells, verdict } from './node-stage.ts';
import { patiently, run } from './resting-node.ts';

const stopFull = async ({ stage }: DormantNode) =>
  verdict(await stage.run(['stop-full', group, '4', redisUnit]));

async function probe({ stage, pid }: DormantNode): Promise<string> {
  await stage.unit(`understudy-lease-${group}.service`, 'active', { MainPID: String(await pid()) });
  return (await stage.run(['observe', group, redisUnit])).stdout;
}

/** Ends the watchdog's processes with that signal, and starts a watchdog whose waker gets no connection. */
async function loseWaker({ stage, fill, restart }: DormantNode, signal: NodeJS.Signals): Promise<void> {
  await fill();
  await restart(signal);
  await until('it has no waker', async () => (await stage.get(`${run}/wakes-fence`)) === '\n', patiently);
}

/** Redis has a key that only its memory holds, refuses writes, and admits nobody. */
async function shutIn(node: DormantNode): Promise<void> {
  await node.hold(600);
  await node.client.call('CONFIG', 'SET', 'save', '3600 1000000');
  await node.replica.kill();
  assert.equal(await node.write(), 'OK');
  await loseWaker(node, 'SIGTERM');
  await node.refuses();
}

describe('a primary that admits nobody', { concurrency: 2 }, () => {
  for (const shell of shells)
    it(`shows the fence that its waker has woken, and exits with its data, in ${shell[0]}`, async (t) => {
      const node = await dormantNode(t, shell);
      assert.doesNotMatch(await probe(node), /last-fence/);
      await shutIn(node);
      assert.match(await probe(node), / last-fence=\d+,awake /);
      assert.equal(await stopFull(node), 'done');
      await node.exited();
      assert.match(await probe(node), /^stopped-full$/m);
      await node.primary.restart();
      assert.equal(await node.primary.call('GET', 'key'), '1');
      await node.stage.unit(redisUnit, 'active', { MainPID: String(node.primary.pid) });
      assert.doesNotMatch(await probe(node), /stopped-full/);
    });

  for (const [state, signal, setting, value, shown] of [
    ['off', 'SIGTERM', 'min-replicas-to-write', '0', / last-fence=\d+ /],
    ['dormant', 'SIGKILL', 'min-replicas-max-lag', '0', / last-fence=\d+ /],
    ['awake', 'SIGKILL', 'min-replicas-max-lag', '3', / last-fence=\d+,awake /],
  ] as const)
    it(`shows a fence that was ${state} when its waker got a ${signal}, but not for another process`, async (t) => {
      const node = await dormantNode(t);
      await node.client.call('CONFIG', 'SET', setting, value);
      await node.hold(600);
      await loseWaker(node, signal);
      assert.match(await probe(node), shown);
      await node.stage.unit(redisUnit, 'active', { MainPID: String(node.replica.pid) });
      assert.doesNotMatch(await probe(node), /last-fence/);
    });

  it('is not stopped while its replica hears it, or once it has room', async (t) => {
    const node = await dormantNode(t);
    await loseWaker(node, 'SIGTERM');
    assert.match(await stopFull(node), /^refused/);
    assert.equal(await node.write(), 'OK');
    await node.replica.kill();
    await node.client.call('CONFIG', 'SET', 'maxclients', '100');
    assert.match(await stopFull(node), /^refused/);
  });

  it('goes on with its data if it cannot save, and the stop is forgotten once it has room', async (t) => {
    const node = await dormantNode(t);
    const { stage, primary, client, setting } = node;
    const file = join((await setting('dir')) ?? '', (await setting('dbfilename')) ?? '');
    await shutIn(node);
    await rm(file, { force: true });
    await mkdir(file);
    assert.equal(await stopFull(node), 'done');
    await until('its save has failed', async () => /can't exit/.test(primary.log), patiently);
    assert.match(await stopFull(node), /^unknown/);
    assert.deepEqual([await client.get('key'), await stage.stateOf(redisUnit)], ['1', 'active']);
    await client.call('CONFIG', 'SET', 'maxclients', '100');
    await stage.put(`${run}/stopped-at`, '0\n');
    await until('it is forgotten', async () => !/stopped-full/.test(await probe(node)), patiently);
  });
});
