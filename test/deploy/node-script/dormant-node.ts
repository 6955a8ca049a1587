import type { TestContext } from 'node:test';
import { until } from '../../support/redis/until.ts';
import type { NodeStage } from './node-stage.ts';
import { patiently, restingNode, run, unit, uptime } from './resting-node.ts';

export const redisUnit = 'redis-server.service';

/** A primary with a dormant write fence and a replica, beside a watchdog whose waker is connected. */
export async function dormantNode(
  t: TestContext,
  shell: readonly string[] = ['dash'],
  prepare?: (stage: NodeStage) => unknown,
) {
  const node = await restingNode(t, shell, prepare);
  const { stage, primary } = node;
  const client = await primary.admin();
  await client.call('CONFIG', 'SET', 'min-replicas-max-lag', '0');
  await client.call('CONFIG', 'SET', 'min-replicas-to-write', '1');
  await stage.unit(redisUnit, 'active', { MainPID: String(primary.pid) });
  await stage.put(`${run}/redis-unit`, `${redisUnit}\n`);
  await stage.put(`${run}/permits/${unit}`, '');
  const now = async (seconds = 0) => Math.round(((await uptime()) + seconds) * 100);
  const answeredAt = async () => Number((await stage.get(`${run}/wakes-fence`))?.split(' ')[1]);
  const checks = async (count: number) => {
    for (let done = 0; done < count; done += 1) {
      const from = await now();
      await until('the waker has checked', async () => (await answeredAt()) > from, patiently);
    }
  };
  const hold = async (seconds: number) => {
    await stage.put(`${run}/fence-held`, `${await now(seconds)}\n`);
    await checks(2);
  };
  const setting = async (name: string) => ((await client.call('CONFIG', 'GET', name)) as string[])[1];
  const write = () => client.call('SET', 'key', '1').then(String, String);
  const refuses = () => until('it refuses writes', async () => /NOREPLICAS/.test(await write()), patiently);
  /** Only `client` and the connections that exist can reach Redis afterwards. */
  const fill = () => client.call('CONFIG', 'SET', 'maxclients', '1');
  const lockOutWaker = async () => {
    await fill();
    await client.call('CLIENT', 'KILL', 'TYPE', 'normal');
    await until('it has no waker', async () => (await stage.get(`${run}/wakes-fence`)) === '\n', patiently);
  };
  /** As a renewal now does that finds a waker. */
  const promise = async () => stage.put(`${run}/waker-promised`, `${await now()}\n`);
  const exited = () => until('Redis has exited', async () => primary.pid === undefined, patiently);
  await checks(1);
  return { ...node, client, checks, hold, setting, write, refuses, fill, lockOutWaker, promise, exited };
}

export type DormantNode = Awaited<ReturnType<typeof dormantNode>>;
